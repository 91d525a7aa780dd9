package rules

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/why"
)

// readinessRules are about deployments in which all works, but the next failure will hurt.
var readinessRules = []rule{{
	kind: kinds.EmptyReplica, tense: Latent, effect: RisksData,
	test: inEach(emptyHeir),
	words: say.Text{
		En: "%s is empty, and could be promoted if its master %s failed. That would erase the data on all nodes.",
		Zh: "%s 是空的，而它的主节点 %s 一旦故障，它就可能被提升，导致所有节点的数据被清空。",
	},
	advice: emptyReplicaAdvice, procedures: []runbook.Procedure{runbook.BarReplica},
}, {
	kind: kinds.EmptyReplica, tense: Latent, effect: RisksData, unless: found(kinds.EmptyReplica),
	test: inEach(unsyncedSuccessor),
	words: say.Text{
		En: "%s hasn't synced since it started, so it may lack the data of %s, but sentinels can still promote it.",
		Zh: "%s 启动以来从未完成同步，可能缺少 %s 的数据，但哨兵仍可能提升它。",
	},
	advice: emptyReplicaAdvice,
}, {
	kind: kinds.OlderReplica, tense: Latent,
	test: inEach(olderReplica),
	words: say.Text{
		En: "%s runs %s, and can't load a snapshot from the version of its master, %s. Its next full resync will fail.",
		Zh: "%s 运行的是 %s，无法加载其主节点的版本 %s 写出的快照。它的下一次全量复制会失败。",
	},
	advice: advice{lesson: "versions/upgrade", text: say.Text{
		En: "Upgrade that replica to its master's product and version. Upgrades begin with the replicas.",
		Zh: "请把该从节点升级到与主节点相同的产品和版本。升级应当从从节点开始。",
	}},
	explains: []kinds.Kind{kinds.LinkDown, kinds.EmptyReplica, kinds.ResyncLoop, kinds.RDBVersion},
}, {
	kind: kinds.TooFewReplicas, tense: Latent,
	test: inEach(demandingHeir),
	words: say.Text{
		En: "After a failover, %s would refuse writes until the old master is back: its min-replicas-to-write is %d, " +
			"and replicas left would be %d.",
		Zh: "故障转移之后，%s 会一直拒绝写入，直到旧主节点恢复：它的 min-replicas-to-write 是 %d，而届时只剩 %d 个从节点。",
	},
	advice: moreReplicasAdvice,
}, {
	kind: kinds.TooFewReplicas, tense: Latent, unless: found(kinds.TooFewReplicas, kinds.MinReplicas),
	test: inReply{fields: "min-replicas-to-write min_slaves_good_slaves", holds: needsEveryReplica},
	words: say.Text{
		En: "%s needs every one of its replicas for min-replicas-to-write. If one fails or restarts, writes stop.",
		Zh: "%s 要靠全部从节点才能满足 min-replicas-to-write。只要有一个故障或重启，写入就会停止。",
	},
	advice: moreReplicasAdvice,
}, {
	kind: kinds.SharedHost, tense: Latent,
	test:   inWatch(serversOnOneHost),
	words:  say.Text{En: "%s has replicas only on its own host, %s.", Zh: "%s 的从节点都和它在同一台主机 %s 上。"},
	advice: placementAdvice,
}, {
	kind: kinds.SharedHost, tense: Latent, unless: found(kinds.NoQuorum, kinds.NotAgreed, kinds.NoMajority),
	test: inWatch(votersOnMastersHost),
	words: say.Text{
		En: "The host %s has the master of %s and %d of its %d sentinels. If it fails, " +
			"too few sentinels are left for a failover, which takes %d.",
		Zh: "主机 %[1]s 上有 %[2]s 的主节点，以及 %[4]d 个哨兵中的 %[3]d 个。它一旦故障，剩下的哨兵不够发起故障转移（需要 %[5]d 个）。",
	},
	advice: placementAdvice,
}, {
	kind: kinds.FewSentinels, tense: Latent,
	unless: found(kinds.NoQuorum, kinds.NotAgreed, kinds.NoMajority, kinds.SharedHost),
	test: inWatch(func(_ *state.State, w *state.Watch) (match, bool) {
		needed := why.Voters{Known: w.Voters, Quorum: w.Quorum}.Needed()
		_, _, _, hasHosts := hostsOfWatch(w)
		isTest := w.Voters == 1 && !hasHosts
		return saying(w.Name, w.Voters, w.Quorum).quoting(w.VotersQuote, w.QuorumQuote),
			w.IsCollected() && w.Quorum > 0 && needed == w.Voters && !isTest
	}),
	words: say.Text{
		En: "A failover of %s needs every one of its sentinels, so none of them may fail. Sentinels: %d. Quorum: %d.",
		Zh: "%s 的故障转移需要全部哨兵参与，任何一个都不能故障。哨兵数：%d，quorum：%d。",
	},
	advice: advice{lesson: "sentinel/two-thresholds", text: say.Text{
		En: "Run at least three sentinels on three hosts, with a majority as the quorum.",
		Zh: "请在三台主机上至少运行三个哨兵，quorum 取多数。",
	}},
}, {
	kind: kinds.SlowFailover, tense: Latent,
	test: inState(longTimeout),
	words: say.Text{
		En: "%s waits %v before it considers a master down, so an outage would last at least that long.",
		Zh: "%s 要等 %v 才认为主节点已下线，因此中断至少会持续这么久。",
	},
	advice: advice{lesson: "operations/timeouts", text: say.Text{
		En: "Lower that timeout on every node. It should be somewhat longer than the longest stall of a healthy server.",
		Zh: "请在每个节点上调低这个超时。它只需比健康服务器最长的停顿略长。",
	}},
}, {
	kind: kinds.NoPersistence, tense: Latent, effect: RisksData,
	test: inEach(forgetfulMaster),
	words: say.Text{
		En: "The master %s has no persistence. If it restarts before a failover, it comes back empty or with old data, " +
			"and its replicas copy that.",
		Zh: "主节点 %s 没有开启持久化。如果它在故障转移之前重启，就会空着或带着旧数据启动，从节点也会照此复制。",
	},
	advice: advice{lesson: "operations/empty-master",
		text: say.Text{
			En: "Turn off automatic restarts of the servers, or give them all an append-only file. " +
				"A cache should have an eviction policy such as allkeys-lru.",
			Zh: "请关闭服务器的自动重启，或为它们都开启 AOF。如果只是缓存，应设置 allkeys-lru 之类的淘汰策略。",
		}},
}, {
	kind: kinds.SimulatedFailure, tense: Latent,
	test: inEach(func(_ *state.State, n *state.Node) (match, bool) {
		q := cmp.Or(n.Now().Reply, new(state.Source)).InfoQuotes["sentinel_simulate_failure_flags"]
		return saying(n).quoting(q), q.Line > 0 && !n.Reports("sentinel_simulate_failure_flags", "0")
	}),
	words: say.Text{
		En: "%s has got SENTINEL SIMULATE-FAILURE, so it will crash in the next failover that it leads.",
		Zh: "%s 收到过 SENTINEL SIMULATE-FAILURE，下次由它主持故障转移时，它会崩溃。",
	},
	advice: advice{text: say.Text{En: "Restart that sentinel, which clears the flag.", Zh: "请重启该哨兵，标志会随之清除。"}},
}, {
	kind: kinds.RenamedCommand, tense: Latent,
	test:   inState(func(st *state.State) []match { return renamedCommands(st, true) }),
	words:  renamedWords,
	advice: renamedCommandAdvice, explains: []kinds.Kind{kinds.Promotion},
}, {
	kind: kinds.RenamedCommand, standing: question, tense: Latent,
	test:   inState(func(st *state.State) []match { return renamedCommands(st, false) }),
	words:  renamedWords,
	advice: renamedCommandAdvice,
}, {
	kind: kinds.LoopbackBind, standing: question, tense: Now,
	test: inState(loopbackBinds),
	words: say.Text{
		En: "By this line, %s listens only on loopback, but the deployment uses other addresses.",
		Zh: "按这一行，%s 只监听回环地址，但这个部署使用的是其他地址。",
	},
	advice: advice{lesson: "single/bind",
		text: say.Text{
			En: "Check `CONFIG GET bind` on the running node. Unless a proxy forwards to it, bind must include the address " +
				"that the others use. Restarting a master to change it loses unsaved data, on its replicas too.",
			Zh: "请在运行中的节点上查看 `CONFIG GET bind`。除非有代理转发，否则 bind 必须包含其他节点使用的地址。为此重启主节点会丢失尚未保存的数据，从节点上的也一样。",
		}},
}}

