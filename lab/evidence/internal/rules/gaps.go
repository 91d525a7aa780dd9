package rules

import (
	"cmp"
	"slices"
	"time"

	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
)

// gapRules say what the report doesn't cover. They come last, since most of them matter only if nothing else is wrong.
var gapRules = []rule{{
	kind: kinds.ClusterDown, tense: Now, unless: foundOutage,
	test:   inState(clusterOutage),
	words:  say.Text{En: "%s last reported that the cluster is down.", Zh: "%s 最后的状态是集群不可用。"},
	advice: clusterDownAdvice,
}, {
	kind: kinds.PartialList, standing: question, tense: Now,
	test: inState(func(st *state.State) []match {
		for _, s := range st.Replies() {
			if s.Info["cluster_enabled"] == "1" && len(st.Snapshots) == 0 && s.Info["cluster_state"] == "" {
				return []match{saying().quoting(s.InfoQuotes["cluster_enabled"])}
			}
		}
		return nil
	}),
	words:  say.Text{En: "INFO doesn't show whether the cluster is up.", Zh: "INFO 看不出集群是否可用。"},
	advice: clusterDownAdvice,
}, {
	kind: kinds.Unfinished, standing: question, tense: Now, unless: found(kinds.ClientBusy),
	test: inEach(func(_ *state.State, n *state.Node) (match, bool) {
		return saying(n).quoting(n.Now().Pending.QuoteOrNone()), n.Now().Pending != nil
	}),
	words: say.Text{En: "Whether the script on %s has ended is unknown.", Zh: "%s 上的脚本是否已结束，无法判断。"},
	advice: advice{text: say.Text{
		En: "Send `PING` to that node: it answers BUSY while the script runs.",
		Zh: "请向该节点发送 `PING`：脚本还在运行时，它会回复 BUSY。",
	}},
}, {
	kind: kinds.Managed, standing: gap,
	test: inState(func(st *state.State) []match {
		if st.Service.Name == "" {
			return nil
		}
		return []match{saying(st.Service.Name).quoting(st.Service.Quote)}
	}),
	words: say.Text{
		En: "This looks like %s, which replaces masters by itself. The rules about votes, " +
			"replicas and hosts weren't applied.",
		Zh: "这看起来是 %s，它会自行替换主节点，因此没有应用关于投票、从节点和主机的规则。",
	},
	advice: advice{text: say.Text{
		En: "Read the service's event log for that time. Failovers, settings and restores go through its console.",
		Zh: "请查看该服务那段时间的事件日志。故障转移、修改设置和恢复数据都要通过它的控制台进行。",
	}},
}, {
	kind: kinds.TimeZone, standing: gap,
	test: inState(unplacedLogs),
	words: say.Text{
		En: "The time zone of %s is unknown: no other log has the same events. The timeline shows the times as written.",
		Zh: "%s 的时区未知：其他日志里没有相同的事件。时间线按原样显示这些时间。",
	},
	advice: advice{text: say.Text{
		En: "Collect logs that cover the same period, or compare `date` on the hosts.",
		Zh: "请收集同一时间段的日志，或比较各主机上 `date` 的输出。",
	}},
}, {
	kind: kinds.OldReplies, standing: gap,
	test: inState(func(st *state.State) []match {
		if len(st.OldReplies) == 0 {
			return nil
		}
		return []match{saying(sentence.List(st.OldReplies)).quoting(st.LastChange.Quote)}
	}),
	words: say.Text{
		En: "The replies in %s are older than the last failover, so only their settings were used.",
		Zh: "%s 里的回复早于最后一次故障转移，因此只采用了其中的设置。",
	},
	advice: oldRepliesAdvice,
}, {
	kind: kinds.MissingNodes, standing: gap,
	test: inState(func(st *state.State) []match { return onlyMentioned(st, len(st.Timeline) > 0) }),
	words: say.Text{
		En: "No file could be matched to these nodes, which only others mention: %s.",
		Zh: "没有文件能对应到 %s，关于它们的信息都来自其他节点。",
	},
	advice: advice{text: say.Text{
		En: "Collect their logs. If you gave them, name each file after its node's host.",
		Zh: "请收集它们的日志。如果已经提供，请用节点的主机名给文件命名。",
	}},
}, {
	kind: kinds.NotCollected, standing: gap,
	test: inState(func(st *state.State) []match { return onlyMentioned(st, len(st.Timeline) == 0 && st.IsCollected()) }),
	words: say.Text{
		En: "There are no replies from these nodes, which only others mention: %s.",
		Zh: "没有 %s 的回复，关于它们的信息都来自其他节点。",
	},
	advice: notCollectedAdvice,
}, {
	kind: kinds.NotCollected, standing: question, tense: Now,
	test:   inState(unansweredNodes),
	words:  say.Text{En: "collect got no replies from %s.", Zh: "collect 没有得到 %s 的回复。"},
	advice: notCollectedAdvice,
}, {
	kind: kinds.UnreachableAddress, standing: question, tense: Now,
	test: inState(unreachableRedirects),
	words: say.Text{
		En: "Clients on this machine would be sent to addresses that can't be reached from here: %s.",
		Zh: "本机的客户端会被引向从本机连不上的地址：%s。",
	},
	advice: advice{text: say.Text{
		En: "Run your clients in the nodes' network. Or have each node announce an address that works both here and " +
			"there, with `cluster-announce-ip`, or `replica-announce-ip` and `sentinel announce-ip`, and their ports. " +
			"A host name must resolve here too.",
		Zh: "请在节点所在的网络中运行客户端。或者用 `cluster-announce-ip`，或 `replica-announce-ip` 和 `sentinel announce-ip`，" +
			"以及对应的端口配置，让每个节点公布一个两边都能连上的地址。主机名在本机也必须能解析。",
	}},
}, {
	kind: kinds.NotCollected, standing: question, tense: Now,
	test: inState(func(st *state.State) (all []match) {
		for _, s := range st.Sources {
			all = append(all, matchIfAny(saying(s.Node), selectQuotes([]state.Quote{s.NoSecondSample}))...)
		}
		return all
	}),
	words:  say.Text{En: "%s answered collect once, but not a few seconds later.", Zh: "%s 回复了 collect 一次，但几秒之后就没有再回复。"},
	advice: oldRepliesAdvice,
}}

