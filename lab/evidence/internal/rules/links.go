package rules

import (
	"cmp"
	"slices"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

var explainedByLink = []kinds.Kind{kinds.ResyncLoop, kinds.LinkFlaps, kinds.LinkDown, kinds.Backlog, kinds.MinReplicas,
	kinds.OldData, kinds.Syncing, kinds.EmptyReplica}

// linkRules are about the links between replicas and their masters.
var linkRules = []rule{{
	kind: kinds.ReplicaAuth, tense: Now, later: pastOnceLoggedIn,
	test: inLog{lines: []string{"(Non critical) …-NOAUTH", "(Non critical) …-NOPERM"}, endLines: syncedLines,
		refine: nameLoginFault},
	words: say.Text{
		En: "The master refused the login of %s: masterauth is missing or wrong, or its user lacks permissions.",
		Zh: "%s 没有通过主节点的认证或权限检查。",
	},
	advice: replicaAuthAdvice, procedures: []runbook.Procedure{runbook.SetMasterauth},
	explains: []kinds.Kind{kinds.OldData, kinds.NoReplica, kinds.MinReplicas, kinds.ClientNoAuth, kinds.ClientWrongPass,
		kinds.LinkDown, kinds.EmptyReplica, kinds.TooFewReplicas, kinds.WrongPassword},
}, {
	kind: kinds.ReplicaAuth, tense: Now, unless: found(kinds.ReplicaAuth),
	test: inReply{fields: "connected_slaves cmdstat_replconf cmdstat_psync errorstat_WRONGPASS",
		holds: func(s state.Reply) bool {
			// a replica that has replied gets a finding of its own
			return refusesReplica(s) && !slices.ContainsFunc(s.Node.Replicas, isUnsynced)
		}},
	words: say.Text{
		En: "%s keeps refusing a replica's login, so that replica gets no data. Its masterauth is wrong or missing, " +
			"or its user lacks permissions.",
		Zh: "%s 在不断拒绝一个从节点登录，该从节点因此得不到数据。它的 masterauth 不对或没有设置，或所用的用户缺少权限。",
	},
	advice: replicaAuthAdvice,
}, {
	kind: kinds.BufferLimit, tense: Now, later: pastOnceSynced,
	test: inLog{lines: []string{"Client …output buffer limits"}},
	words: say.Text{
		En: "%s dropped a replica because its output buffer was full (client-output-buffer-limit).",
		Zh: "%s 因输出缓冲区已满（client-output-buffer-limit）而断开了从节点。",
	},
	advice:     bufferLimitAdvice,
	procedures: []runbook.Procedure{runbook.LiftBufferLimit}, explains: explainedByLink,
}, {
	kind: kinds.SyncTimeout, tense: Now, later: pastOnceSynced,
	test:  inLog{lines: []string{"Timeout receiving bulk data", "Disconnecting timedout "}},
	words: say.Text{En: "On %s, a replication link timed out.", Zh: "%s 上的复制连接超时了。"},
	advice: advice{lesson: "operations/timeouts",
		text: say.Text{
			En: "Check the link and whether either node stalls. On both nodes, " +
				"repl-timeout must be longer than a full resync takes.",
			Zh: "请检查链路以及两端是否有停顿。两端的 repl-timeout 都必须长于一次全量复制的时间。",
		}},
	explains: explainedByLink,
}, {
	kind: kinds.SyncTimeout, tense: Now, later: pastOnceQuiet,
	test: inEach(timesOutWhenIdle),
	words: say.Text{
		En: "%s drops its link whenever no writes come: its repl-timeout (%s s) is below the master's " +
			"repl-ping-replica-period (%s s).",
		Zh: "%s 一旦没有写入就断开复制连接：它的 repl-timeout（%s 秒）小于主节点的 repl-ping-replica-period（%s 秒）。",
	},
	advice: advice{lesson: "operations/timeouts", text: say.Text{
		En: "Set repl-timeout well above repl-ping-replica-period on every node.",
		Zh: "请在每个节点上把 repl-timeout 设得远大于 repl-ping-replica-period。",
	}},
	explains: explainedByLink,
}, {
	kind: kinds.Backlog, tense: Now, later: pastOnceReplied,
	test: inLog{lines: []string{"Unable to partial resync with…lack of backlog",
		"Partial resynchronization not accepted: lack of backlog"}, // the second is our own server's
		endLines: []string{"Synchronization with "}},
	words: say.Text{
		En: "The backlog of %s lacked what a replica asked for, so the replica needed a full resync.",
		Zh: "%s 的积压缓冲区里没有从节点请求的数据，所以从节点需要全量复制。",
	},
	advice: advice{lesson: "replication/backlog-size",
		text: say.Text{
			En: "Check repl-backlog-size: it must hold what clients write while a link is down.",
			Zh: "请检查 repl-backlog-size：它必须容得下连接断开期间的写入量。",
		}},
}, {
	kind: kinds.ResyncLoop, tense: Now, later: pastOnceSynced,
	test: inState(resyncLoops),
	words: say.Text{
		En: "%s began at least %d full resyncs in a row from the same master, and its link never lasted.",
		Zh: "%s 至少连续 %d 次从同一个主节点全量复制，复制连接始终没能保持。",
	},
	advice: advice{lesson: "replication/full-sync",
		text: say.Text{
			En: "The master's log says why it drops the replica. " +
				"Usually the replica's client-output-buffer-limit or repl-timeout is too low for the data set.",
			Zh: "主节点的日志会说明它为什么断开从节点。常见原因是从节点的 client-output-buffer-limit 或 repl-timeout 相对于数据量太小。",
		}},
	explains: []kinds.Kind{kinds.EmptyReplica, kinds.LinkDown, kinds.Syncing},
}, {
	kind: kinds.LinkFlaps, tense: Now, later: pastOnceQuiet,
	unless: found(kinds.ResyncLoop, kinds.BufferLimit, kinds.SyncTimeout),
	test:   repeated{event.Continue, 3, 5 * time.Second},
	words: say.Text{
		En: "%s resumed replication at least %d times in quick succession: its link keeps breaking.",
		Zh: "%s 在短时间内至少 %d 次恢复复制：复制连接反复断开。",
	},
	advice: linkFlapsAdvice,
}, {
	kind: kinds.LinkFlaps, tense: Now, later: pastOnceQuiet,
	unless: found(kinds.ResyncLoop, kinds.BufferLimit, kinds.SyncTimeout, kinds.LinkFlaps),
	test:   repeated{event.ReplicaGone, 4, state.BurstTime / 2},
	words:  say.Text{En: "%s lost the same replica at least %d times in a row.", Zh: "%s 至少连续 %d 次与同一个从节点断开。"},
	advice: linkFlapsAdvice,
}, {
	kind: kinds.LinkDown, tense: Now,
	test:   inLink(refusedLink),
	words:  say.Text{En: "%s can't sync with its master%s.", Zh: "%s 无法与主节点%s同步。"},
	advice: linkAdvice, procedures: []runbook.Procedure{runbook.SetMasterauth}, explains: explainedByDownLink,
}, {
	kind: kinds.LinkDown, tense: Now,
	test:   inLink(downLink),
	words:  say.Text{En: "%s has no link to its master%s.", Zh: "%s 与主节点%s的复制连接已断开。"},
	advice: linkAdvice, procedures: []runbook.Procedure{runbook.SetMasterauth}, explains: explainedByDownLink,
}, {
	kind: kinds.ClientMasterDown, tense: Now,
	test: inReply{fields: "replica-serve-stale-data master_link_status errorstat_MASTERDOWN",
		holds: func(s state.Reply) bool {
			return s.Info["master_link_status"] == state.LinkDown && s.Value("replica-serve-stale-data") == "no" &&
				s.ErrorCount("MASTERDOWN") > 0
		}},
	words: say.Text{
		En: "%s refuses reads with MASTERDOWN, because its link is down and replica-serve-stale-data is no.",
		Zh: "%s 用 MASTERDOWN 拒绝读取，因为它的复制连接已断开，且 replica-serve-stale-data 为 no。",
	},
	advice: linkAdvice,
}, {
	kind: kinds.LinkWasDown, standing: question, tense: Now,
	test:  inLink(unfinishedLink),
	words: say.Text{En: "The log of %s ends while it is out of sync with its master%s.", Zh: "%s 的日志结束时，它没有与主节点%s保持同步。"},
	advice: advice{lesson: "operations/timeouts",
		text: say.Text{
			En: "Collect the rest of this log, and the master's log from that time. A dial that gets no answer lasts " +
				"until repl-timeout.",
			Zh: "请收集这份日志的后续部分，以及主节点当时的日志。得不到响应的连接会一直等到 repl-timeout。",
		}},
}, {
	kind: kinds.Syncing, standing: question, tense: Now,
	test: inEach(func(_ *state.State, n *state.Node) (match, bool) {
		return saying(n).about(n).quoting(n.Now().Syncing), n.Now().Syncing.Line > 0 && n.Now().Ended == ""
	}),
	words: say.Text{
		En: "%s was last seen in a full resync. Whether that finished is unknown.",
		Zh: "最后看到 %s 时它正在全量复制，是否完成未知。",
	},
	advice: advice{lesson: "replication/full-sync",
		text: say.Text{En: "If it lasts, collect the logs of the replica and its master.", Zh: "如果一直如此，请收集该从节点及其主节点的日志。"}},
}, {
	kind: kinds.LinkDown, standing: question, tense: Now, unless: foundAny,
	test: inEach(func(_ *state.State, n *state.Node) (match, bool) {
		s := n.Now()
		lost := cmp.Or(s.Run, new(state.Run)).LostReplica
		return saying(n).quoting(lost.QuoteOrNone()),
			s.Role == view.Master && s.Reply == nil && lost != nil && n.Part == 0 && !s.IsGone()
	}),
	words: say.Text{En: "%s lost a replica, and its log doesn't show it back.", Zh: "%s 与一个从节点断开，日志里看不到它恢复。"},
	advice: advice{lesson: "operations/health", text: say.Text{
		En: "Check that the replica runs, and add its log.",
		Zh: "请确认该从节点在运行，并补充它的日志。",
	}},
}, {
	kind: kinds.ReplicaLag, tense: Now, effect: RisksData,
	test: laggingReplicas{},
	words: say.Text{
		En: "%s lists a replica as far behind or silent. A failover to it would lose what it lacks.",
		Zh: "%s 列出的从节点里，有一个落后很多或没有响应。切换到该从节点会丢失它缺少的数据。",
	},
	advice: replicaLagAdvice,
}, {
	kind: kinds.ReplicaLag, tense: Now, effect: RisksData, unless: found(kinds.ReplicaLag),
	test: inReply{fields: "slave0 slave1 slave2 master_repl_offset", holds: outrunsReplica},
	words: say.Text{
		En: "A replica of %s falls ever further behind: the writes come faster than the link or the replica takes them.",
		Zh: "%s 的一个从节点越落越远：写入的速度超过了链路或该从节点的处理能力。",
	},
	advice: replicaLagAdvice,
}}

// The advice that stands in several entries, or is too long for one.
var (
	replicaAuthAdvice = advice{lesson: "replication/passwords",
		text: say.Text{
			En: "Check that masterauth, and masteruser if you use ACLs, are what the master expects. " +
				"A master without a password refuses any masterauth. Check every node, since roles change.",
			Zh: "请确认 masterauth（使用 ACL 时还有 masteruser）与主节点的要求一致。没有密码的主节点会拒绝任何 masterauth。角色会变，所以每个节点都要检查。",
		}}
	linkFlapsAdvice = advice{lesson: "operations/limits",
		text: say.Text{
			En: "Read the logs of both nodes: the one that closes the link usually says why. " +
				"Check client-output-buffer-limit, repl-timeout, and any proxy in between.",
			Zh: "请查看两个节点的日志：关闭连接的一方通常会说明原因。并检查 client-output-buffer-limit、repl-timeout 和中间的代理。",
		}}
	linkProtectedAdvice = advice{lesson: "cluster/protected",
		text: say.Text{
			En: "Check requirepass and protected-mode on the master. In protected mode, " +
				"a master without a password accepts only local connections.",
			Zh: "请检查主节点的 requirepass 和 protected-mode。在保护模式下，没有密码的主节点只接受本机连接。",
		}}
	linkCommandAdvice = advice{lesson: "operations/handshake",
		text: say.Text{
			En: "Check rename-command on the master. Managed services and proxies often forbid SYNC and PSYNC.",
			Zh: "请检查主节点上的 rename-command。托管服务和代理通常禁止 SYNC 和 PSYNC。",
		}}
	linkClosedAdvice = advice{lesson: "operations/handshake",
		text: say.Text{
			En: "Read the master's log. Check its protected-mode, any proxy in between, and TLS: " +
				"tls-replication must fit the master's port, and each side must trust the other's certificate.",
			Zh: "请查看主节点的日志，并检查它的 protected-mode、中间的代理和 TLS：tls-replication 要与主节点的端口相符，双方都要信任对方的证书。",
		}}
	linkUnreachableAdvice = advice{lesson: "operations/handshake",
		text: say.Text{
			En: "Check that this is still the master's address, that its name resolves, and that no firewall is in the way. " +
				"If you expected a failover, collect the sentinels' logs or `CLUSTER NODES`.",
			Zh: "请确认这仍是主节点的地址、主机名能解析，且没有被防火墙拦截。如果本应发生故障转移，请收集哨兵的日志或 `CLUSTER NODES`。",
		},
		collected: say.Text{
			En: "Check that this is still the master's address, that its name resolves, and that no firewall is in the way.",
			Zh: "请确认这仍是主节点的地址、主机名能解析，且没有被防火墙拦截。",
		}}
	linkRefusedAdvice = advice{lesson: "single/bind",
		text: say.Text{
			En: "Check that the master runs at that address and port, and that its `bind` includes that address. " +
				"If you expected a failover, collect the sentinels' logs or `CLUSTER NODES`.",
			Zh: "请确认主节点正在该地址和端口运行，且它的 `bind` 包含该地址。如果本应发生故障转移，请收集哨兵的日志或 `CLUSTER NODES`。",
		},
		collected: say.Text{
			En: "Check that the master runs at that address and port, and that its `bind` includes that address.",
			Zh: "请确认主节点正在该地址和端口运行，且它的 `bind` 包含该地址。",
		}}
)

var bufferLimitAdvice = advice{lesson: "operations/limits",
	text: say.Text{
		En: "Check `client-output-buffer-limit replica` on the master: it must hold what clients write during a " +
			"full resync. Raise it only if the master has that much free memory.",
		Zh: "请检查主节点的 `client-output-buffer-limit replica`：它必须容得下一次全量复制期间的写入量。只有主节点有足够的空闲内存时才调大。",
	}}

var explainedByDownLink = []kinds.Kind{kinds.EmptyReplica, kinds.TooFewReplicas}

// syncedLines show that a replica has reached its master.
var syncedLines = []string{"MASTER <-> REPLICA sync: Finished", "PRIMARY <-> REPLICA sync: Finished",
	"Successful partial"}

var linkAdvice = advice{lesson: "operations/health",
	text: say.Text{
		En: "Check that the master runs at that address. " +
			"Collect the logs of both nodes, and those of the sentinels or `CLUSTER NODES` if you expected a failover.",
		Zh: "请确认主节点正在该地址运行，并收集两个节点的日志。如果本应发生故障转移，还请收集哨兵的日志或 `CLUSTER NODES`。",
	},
	collected: say.Text{
		En: "Check that the replica reaches the master at that address, and may log in. The replica's log has the error.",
		Zh: "请确认从节点能通过该地址连上主节点并登录。从节点的日志里有具体错误。",
	}}

// laggingReplicas is the test for a master that lists a replica as far behind or silent. A master that is cut off still
// lists the replicas that have left it, and those don't count.
type laggingReplicas struct{}

func (laggingReplicas) matches(st *state.State, r *rule) []match {
	const maxSeconds, maxBytes = 10, 256 << 20
	holds := func(s state.Reply) bool {
		return slices.ContainsFunc(s.InfoList("slave"), func(listed map[string]string) bool {
			n := st.ByKey[address.Join(listed["ip"], listed["port"])]
			hasLeft := state.HasAsked(n) && (n.Role == view.Master || cmp.Or(n.Now().Master, s.Node) != s.Node)
			gap := s.Get("master_repl_offset") - view.Number(listed, "offset", 1<<62)
			return listed["state"] == "online" && !hasLeft && (view.Number(listed, "lag", 0) >= maxSeconds || gap > maxBytes)
		})
	}
	return inReply{fields: "slave0 slave1 slave2 master_repl_offset", holds: holds}.matches(st, r)
}

// outrunsReplica reports whether a replica's gap has grown between a master's two samples, and is more than the
// master writes in maxLag at that rate.
func outrunsReplica(s state.Reply) bool {
	const minGap, maxLag = 64 << 10, 10 // bytes and seconds
	gap := func(s *state.Source) (widest int64) {
		for _, r := range s.InfoList("slave") {
			if offset := view.Number(r, "offset", 0); r["state"] == "online" && offset > 0 { // 0 while it loads
				widest = max(widest, s.Get("master_repl_offset")-offset)
			}
		}
		return widest
	}
	written, _ := s.Growth(state.Counter("master_repl_offset"))
	widening, _ := s.Growth(gap)
	seconds, _ := s.Growth(state.Counter("uptime_in_seconds"))
	isWidening := widening > 0 && widening <= written // or else it is the gap of a replica that has just come online
	return isWidening && seconds > 0 && gap(s.Source) > max(minGap, maxLag*written/seconds)
}

// timesOutWhenIdle finds a replica that has given up on its master before the next ping was due.
func timesOutWhenIdle(_ *state.State, n *state.Node) (match, bool) {
	master := n.Now().Master
	timeouts := lists.Filter(n.EntriesOf(event.LinkDown), func(e *state.Entry) bool { return e.IsTimeout })
	if len(timeouts) == 0 || !state.HasAsked(n) || !state.HasAsked(master) {
		return match{}, false
	}
	timeout, _ := n.Setting("repl-timeout")
	period, _ := master.Setting("repl-ping-replica-period")
	seconds, last := state.Number([]byte(timeout.Args[0])), lists.Last(timeouts)
	m := saying(n, timeout.Args[0], period.Args[0]).about(n, master).at(last).
		quoting(last.Quote, timeout.Quote, period.Quote)
	m.interval = intervalBefore(last, timeouts)
	return m, seconds > 0 && seconds < state.Number([]byte(period.Args[0]))
}

func resyncLoops(st *state.State) (all []match) {
	lastingLink := time.Minute
	if st.IsPractice {
		lastingLink = lastingPracticeLink
	}
	for _, s := range st.Sources {
		if run := resyncLoop(s, lastingLink); run != nil {
			m := runMatch(s.Node, run)
			m.hasRecovered = s.Node.Now().Status == state.LinkUp
			all = append(all, m)
		}
	}
	return all
}

// resyncLoop returns the latest run of three or more full resyncs with no restart, other master or lasting link
// between them.
func resyncLoop(s *state.Source, lastingLink time.Duration) (last []*state.Entry) {
	var run []*state.Entry
	var master string
	var up time.Time
	for _, e := range s.Entries {
		switch e.Kind {
		case kinds.Connecting:
			if master != "" && master != e.Fields["addr"] {
				run = nil
			}
			master = e.Fields["addr"]
		case kinds.Start, event.Role, event.Continue:
			run = nil
		case event.LinkUp:
			up = e.At
		case event.LinkDown, event.FullSync:
			if !up.IsZero() && e.At.Sub(up) > lastingLink {
				run = nil
			}
			if up = (time.Time{}); e.Kind == event.FullSync {
				run = append(run, e)
			}
			if len(run) >= 3 {
				last = run
			}
		}
	}
	return last
}