// The advice that stands in several entries, or is too long for one.
var (
	emptyReplicaAdvice = advice{lesson: "sentinel/choice", text: say.Text{
		En: "A replica that has never synced still counts as fit. Alert on master_link_status.",
		Zh: "从未同步过的从节点仍会被视为可用。请为 master_link_status 设置告警。",
	}}
	renamedCommandAdvice = advice{lesson: "sentinel/failover",
		text: say.Text{
			En: "If you use Sentinel, check that every sentinel.conf has a `sentinel rename-command` line for that command.",
			Zh: "如果使用哨兵，请确认每份 sentinel.conf 都有该命令的 `sentinel rename-command` 行。",
		}}
)

var (
	renamedWords = say.Text{
		En: "%s renames %s, which sentinels need for a failover.",
		Zh: "%s 重命名了 %s，而哨兵进行故障转移时需要这个命令。",
	}
	placementAdvice = advice{lesson: "failures/racks", text: say.Text{
		En: "Place the nodes so that the loss of any one host leaves a replica and enough sentinels.",
		Zh: "部署节点时，要保证任何一台主机故障后，仍剩下一个从节点和足够的哨兵。",
	}}
)

var moreReplicasAdvice = advice{lesson: "sentinel/lost-writes", text: say.Text{
	En: "Add a replica, or lower min-replicas-to-write on every server. It takes one replica more than that setting.",
	Zh: "请增加从节点，或在每台服务器上调低 min-replicas-to-write。从节点需要比这个设置多一个。",
}}

