package rules

import (
	"slices"
	"strings"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// replacementRules are about changes of the master that go by the book, and still surprise people.
var replacementRules = []rule{{
	kind: kinds.ReplacedAlive, tense: Note,
	test: inState(replacedAlive),
	words: say.Text{
		En: "%s was replaced although it kept running: no valid reply came within %s.",
		Zh: "%s 一直在运行，却被替换了：它没有在 %s 之内给出有效回复。",
	},
	advice: advice{lesson: "sentinel/s-down", text: say.Text{
		En: "Check its `SLOWLOG GET`, its host and the network. The timeout must be longer than their stalls.",
		Zh: "请检查它的 `SLOWLOG GET`、所在主机和网络。超时时间必须长于它们的停顿。",
	}},
}, {
	kind: kinds.UndonePromotion, tense: Now, later: noteOnceReplied,
	test: inState(undonePromotions),
	words: say.Text{
		En: "%s made %s a replica again. Sentinels undo a promotion that they didn't make, so use SENTINEL FAILOVER.",
		Zh: "%s 把 %s 改回了从节点。哨兵会撤销不是它们发起的提升，所以请改用 SENTINEL FAILOVER。",
	},
	advice: advice{lesson: "sentinel/failover", text: say.Text{
		En: "Find out who sent REPLICAOF NO ONE. Any writes to that node meanwhile are lost.",
		Zh: "请查明是谁发送了 REPLICAOF NO ONE。在此期间写入该节点的数据都已丢失。",
	}},
}, {
	kind: kinds.UndonePromotion, standing: question, tense: Now, later: noteOnceReplied,
	test: inState(unexplainedDemotion),
	words: say.Text{
		En: "%s made %s a replica again, because it acted as a master that the sentinels hadn't chosen. Common causes: " +
			"somebody promoted it with REPLICAOF NO ONE, it restarted without `replicaof`, or it is an old master.",
		Zh: "%s 把 %s 改回了从节点，因为它自称主节点，却不是哨兵选出的。常见原因：有人用 REPLICAOF NO ONE 提升了它、它重启时没有 `replicaof`，或它是旧主节点。",
	},
	advice: advice{lesson: "sentinel/failover", text: say.Text{
		En: "To change the master, use SENTINEL FAILOVER: sentinels undo any other promotion. " +
			"Any writes to that node meanwhile are lost.",
		Zh: "要更换主节点，请使用 SENTINEL FAILOVER：哨兵会撤销其他任何提升。在此期间写入该节点的数据都已丢失。",
	}},
}, {
	kind: kinds.LostWrites, tense: Now, effect: LosesData,
	unless: func(earlier []Finding) bool { return slices.ContainsFunc(earlier, Finding.IsLoss) },
	test:   inState(unreplicatedWrites),
	words: say.Text{
		En: "%s took over without the last writes of %s. " +
			"Replication is asynchronous: a master acknowledges a write before its replicas have it.",
		Zh: "%s 接替 %s 时缺少它最后的写入。复制是异步的：主节点不等从节点收到就确认写入。",
	},
	advice: lostWritesAdvice,
}}

var cutOffWords = say.Text{
	En: "%s was replaced while a network partition cut it off. It kept running as a master: a split brain.",
	Zh: "%s 因网络分区被隔离，随后被替换。它当时仍以主节点身份运行，这就是脑裂。",
}

// replacedAlive finds the last failover, if it was unplanned and its old master still replies from the same process.
func replacedAlive(st *state.State) []match {
	f := lists.Last(st.Failovers)
	suspicion := slices.IndexFunc(f.Lanes.Stages, func(s view.Stage) bool {
		return s.Name == view.StageSDown || s.Name == view.StagePFail || s.Name == view.StageFail
	})
	old := st.ByName[f.Old]
	isUnplanned := f.Outcome == state.Replaced && f.New != "" && !f.Manual && suspicion >= 0
	if !isUnplanned || !state.HasAsked(old) || old.Reply().Source == nil {
		return nil
	}
	s, first := old.Reply(), st.EntryOf(f.Lanes.Stages[suspicion])
	repliedAt, isDated := s.ReplyTime()
	zone, isZoneKnown := st.Zone()
	startedBy := repliedAt.Add(zone - s.Uptime() + time.Second) // uptime counts whole seconds
	if !isDated || !isZoneKnown || !startedBy.Before(first.At) {
		return nil
	}
	if !f.IsCluster && mayHaveBeenReplica(st, old, first) {
		return nil
	}
	timeout := "down-after-milliseconds"
	if f.IsCluster {
		timeout = "cluster-node-timeout"
	}
	m := saying(old, timeout).about(old).at(st.LastEntry(f))
	if run := old.Now().Run; run != nil && run.Demoted != nil && run.Demoted.At.After(m.entry.At) {
		m = m.at(run.Demoted)
	}
	if st.Observed(old).WasCutOff {
		m.lead, m.lacksWords, m.advice = say.Textf(cutOffWords.En, cutOffWords.Zh, old), true, &splitBrainAdvice
	} else if name, took := slowestCommand(s); took > time.Second {
		m.detail = say.Textf("%s took %.1f s there.", "%s 在那里执行了 %.1f 秒。", commandName(name), took.Seconds())
		m = m.quoting(s.InfoQuotes["cmdstat_"+name])
	}
	return []match{m.quoting(first.Quote, s.InfoQuotes["uptime_in_seconds"])}
}

// mayHaveBeenReplica reports whether a master had been made a replica before it was suspected. Sentinels replace such a
// node although it answers. Its failing link soon fills the part of its log that a watcher reads.
func mayHaveBeenReplica(st *state.State, old *state.Node, suspicion *state.Entry) bool {
	run := old.Now().Run
	if run == nil {
		return false
	}
	if run.Demoted != nil && !run.Demoted.Source.First.After(suspicion.At) {
		return run.Demoted.At.Before(suspicion.At)
	}
	return st.IsPractice && old.Role == view.Replica
}

// slowestCommand returns the command with the longest average time.
func slowestCommand(s state.Reply) (name string, took time.Duration) {
	for field := range s.Info {
		command, isCommand := strings.CutPrefix(field, "cmdstat_")
		if calls := s.Calls("calls", command); isCommand && calls > 0 {
			if average := time.Duration(s.Calls("usec", command)/calls) * time.Microsecond; average > took {
				name, took = command, average
			}
		}
	}
	return name, took
}

// undonePromotions finds the last promotion if somebody made it by hand, and a sentinel has taken it back.
func undonePromotions(st *state.State) []match {
	p := lists.Last(st.Promotions)
	isChoice := func(s view.Stage) bool { return s.Name == view.StageSelected && st.Subject(st.EntryOf(s)) == p.Node }
	choseIt := func(f state.Failover) bool { return slices.ContainsFunc(f.Lanes.Stages, isChoice) }
	if p.Node == nil || slices.ContainsFunc(st.Failovers, choseIt) {
		return nil
	}
	undoing := lists.First(st.Timeline, func(e *state.Entry) bool {
		return e.Name() == event.ConvertToReplica && st.Subject(e) == p.Node && e.At.After(p.At.At)
	})
	if undoing == nil || p.Old == nil || p.Node.Now().Master != p.Old {
		return nil
	}
	return []match{saying(undoing.Source.Node, p.Node).about(p.Node).at(undoing).quoting(undoing.Quote, p.At.Quote)}
}

// unexplainedDemotion finds the last +convert-to-slave, if nothing shows how its node became a master.
func unexplainedDemotion(st *state.State) []match {
	e := lists.Last(lists.Filter(st.Timeline, func(e *state.Entry) bool { return e.Name() == event.ConvertToReplica }))
	if e == nil {
		return nil
	}
	n := st.Subject(e)
	if n == nil || n.Part != 0 || st.HasFailover(n.Name, true) {
		return nil
	}
	return []match{saying(e.Source.Node, n).about(n).at(e).quoting(e.Quote)}
}

// unreplicatedWrites finds the one recent promotion that can explain why a client misses writes. A master that still
// runs has those writes, and the rules about a split brain tell what becomes of them.
func unreplicatedWrites(st *state.State) []match {
	const recently = time.Minute
	recent := lists.Filter(st.Promotions, func(p state.Promotion) bool { return st.QuietAfter(p.At) < recently })
	if len(recent) != 1 {
		return nil
	}
	p := recent[0]
	s := p.Node.Reply()
	if !st.Observed(p.Node).LacksWrites || s.Source == nil || p.Old == nil || state.HasAsked(p.Old) {
		return nil
	}
	if s.Calls("calls", "del unlink flushall flushdb")+s.Get("evicted_keys") > 0 {
		return nil
	}
	return []match{saying(p.Node, p.Old).about(p.Node, p.Old).at(p.At).
		quoting(p.At.Quote, s.InfoQuotes["second_repl_offset"])}
}