// inputRules are about the parts of the input that weren't read or understood.
var inputRules = []rule{{
	kind: kinds.Trimmed, standing: question, tense: Now, later: noteOnceReplied,
	test: inState(func(st *state.State) (all []match) {
		for _, s := range st.Sources {
			if s.IsTrimmed && len(s.Entries) > 0 {
				all = append(all, saying(s.Node).at(s.Entries[0]).quoting(s.Entries[0].Quote))
			}
		}
		return all
	}),
	words: say.Text{
		En: "The log of %s has too many events. Those before this line are left out.",
		Zh: "%s 的日志事件太多，这一行之前的都已略去。",
	},
	advice: trimmedAdvice,
}, {
	kind: kinds.Trimmed, standing: question, tense: Now,
	test: inState(func(st *state.State) []match {
		if st.Overflow == nil {
			return nil
		}
		return []match{saying(st.Overflow.Source.Node, state.MaxWatches).quoting(st.Overflow.Quote)}
	}),
	words: say.Text{
		En: "%s monitors over %d masters. The others weren't judged in full.",
		Zh: "%s 监控的主节点超过 %d 个，其余的没有完整分析。",
	},
	advice: trimmedAdvice,
}, {
	kind: kinds.Include, standing: gap,
	test: inEach(func(_ *state.State, n *state.Node) (match, bool) {
		d, ok := n.Setting("include")
		return saying(n).quoting(d.Quote), ok
	}),
	words: say.Text{
		En: "%s includes another file. Paths in the input are never opened.",
		Zh: "%s 引用了另一个文件。输入中出现的路径一律不会被打开。",
	},
	advice: advice{text: say.Text{
		En: "If that file matters, name it on the command line too.",
		Zh: "如果需要该文件，请把它也写在命令行上。",
	}},
}, {
	kind: kinds.Unread, standing: question, tense: Now,
	test:   inFile(func(f state.File) (match, bool) { return saying(say.Text(f.Error)), f.Error != sentence.Text{} }),
	words:  say.Text{En: "A file wasn't read to its end: %s.", Zh: "有文件没有读完：%s。"},
	advice: unreadAdvice,
}, {
	kind: kinds.Unread, standing: question, tense: Now, unless: foundAny,
	test: inFile(func(f state.File) (match, bool) { return saying(f.Name, f.FirstWrapped), f.FirstWrapped > 0 }),
	words: say.Text{
		En: "%s has wrapped lines, the first at line %d. Joining them may have changed numbers and names.",
		Zh: "%s 里有折行，最早在第 %d 行。拼接时数字和名称可能出错。",
	},
	advice: unreadAdvice,
}, {
	kind: kinds.Warnings, standing: question, tense: Now,
	test:  inState(unknownWarnings),
	words: say.Text{En: "No rule knows what some warnings mean. The first is: %s", Zh: "有些警告没有任何规则能解释，第一条是：%s"},
	advice: advice{
		text: say.Text{
			En: "Read those warnings, and add the server's whole log and the folder from `redislab collect redis://HOST:PORT`.",
			Zh: "请阅读这些警告，并补充服务器的完整日志和 `redislab collect redis://HOST:PORT` 生成的文件夹。",
		},
		collected: say.Text{
			En: "Read those warnings. The replies don't show whether they still matter.",
			Zh: "请阅读这些警告。从回复里看不出它们现在是否还有影响。",
		}},
}}