// isHeir reports whether a running replica would stand to replace its master, going by its settings.
func isHeir(st *state.State, n *state.Node) bool {
	s := n.Reply()
	switch {
	case n.Now().Master == nil || n.Now().IsGone() || s.Source == nil || st.Service.Name != "":
		return false
	case st.IsCluster:
		return s.Value("cluster-replica-no-failover", "cluster-slave-no-failover") != "yes"
	}
	return len(n.Now().Master.Sentinels) > 0 && priorityOf(s) != 0
}

// priorityOf returns replica-priority. Sentinels prefer a lower one, except 0.
func priorityOf(s state.Reply) int64 { return view.Number(s.Info, "slave_priority", 100) }

// emptyHeir finds a replica without data that no better one would beat. A link that has never been up doesn't count as
// down for long.
func emptyHeir(st *state.State, n *state.Node) (match, bool) {
	s, master := n.Reply(), n.Now().Master
	if !isHeir(st, n) || n.Now().Status == state.LinkUp || n.Keys() > 0 || master.Keys() <= 0 {
		return match{}, false
	}
	isFit := s.Value("cluster-replica-validity-factor", "cluster-slave-validity-factor") == "0"
	if !st.IsCluster {
		isFit = time.Duration(s.Get("master_link_down_since_seconds"))*time.Second <= 10*
			st.DownAfter(master.Sentinels[0].Name)
	}
	isBeaten := slices.ContainsFunc(st.ReplicasOf(master), func(o *state.Node) bool {
		return isHeir(st, o) && o.Now().Status == state.LinkUp && (st.IsCluster || priorityOf(o.Reply()) <= priorityOf(s))
	})
	m := saying(n, master).about(n, master).
		quoting(s.Quotes("master_link_status master_link_down_since_seconds slave_priority")...)
	return m.quoting(master.Reply().Quotes("db0")...), isFit && !isBeaten
}

