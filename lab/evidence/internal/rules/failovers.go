package rules

import (
	"cmp"
	"slices"

	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

var explainedByBlocker = []kinds.Kind{kinds.Unknown, kinds.DeadSentinels, kinds.FailedNode, kinds.LinkDown,
	kinds.ClusterDown, kinds.ClientClusterDown, kinds.ClientNoMaster, kinds.ClientRefused, kinds.ClientRedirects}

// failoverRules are about failovers that were blocked, delayed or left open. The reducer has found what stopped each.
var failoverRules = []rule{
	blocked(withSentinel, kinds.NoMajority, noMajorityAdvice, runbook.RecoverMaster, runbook.ForgetSentinels),
	blocked(withSentinel, kinds.NotAgreed, notAgreedAdvice, runbook.RecoverMaster),
	blocked(withSentinel, kinds.NoQuorum, noQuorumAdvice, runbook.RecoverMaster, runbook.LowerQuorum),
	blocked(withSentinel, kinds.Election, electionAdvice, runbook.RecoverMaster),
	blocked(withSentinel, kinds.Cooldown, cooldownAdvice, runbook.RecoverMaster),
	blocked(withSentinel, kinds.NoReplica, noReplicaAdvice, runbook.RecoverMaster),
	blocked(withSentinel, kinds.Promotion, promotionAdvice),
	blocked(withSentinel, kinds.Tilt, tiltAdvice),
	blocked(inCluster, kinds.NoMajority, clusterNoMajorityAdvice, runbook.RecoverMaster),
	blocked(inCluster, kinds.NoReplica, clusterNoReplicaAdvice, runbook.RecoverMaster),
	blocked(inCluster, kinds.OldData, clusterOldDataAdvice, runbook.RecoverMaster),
	blocked(inCluster, kinds.Election, clusterElectionAdvice, runbook.RecoverMaster),
	{kind: kinds.Unknown, tense: Now, test: inFailover{withSentinel, ""}, words: openFailoverWords, advice: unknownAdvice},
	{kind: kinds.Unknown, tense: Now, test: inFailover{inCluster, ""}, words: openFailoverWords,
		advice: clusterUnknownAdvice},
	{
		kind: kinds.NoAgreement, standing: question, tense: Now, later: noteOnceReplied,
		test:   inState(outvotedSuspicions),
		words:  say.Text{En: "Whether %s was really down is unknown.", Zh: "%s 是否真的下线过，无法判断。"},
		advice: noAgreementAdvice,
	}, {
		kind: kinds.ManualTimeout, tense: Now, later: pastOnceReplied,
		test: inLog{selects: func(e *state.Entry) bool { return e.Fields["state"] == "timeout" }},
		words: say.Text{
			En: "A manual failover timed out on %s: the replica didn't catch up or get enough votes within 5 s.",
			Zh: "手动故障转移在 %s 上超时：从节点没能在 5 秒内追上进度或得到足够的选票。",
		},
		advice: manualTimeoutAdvice,
	}, {
		kind: kinds.FailoverTimeout, tense: Now, later: pastOnceReplied,
		test: inLog{selects: func(e *state.Entry) bool { return e.Name() == event.FailoverTimeout }},
		words: say.Text{
			En: "A failover that %s led has timed out before all replicas had synced with the new master.",
			Zh: "%s 主持的故障转移超时了，当时还有从节点没有与新主节点完成同步。",
		},
		advice: advice{lesson: "sentinel/failover-timeout", text: say.Text{
			En: "Check `INFO replication` on each replica. failover-timeout must be long enough for all their resyncs.",
			Zh: "请在每个从节点上查看 `INFO replication`。failover-timeout 必须足够让它们全部完成同步。",
		}},
	}, {
		kind: kinds.RefusedVote, standing: question, tense: Now, later: noteOnceReplied,
		test: inState(func(st *state.State) []match {
			i := slices.IndexFunc(st.Timeline, func(e *state.Entry) bool { return e.Kind == event.ClusterRefused })
			if i < 0 || len(st.Failovers) > 0 {
				return nil
			}
			return []match{saying(st.Timeline[i].Source.Node).at(st.Timeline[i]).quoting(st.Timeline[i].Quote)}
		}),
		words: say.Text{
			En: "%s refused a replica its vote. How that election ended is unknown.",
			Zh: "%s 拒绝给一个从节点投票，那次选举的结果未知。",
		},
		advice: refusedVoteAdvice,
	},
}

// The advice that stands in several entries, or is too long for one.
var (
	noMajorityAdvice = advice{lesson: "sentinel/known-sentinels",
		text: say.Text{
			En: "Check that the missing sentinels run and answer each other: bind, protected-mode, passwords, announce-ip and " +
				"the firewall. `SENTINEL SENTINELS NAME` lists who counts, even sentinels that are gone for good.",
			Zh: "请确认缺少的哨兵正在运行且彼此能响应：检查 bind、protected-mode、密码、announce-ip 和防火墙。`SENTINEL SENTINELS NAME` 会列出计入总数的哨兵，包括不会再回来的。",
		},
		collected: say.Text{
			En: "Check that the missing sentinels run and answer each other: " +
				"bind, protected-mode, passwords, announce-ip and the firewall. Sentinels that are gone for good still count.",
			Zh: "请确认缺少的哨兵正在运行且彼此能响应：检查 bind、protected-mode、密码、announce-ip 和防火墙。不会再回来的哨兵也仍然计入总数。",
		}}
	notAgreedAdvice = advice{lesson: "sentinel/o-down",
		text: say.Text{
			En: "Check that the other sentinels run, that they reach each other, and that they monitor the same address. " +
				"If they still reach the master, only this sentinel's link is broken.",
			Zh: "请确认其他哨兵正在运行、彼此连通，并且监控的是同一个地址。如果它们仍能联系到主节点，那么只是这个哨兵的链路有问题。",
		}}
	noQuorumAdvice = advice{lesson: "sentinel/two-thresholds",
		text: say.Text{
			En: "If more sentinels run, they haven't found each other: compare their master's name, address, " +
				"password and myid. Plan for at least three sentinels, with a majority as the quorum.",
			Zh: "如果还有别的哨兵在运行，说明它们没有发现彼此：请比较它们的主节点名称、地址、密码和 myid。哨兵应至少有三个，quorum 取多数。",
		}}
	electionAdvice = advice{lesson: "sentinel/votes",
		text: say.Text{
			En: "Sentinels try again after twice the failover-timeout, so a lower value shortens the wait. " +
				"Use an odd number of sentinels, and a majority as the quorum.",
			Zh: "哨兵会在两倍 failover-timeout 之后重试，调低这个值可以缩短等待。哨兵数量请用奇数，quorum 请设为多数。",
		}}
	cooldownAdvice = advice{lesson: "sentinel/failover-timeout",
		text: say.Text{
			En: "The sentinels try again at the time in the log. A lower failover-timeout shortens the wait.",
			Zh: "哨兵会在日志里的时间重试。调低 failover-timeout 可以缩短等待。",
		}}
	noReplicaAdvice = advice{lesson: "sentinel/choice",
		text: say.Text{
			En: "Run `SENTINEL REPLICAS NAME`. A replica must be listed, answer the sentinel at the listed address and with " +
				"its password, have a priority above 0, and have been in sync recently.",
			Zh: "请运行 `SENTINEL REPLICAS NAME`。从节点必须在列表里，哨兵能按列出的地址和自己的密码连上它，优先级大于 0，而且最近同步过。",
		},
		collected: say.Text{
			En: "A replica must be listed, answer the sentinel at the listed address and with its password, " +
				"have a priority above 0, and have been in sync recently.",
			Zh: "从节点必须在哨兵的列表里，哨兵能按列出的地址和自己的密码连上它，优先级大于 0，而且最近同步过。",
		}}
	promotionAdvice = advice{lesson: "sentinel/failover-timeout",
		text: say.Text{
			En: "Read that replica's log. Check that it accepts SLAVEOF, CONFIG and CLIENT from the sentinel: " +
				"rename-command and ACLs can forbid them.",
			Zh: "请查看该从节点的日志，并确认它接受哨兵发来的 SLAVEOF、CONFIG 和 CLIENT：rename-command 和 ACL 都可能禁止这些命令。",
		}}
	tiltAdvice = advice{text: say.Text{
		En: "Look for CPU limits, slow DNS lookups, a slow disk and clock steps. The sentinel's clock jumped, " +
			"or the process stood still for over 2 s.",
		Zh: "请检查 CPU 限额、DNS 查询、磁盘速度和时钟校准。哨兵的时钟发生了跳变，或进程停顿超过 2 秒。",
	}}
	clusterNoMajorityAdvice = advice{lesson: "clusterwork/no-majority",
		text: say.Text{
			En: "Check whether those masters are dead or only cut off. A master that restarts without an append-only file can " +
				"empty its replicas. Keep fewer than half of the masters on any one host or zone.",
			Zh: "请确认这些主节点是已停止，还是只是网络不通。没有 AOF 的主节点重启后可能清空它的从节点。任何一台主机或一个可用区上的主节点都应少于半数。",
		}}
	clusterNoReplicaAdvice = advice{lesson: "clusterwork/coverage",
		text: say.Text{
			En: "Check which node of that shard has the newest data before you start any: an empty master erases its " +
				"replicas. Every master needs a replica on another host, without cluster-replica-no-failover.",
			Zh: "启动任何节点之前，请先确认该分片里谁的数据最新：空的主节点会清空它的从节点。每个主节点都应在另一台主机上有从节点，且不设置 cluster-replica-no-failover。",
		}}
	clusterOldDataAdvice = advice{lesson: "clusterwork/old-data",
		text: say.Text{
			En: "Check the replica's `DBSIZE`: a replica that has never synced is empty, and promoting it erases the shard. " +
				"Its log says why the link was down. Alert on master_link_status.",
			Zh: "请查看该从节点的 `DBSIZE`：从未同步过的从节点是空的，提升它会清空整个分片。它的日志会说明连接为什么断开。请为 master_link_status 设置告警。",
		}}
	clusterElectionAdvice = advice{lesson: "trouble/deaf",
		text: say.Text{
			En: "Look for \"Failover auth denied\" in the masters' logs, and check that the replica reaches their bus ports.",
			Zh: "请在各主节点的日志里查找 \"Failover auth denied\"，并确认从节点能连上它们的总线端口。",
		}}
	unknownAdvice = advice{lesson: "sentinel/failover",
		text: say.Text{
			En: "Collect the whole log of every sentinel, and from each one `SENTINEL MASTERS`, " +
				"`SENTINEL SENTINELS NAME` and `SENTINEL REPLICAS NAME`.",
			Zh: "请收集每个哨兵的完整日志，以及每个哨兵上 `SENTINEL MASTERS`、`SENTINEL SENTINELS NAME` 和 `SENTINEL REPLICAS NAME` 的输出。",
		},
		collected: say.Text{
			En: "Add the whole log of every sentinel. If the failure is seconds old, collect again.",
			Zh: "请补充每个哨兵的完整日志。如果故障刚刚发生，请重新收集。",
		}}
	clusterUnknownAdvice = advice{lesson: "clusterwork/failover",
		text: say.Text{
			En: "Collect the logs of that master's replicas, and the whole output of `CLUSTER NODES` from a master that runs.",
			Zh: "请收集该主节点各从节点的日志，以及一个正常主节点上 `CLUSTER NODES` 的完整输出。",
		},
		collected: say.Text{
			En: "Add the logs of that master's replicas. If the failure is seconds old, collect again.",
			Zh: "请补充该主节点各从节点的日志。如果故障刚刚发生，请重新收集。",
		}}
	noAgreementAdvice = advice{lesson: "sentinel/o-down",
		text: say.Text{
			En: "If it was, collect `SENTINEL SENTINELS NAME` and sentinel.conf from every sentinel: " +
				"they may not know each other, for example because they share a myid.",
			Zh: "如果它确实下线过，请收集每个哨兵的 `SENTINEL SENTINELS NAME` 输出和 sentinel.conf：它们可能互不认识，例如因为 myid 相同。",
		},
		collected: say.Text{
			En: "If it was, check that the sentinels have different IDs and reach each other.",
			Zh: "如果它确实下线过，请确认各哨兵的 ID 互不相同，且彼此连通。",
		}}
	manualTimeoutAdvice = advice{lesson: "clusterwork/failover",
		text: say.Text{
			En: "Compare the offsets in `INFO replication` on the replica and its master, " +
				"and check that the replica reaches the masters' bus ports.",
			Zh: "请比较主从节点 `INFO replication` 里的偏移量，并确认从节点能连上各主节点的总线端口。",
		}}
	refusedVoteAdvice = advice{lesson: "clusterwork/failover",
		text: say.Text{
			En: "Collect that replica's log. A master votes once in an epoch, " +
				"and a replica that loses tries again after four times cluster-node-timeout.",
			Zh: "请收集该从节点的日志。主节点在一个纪元里只投一票，落选的从节点会在四倍 cluster-node-timeout 之后重试。",
		}}
)

var openFailoverWords = say.Text{
	En: "Nothing shows whether %s was replaced.",
	Zh: "看不出 %s 是否已被替换。",
}

// blocked returns the entry for failovers that one of package view's rules has stopped.
func blocked(isCluster bool, kind kinds.Kind, a advice, procedures ...runbook.Procedure) rule {
	r := rule{kind: kind, tense: Now, test: inFailover{isCluster, kind}, words: say.Text{
		En: "%s",
		Zh: "%s",
	}, advice: a, procedures: procedures}
	if kind != kinds.Tilt {
		r.explains = explainedByBlocker
	}
	if kind == kinds.Promotion {
		r.explains = with(r.explains, kinds.ClientExecAbort, kinds.ClientNoPerm)
	}
	return r
}

const withSentinel, inCluster = false, true

// inFailover is the test for the failovers that a rule has stopped. With no rule, it finds those whose outcome is
// unknown.
type inFailover struct {
	isCluster bool
	rule      kinds.Kind
}

func (t inFailover) matches(st *state.State, _ *rule) (all []match) {
	for i, f := range st.Failovers {
		// these happen in healthy deployments
		isRoutine := f.Outcome == state.Replaced && (f.Rule == kinds.Election || f.Rule == kinds.Cooldown)
		if f.IsCluster != t.isCluster || f.Rule != t.rule || t.rule == "" && f.Outcome != state.Unknown || isRoutine {
			continue
		}
		old := st.ByName[f.Old]
		m := withReasons(st, f).about(old).at(st.LastEntry(f))
		m.failover, m.args = i+1, []any{tell(st, f)}
		if f.Outcome == state.Unknown && old.Now().Down != "" {
			m.lead = say.Textf("%s was reported down.", "%s 被报告为下线。", old)
		}
		switch {
		case f.IsOver:
			m.tense = Past
		case f.Outcome == state.Recovered || f.Outcome == state.Replaced:
			m.tense, m.effect = Latent, FailedWrites
		case (f.Outcome == state.Blocked || hasMissed(st, old)) && isStillDown(st, f):
			m.effect = StopsWrites
		}
		if len(m.quotes) == 0 && len(f.Lanes.Stages) > 0 {
			m = m.quoting(st.EntryOf(f.Lanes.Stages[0]).Quote, m.entry.Quote)
		}
		all = append(all, m)
	}
	return all
}

// tell says how a failover ended. For an unknown outcome, it only names the master.
func tell(st *state.State, f state.Failover) say.Text {
	master := say.Textf("%s", "%s", st.Title(f.Old))
	if old := st.ByName[f.Old]; old == nil {
		master = say.Textf("a master", "某个主节点")
	} else if f.Name != "" {
		master = say.Textf("%s (%s)", "%s (%s)", f.Name, old)
	}
	switch f.Outcome {
	case state.Blocked:
		return say.Textf("The failover of %s was blocked.", "%s 的故障转移受阻。", master)
	case state.Recovered:
		return say.Textf("%s was not replaced before it came back.", "%s 在恢复之前一直没有被替换。", master)
	case state.Replaced:
		return say.Textf("The failover of %s was delayed.", "%s 的故障转移被推迟了。", master)
	}
	return master
}

// withReasons returns a failover's blocker, and what the last state adds about its replicas.
func withReasons(st *state.State, f state.Failover) match {
	v := f.Blocker
	reasons, quotes, _ := st.WhyUnfit(f.Name, v.Unfit, cmp.Or(v.DownFor, -1))
	m := match{detail: sentence.Join(v.Text, reasons)}.quoting(v.Evidence...).quoting(quotes...)
	for _, s := range f.Lanes.Stages {
		chosen := st.Subject(st.EntryOf(s))
		if r := chosen.Now().Reply; v.Rule == kinds.Promotion && s.Name == view.StageSelected && r != nil &&
			r.ErrorQuote("EXECABORT").Line > 0 {
			m.detail = sentence.Join(m.detail,
				say.Textf("%s has refused a transaction, so SLAVEOF, CONFIG or CLIENT is probably renamed or forbidden there.",
					"%s 拒绝过事务，该节点上的 SLAVEOF、CONFIG 或 CLIENT 很可能已被重命名或禁用。", chosen))
			return m.quoting(r.ErrorQuote("EXECABORT"))
		}
	}
	return m
}

// isStillDown reports whether the master of a blocked failover takes no writes. If it answers, its own reply decides.
// A manual failover leaves the master running.
func isStillDown(st *state.State, f state.Failover) bool {
	s := st.ByName[f.Old].Now()
	hasAnswered := s.Reply != nil && !st.Precedes(s.Reply, st.LastEntry(f))
	return !hasAnswered && !f.Blocker.MayRun && (f.IsCluster || s.IsGone())
}

// hasMissed reports whether a node, which may be nil, didn't answer collect at all.
func hasMissed(st *state.State, n *state.Node) bool {
	return n != nil && st.IsUnanswered(n.Now().DownBy)
}

// outvotedSuspicions finds masters that one sentinel lost sight of. It is meant to be outvoted, and the master's own
// files would show more.
func outvotedSuspicions(st *state.State) (all []match) {
	for _, f := range st.Failovers {
		if v := f.Outvoted; v.Rule != "" {
			m := saying(st.Title(f.Old)).at(st.LastEntry(f)).quoting(v.Evidence...)
			m.detail = v.Text
			if old := st.ByName[f.Old]; old != nil && len(old.Sources) > 0 {
				m.tense = Note
			}
			all = append(all, m)
		}
	}
	return all
}