// The advice that stands in several entries, or is too long for one.
var (
	notCollectedAdvice = advice{text: say.Text{
		En: "missing.txt says why, unless you collected with --only. If they run, collect from a host that reaches them.",
		Zh: "原因见 missing.txt（使用 --only 时除外）。如果它们在运行，请在能连上它们的主机上收集。",
	}}
	elsewhereAdvice = advice{text: say.Text{En: "To watch it too, press + and name it.", Zh: "要一并观察它，请按 + 输入它的地址。"}}
	unwatchedAdvice = advice{text: say.Text{
		En: "Check that a node runs there, and that this machine can reach it.",
		Zh: "请确认那里有节点在运行，并且本机能连上它。",
	}}
	unreachedAdvice = advice{text: say.Text{
		En: "If it runs in a container, press + and name its published port.",
		Zh: "如果它运行在容器中，请按 + 输入它发布的端口。",
	}}
	trimmedAdvice = advice{text: say.Text{
		En: "For an earlier incident, give only the part of the log around it.",
		Zh: "要分析更早的故障，请只提供那段时间的日志。",
	}}
	unreadAdvice = advice{text: say.Text{
		En: "Copy or unpack that file again, and give it to explain as plain, unwrapped text. Split input that is too large.",
		Zh: "请重新复制或解压该文件，以没有折行的纯文本交给 explain。输入过大时请分批提供。",
	}}
)

// inFile is a test that looks at one file at a time.
type inFile func(state.File) (match, bool)

func (t inFile) matches(st *state.State, _ *rule) (all []match) {
	for _, f := range st.Files {
		if m, ok := t(f); ok {
			all = append(all, m)
		}
	}
	return all
}

// clusterOutage finds a node that considers the cluster down. A replica that is cut off says that too, while the
// masters serve.
func clusterOutage(st *state.State) (all []match) {
	for _, n := range st.Members() {
		s := n.Now()
		if s.Outage.Line == 0 || s.Reply == nil && (n.Part == state.OldMaster || s.IsDownInReplies) {
			continue
		}
		m := saying(n).about(n).quoting(s.Outage)
		m.detail = describeMinority(n)
		if s.Role != view.Replica ||
			!slices.ContainsFunc(st.Masters(), func(o *state.Node) bool { return o.Reports("cluster_state", "ok") }) {
			m.effect = StopsWrites
			return []match{m}
		}
		all = []match{m}
	}
	return all
}

// onlyMentioned finds the members that have no source, if the condition holds.
func onlyMentioned(st *state.State, condition bool) []match {
	nodes := slices.DeleteFunc(st.Members(), func(n *state.Node) bool { return len(n.Sources) > 0 })
	if len(nodes) == 0 || !condition {
		return nil
	}
	return []match{saying(sentence.List(nodes))}
}

// unansweredNodes leaves out those that count as down, and those whose error is a finding.
func unansweredNodes(st *state.State) (all []match) {
	for _, u := range st.Unanswered {
		addr, q := u.Addr, u.Quote
		isFinding := slices.ContainsFunc(st.Errors, func(e *state.ClientError) bool {
			return e.Quote.File == q.File && e.Quote.Line == q.Line
		})
		s, m := st.ByKey[addr].Now(), saying(addr).quoting(q)
		m.addr = addr
		switch isWatched := len(st.Observations) > 0; {
		case isWatched && u.Cause == state.NotDialed:
			m.lead = say.Textf("%s is on another machine, so it isn't watched.", "%s 在另一台机器上，因此没有观察它。", addr)
			m.lacksWords, m.advice = true, &elsewhereAdvice
		case isWatched && u.IsUnreached() && st.IsReached(st.ByKey[addr]):
			m.lead = say.Textf("%s can't be reached from here, but other nodes are connected to it. "+
				"It may be another name of a node that is drawn.",
				"从本机连不上 %s，但其他节点与它有连接。它可能是图中某个节点的另一个名字。", addr)
			m.lacksWords, m.advice = true, &unreachedAdvice
		case isWatched:
			m.lead = say.Textf("Nothing is known about %s: %s.", "无法得知 %s 的状态：%s。", addr, u.Reason)
			m.lacksWords, m.advice = true, &unwatchedAdvice
		case u.Cause == state.NoAddress:
			m.detail = say.Textf("Its name doesn't resolve where collect ran, which is usual for a container.",
				"它的名称在运行 collect 的机器上无法解析，这对容器来说很常见。")
		case u.IsSilent() && s.Down == "":
			m.detail = say.Textf("Other nodes are connected to it, so it may just have frozen, "+
				"or clients may not reach that address either.",
				"其他节点与它仍有连接：它可能刚刚卡住，也可能客户端同样连不上这个地址。")
		}
		isDown := u.IsSilent() && countsAsDown(st, st.ByKey[addr])
		if s.Reply == nil && !isFinding && !isDown {
			all = append(all, m)
		}
	}
	return all
}