// unsyncedSuccessor finds a replica that has never synced with a master that is now down, and that no replica with data
// would beat.
func unsyncedSuccessor(st *state.State, n *state.Node) (match, bool) {
	const downSince = "master_link_down_since_seconds"
	s, master := n.Reply(), n.Now().Master
	if st.IsCluster || !isHeir(st, n) || !n.Reports(downSince, "-1") || !master.Now().IsGone() || state.HasAsked(master) {
		return match{}, false
	}
	isBeaten := slices.ContainsFunc(st.ReplicasOf(master), func(o *state.Node) bool {
		return isHeir(st, o) && !o.Reports(downSince, "-1") && priorityOf(o.Reply()) <= priorityOf(s)
	})
	return saying(n, master).about(n, master).quoting(s.Quotes(downSince + " db0")...), s.IsCollected && !isBeaten
}

func needsEveryReplica(s state.Reply) bool {
	good := s.Get("min_slaves_good_slaves")
	return s.IsMaster() && good > 0 && good == int64(s.MinReplicas()) && good == s.Get("connected_slaves")
}

// demandingHeir finds the first replica of a master that would need more replicas than the others.
func demandingHeir(st *state.State, n *state.Node) (match, bool) {
	replicas := slices.DeleteFunc(st.ReplicasOf(n), func(o *state.Node) bool { return o.Now().IsGone() })
	for _, o := range replicas {
		s := o.Reply()
		if isHeir(st, o) && s.MinReplicas() >= len(replicas) && s.Value("min-replicas-max-lag", "min-slaves-max-lag") != "0" {
			return saying(o, s.MinReplicas(), len(replicas)-1).about(o).
				quoting(s.Quotes("min-replicas-to-write min-slaves-to-write")...), true
		}
	}
	return match{}, false
}

// hostsOfWatch returns the host of a watched master, and those of its replicas and sentinels. It returns false unless
// they are all known from collect and there are several: a deployment on a single host is taken for a test.
func hostsOfWatch(w *state.Watch) (master string, replicas, sentinels []string, ok bool) {
	master, _ = address.Split(w.Addr)
	sentinels = []string{w.Sentinel.Host}
	for _, p := range w.Peers {
		host, _ := address.Split(p.Addr)
		sentinels = append(sentinels, host)
	}
	for _, p := range w.Replicas {
		if host, _ := address.Split(p.Addr); !p.PriorityZero && !p.SDown {
			replicas = append(replicas, host)
		}
	}
	all := slices.Concat(replicas, sentinels)
	return master, replicas, sentinels, w.IsCollected() && !slices.Contains(all, "") &&
		slices.ContainsFunc(all, func(host string) bool { return host != master })
}

func serversOnOneHost(st *state.State, w *state.Watch) (match, bool) {
	host, replicas, _, ok := hostsOfWatch(w)
	ok = ok && len(replicas) > 0 && !slices.ContainsFunc(replicas, func(other string) bool { return other != host })
	return saying(st.TitleOf(w.Addr), host).quoting(w.AddrQuote, w.ReplicaCountQuote), ok
}

func votersOnMastersHost(_ *state.State, w *state.Watch) (match, bool) {
	host, _, sentinels, ok := hostsOfWatch(w)
	left := len(slices.DeleteFunc(slices.Clone(sentinels), func(other string) bool { return other == host }))
	needed := why.Voters{Known: len(sentinels), Quorum: w.Quorum}.Needed()
	m := saying(host, w.Name, len(sentinels)-left, len(sentinels), needed).
		quoting(w.AddrQuote, w.VotersQuote, w.QuorumQuote)
	return m, ok && left < needed && left < len(sentinels)
}

// longTimeout finds the first node that takes ten times the default of Sentinel to notice a failure.
func longTimeout(st *state.State) []match {
	for _, n := range st.Members() {
		d, _ := n.Setting("sentinel down-after-milliseconds", "cluster-node-timeout")
		timeout := time.Duration(state.Number([]byte(lists.Last(d.Args)))) * time.Millisecond
		if timeout >= 10*state.DefaultDownAfter && (n.IsSentinel || st.IsCluster) {
			m := saying(n, timeout).quoting(d.Quote)
			m.detail = say.Textf("The setting is %s.", "相关设置是 %s。", strings.TrimPrefix(d.Name, "sentinel "))
			return []match{m}
		}
	}
	return nil
}

// keepsNothing reports whether a server is known to have neither snapshots nor an append-only file.
func keepsNothing(s state.Reply) bool {
	return s.Info["aof_enabled"] == "0" && s.Node.HasSetting("save") && s.Value("save") == ""
}

// forgetfulMaster finds a master without persistence whose data is meant to last: its replicas have persistence, or it
// has one on another host and isn't a cache. A deployment on a single host is taken for a test.
func forgetfulMaster(st *state.State, n *state.Node) (match, bool) {
	s, replicas := n.Reply(), st.ReplicasOf(n)
	if s.Source == nil || !s.IsMaster() || !keepsNothing(s) || n.Keys() <= 0 {
		return match{}, false
	}
	hasKeeper := slices.ContainsFunc(replicas, func(o *state.Node) bool {
		return o.Now().Reply != nil && !keepsNothing(o.Reply())
	})
	hasCopy := slices.ContainsFunc(replicas, func(o *state.Node) bool {
		return o.Host != n.Host && !address.IsLoopback(o.String())
	})
	isCache := evictsAnyKey(s) || s.Subfield("db0", "expires") == n.Keys()
	isMeantToLast := hasKeeper || hasCopy && !isCache && st.Service.Name == ""
	return saying(n).about(n).quoting(s.Quotes("save aof_enabled db0")...), isMeantToLast
}

// renamedCommands finds servers that hide a command from sentinels. That is certain only if a sentinel's file lacks the
// new name.
func renamedCommands(st *state.State, isCertain bool) (all []match) {
	files := slices.DeleteFunc(st.Members(), func(n *state.Node) bool { return !n.HasSetting("sentinel monitor") })
	isUnaware := slices.ContainsFunc(files, func(n *state.Node) bool { return !n.HasSetting("sentinel rename-command") })
	if isCertain && !isUnaware || !isCertain && len(files) > 0 {
		return nil
	}
	for _, s := range st.Sources {
		if d, ok := s.Setting("cluster-enabled"); s.IsSentinel || s.Node.IsRetired || ok && d.Args[0] == "yes" {
			continue
		}
		if i := slices.IndexFunc(s.Settings, func(d state.Setting) bool { return d.Renamed != "" }); i >= 0 {
			d := s.Settings[i]
			all = append(all, saying(s.Node, d.Renamed).about(s.Node).quoting(d.Quote))
		} else if s.NoConfig.Line > 0 && len(s.Node.Sentinels) > 0 {
			all = append(all, saying(s.Node, "CONFIG").about(s.Node).quoting(s.NoConfig))
		}
	}
	return all
}

// loopbackBinds aren't findings, because the command line or another file may override them.
func loopbackBinds(st *state.State) (all []match) {
	hasRemote := slices.ContainsFunc(st.Nodes, func(n *state.Node) bool {
		return n.Host != "" && !address.IsLoopback(n.Host+":0")
	})
	isOpen := func(host string) bool { return !address.IsLoopback(strings.TrimPrefix(host, "-") + ":0") }
	for _, s := range st.Configs() {
		if d, ok := s.Setting("bind"); ok && s.Node.Now().Reply == nil && hasRemote && !slices.ContainsFunc(d.Args, isOpen) {
			all = append(all, saying(s.Node).quoting(d.Quote))
		}
	}
	return all
}