// countsAsDown reports whether other rules treat a silent node as down. The rules about votes count a sentinel as
// down only once a peer says so, which takes down-after-milliseconds.
func countsAsDown(st *state.State, n *state.Node) bool {
	if n == nil {
		return true
	}
	if !n.IsSentinel {
		return n.Now().Down != ""
	}
	for _, s := range st.Sources {
		for _, peer := range s.Instances {
			if st.ByKey[peer.Addr()] == n && peer.HasFlag("s_down") {
				return true
			}
		}
	}
	return false
}

// unreachableRedirects finds the addresses that a cluster or a sentinel gives to clients, if their servers have
// answered only at other addresses.
func unreachableRedirects(st *state.State) []match {
	var addrs []string
	var quotes []state.Quote
	for _, u := range st.Unanswered {
		n := st.ByKey[u.Addr]
		if st.IsUnusedName(u.Addr) {
			continue
		}
		if u.IsUnreached() && n.Now().Reply != nil && !n.IsSentinel && (st.IsCluster || len(n.Sentinels) > 0) {
			addrs, quotes = append(addrs, u.Addr), append(quotes, u.Quote)
		}
	}
	return matchIfAny(saying(sentence.List(addrs)), quotes)
}

// unknownWarnings returns the first warning that may still matter. If servers logged them all before collect asked, it
// is only a note.
func unknownWarnings(st *state.State) []match {
	if len(st.Warnings) == 0 {
		return nil
	}
	isOutranked := func(s *state.Source) bool {
		return st.IsCollectedAfter(&state.Entry{At: s.LastWarningAt, Last: s.LastWarningAt, Source: s, Untimed: s.IsUntimed})
	}
	for _, g := range st.Warnings {
		if g.HasLooseLines || slices.ContainsFunc(g.Sources, func(s *state.Source) bool { return !isOutranked(s) }) {
			return []match{saying(g.Words).quoting(g.Quote)}
		}
	}
	m := saying(st.Warnings[0].Words).quoting(st.Warnings[0].Quote)
	m.tense = Note
	return []match{m}
}

// unplacedLogs finds the logs that may be in another time zone: nothing compares, and they weren't written while the
// others were.
func unplacedLogs(st *state.State) []match {
	aligned := slices.DeleteFunc(slices.Clone(st.Sources), func(s *state.Source) bool {
		return !s.IsAligned || s.Kind != state.LogSource
	})
	slices.SortFunc(aligned, func(x, y *state.Source) int { return x.First.Compare(y.First) })
	ends := make([]time.Time, len(aligned)) // the latest end of the logs up to each one
	for i, s := range aligned {
		if ends[i] = s.Last; i > 0 && ends[i-1].After(s.Last) {
			ends[i] = ends[i-1]
		}
	}
	isPlaced := func(s *state.Source) bool {
		i, _ := slices.BinarySearchFunc(aligned, s.Last, func(o *state.Source, t time.Time) int { return o.First.Compare(t) })
		return s.HasZone || s.Kind == state.LogSource && i > 0 && s.First.Before(ends[i-1])
	}
	var names []string
	for _, n := range st.Unaligned {
		if !slices.ContainsFunc(n.Sources, isPlaced) {
			names = state.AppendNew(names, cmp.Or(n.Label, n.Name))
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []match{saying(sentence.List(names))}
}

// checklistRules keep a good verdict from evidence that fails a required check.
var checklistRules = []rule{{
	kind: kinds.NoEvidence, standing: question, tense: Now, unless: foundAny,
	test: inState(func(st *state.State) []match {
		isOnlyObserved := len(st.Observations) > 0 && len(st.Sources) == 0 // their watcher sees that none answers
		if isOnlyObserved || st.HasEnoughToPass() {
			return nil
		}
		return []match{{}}
	}),
	words: say.Text{
		En: "No rule recognizes a problem here, but the input is too little to rule one out.",
		Zh: "没有规则识别出问题，但这些材料还不足以排除问题。",
	},
	advice: advice{text: say.Text{
		En: "Run `redislab collect redis://HOST:PORT`, and add its folder, the servers' whole logs and the client's error.",
		Zh: "请运行 `redislab collect redis://HOST:PORT`，并提供它生成的文件夹、服务器的完整日志和客户端的错误信息。",
	}},
}}
