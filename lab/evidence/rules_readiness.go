package evidence

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"redislab/lab/internal/runbook"
	"redislab/lab/view"
	"redislab/node/why"
)

// readinessRules are about deployments in which all works, but the next failure will hurt.
var readinessRules = []rule{{
	kind: "empty-replica", tense: Latent, effect: risksData,
	test: inEach(emptyHeir),
	words: Text{"%s is empty, and could be promoted if its master %s failed. That would erase the data on all nodes.",
		"%s 是空的，而它的主节点 %s 一旦故障，它就可能被提升，导致所有节点的数据被清空。"},
	advice: advice{lesson: "sentinel/choice", text: Text{"A replica that has never synced still counts as fit. Alert on master_link_status.",
		"从未同步过的从节点仍会被视为可用。请为 master_link_status 设置告警。"}},
	procedures: []runbook.Procedure{runbook.BarReplica},
}, {
	kind: "older-replica", tense: Latent,
	test: inEach(olderReplica),
	words: Text{
		"%s runs %s, and can't load a snapshot from the version of its master, %s. Its next full resync will fail.",
		"%s 运行的是 %s，无法加载其主节点的版本 %s 写出的快照。它的下一次全量同步会失败。"},
	advice: advice{lesson: "versions/upgrade", text: Text{
		"Upgrade that replica to its master's product and version. Upgrades begin with the replicas.",
		"请把该从节点升级到与主节点相同的产品和版本。升级应当从从节点开始。"}},
	explains: "link-down empty-replica resync-loop rdb-version",
}, {
	kind: "too-few-replicas", tense: Latent,
	test: inEach(demandingHeir),
	words: Text{"After a failover, %s would refuse writes until the old master is back: its min-replicas-to-write is %d, and replicas left would be %d.",
		"故障转移之后，%s 会一直拒绝写入，直到旧主节点恢复：它的 min-replicas-to-write 是 %d，而届时只剩 %d 个从节点。"},
	advice: advice{lesson: "sentinel/lost-writes", text: Text{"Add a replica, or lower min-replicas-to-write on every server. It takes one replica more than that setting.",
		"请增加从节点，或在每台服务器上调低 min-replicas-to-write。从节点需要比这个设置多一个。"}},
}, {
	kind: "shared-host", tense: Latent,
	test:   inWatch(serversOnOneHost),
	words:  Text{"%s has replicas only on its own host, %s.", "%s 的从节点都和它在同一台主机 %s 上。"},
	advice: placementAdvice,
}, {
	kind: "shared-host", tense: Latent, unless: found(view.RuleNoQuorum, view.RuleNotAgreed, view.RuleNoMajority),
	test: inWatch(votersOnMastersHost),
	words: Text{"The host %s has the master of %s and %d of its %d sentinels. If it fails, too few sentinels are left for a failover, which takes %d.",
		"主机 %[1]s 上有 %[2]s 的主节点，以及 %[4]d 个哨兵中的 %[3]d 个。它一旦故障，剩下的哨兵不够发起故障转移（需要 %[5]d 个）。"},
	advice: placementAdvice,
}, {
	kind: "few-sentinels", tense: Latent, unless: found(view.RuleNoQuorum, view.RuleNotAgreed, view.RuleNoMajority, "shared-host"),
	test: inWatch(func(_ *state, w *watch) (match, bool) {
		needed := why.Voters{Known: w.voters, Quorum: w.quorum}.Needed()
		_, _, _, hasHosts := w.hosts()
		isTest := w.voters == 1 && !hasHosts
		return saying(w.name, w.voters, w.quorum).quoting(w.votersQuote, w.quorumQuote), w.isCollected() && w.quorum > 0 && needed == w.voters && !isTest
	}),
	words: Text{"A failover of %s needs every one of its sentinels, so none of them may fail. Sentinels: %d. Quorum: %d.",
		"%s 的故障转移需要全部哨兵参与，任何一个都不能故障。哨兵数：%d，quorum：%d。"},
	advice: advice{lesson: "sentinel/two-thresholds", text: Text{"Run at least three sentinels on three hosts, with a majority as the quorum.",
		"请在三台主机上至少运行三个哨兵，quorum 取多数。"}},
}, {
	kind: "slow-failover", tense: Latent,
	test:  inState(longTimeout),
	words: Text{"%s waits %v before it considers a master down, so an outage would last at least that long.", "%s 要等 %v 才认为主节点已下线，因此中断至少会持续这么久。"},
	advice: advice{lesson: "operations/timeouts", text: Text{"Lower that timeout on every node. It should be somewhat longer than the longest stall of a healthy server.",
		"请在每个节点上调低这个超时。它只需比健康服务器最长的停顿略长。"}},
}, {
	kind: "no-persistence", tense: Latent, effect: risksData,
	test: inEach(forgetfulMaster),
	words: Text{"The master %s has no persistence. If it restarts before a failover, it comes back empty or with old data, and its replicas copy that.",
		"主节点 %s 没有开启持久化。如果它在故障转移之前重启，就会空着或带着旧数据启动，从节点也会照此复制。"},
	advice: advice{lesson: "operations/empty-master",
		text: Text{"Turn off automatic restarts of the servers, or give them all an append-only file. A cache should have an eviction policy such as allkeys-lru.",
			"请关闭服务器的自动重启，或为它们都开启 AOF。如果只是缓存，应设置 allkeys-lru 之类的淘汰策略。"}},
}, {
	kind: "simulated-failure", tense: Latent,
	test: inEach(func(_ *state, n *Node) (match, bool) {
		q := cmp.Or(n.now().reply, new(source)).infoQuotes["sentinel_simulate_failure_flags"]
		return saying(n).quoting(q), q.Line > 0 && !n.reports("sentinel_simulate_failure_flags", "0")
	}),
	words: Text{"%s has got SENTINEL SIMULATE-FAILURE, so it will crash in the next failover that it leads.",
		"%s 收到过 SENTINEL SIMULATE-FAILURE，下次由它主持故障转移时，它会崩溃。"},
	advice: advice{text: Text{"Restart that sentinel, which clears the flag.", "请重启该哨兵，标志会随之清除。"}},
}, {
	kind: "renamed-command", tense: Latent,
	test:   inState(func(st *state) []match { return st.renamedCommands(true) }),
	words:  renamedWords,
	advice: renamedCommandAdvice, explains: RulePromotion,
}, {
	kind: "renamed-command", standing: question, tense: Latent,
	test:   inState(func(st *state) []match { return st.renamedCommands(false) }),
	words:  renamedWords,
	advice: renamedCommandAdvice,
}, {
	kind: "loopback-bind", standing: question, tense: Now,
	test: inState(loopbackBinds),
	words: Text{"By this line, %s listens only on loopback, but the deployment uses other addresses.",
		"按这一行，%s 只监听回环地址，但这个部署使用的是其他地址。"},
	advice: advice{lesson: "single/bind",
		text: Text{"Check `CONFIG GET bind` on the running node. Unless a proxy forwards to it, bind must include the address that the others use. " +
			"Restarting a master to change it loses unsaved data, on its replicas too.",
			"请在运行中的节点上查看 `CONFIG GET bind`。除非有代理转发，否则 bind 必须包含其他节点使用的地址。为此重启主节点会丢失尚未保存的数据，从节点上的也一样。"}},
}}

// The advice that stands in several entries, or is too long for one.
var (
	renamedCommandAdvice = advice{lesson: "sentinel/failover",
		text: Text{"If you use Sentinel, check that every sentinel.conf has a `sentinel rename-command` line for that command.",
			"如果使用哨兵，请确认每份 sentinel.conf 都有该命令的 `sentinel rename-command` 行。"}}
)

var (
	renamedWords    = Text{"%s renames %s, which sentinels need for a failover.", "%s 重命名了 %s，而哨兵进行故障转移时需要这个命令。"}
	placementAdvice = advice{lesson: "failures/racks", text: Text{"Place the nodes so that the loss of any one host leaves a replica and enough sentinels.",
		"部署节点时，要保证任何一台主机故障后，仍剩下一个从节点和足够的哨兵。"}}
)

// isHeir reports whether a running replica would stand to replace its master, going by its settings.
func (st *state) isHeir(n *Node) bool {
	s := n.reply()
	switch {
	case n.now().master == nil || n.now().isGone() || s.source == nil || st.service != "":
		return false
	case st.isCluster:
		return s.value("cluster-replica-no-failover", "cluster-slave-no-failover") != "yes"
	}
	return len(n.now().master.sentinels) > 0 && s.priority() != 0
}

// priority returns replica-priority. Sentinels prefer a lower one, except 0.
func (s serverReply) priority() int64 { return view.Number(s.info, "slave_priority", 100) }

// emptyHeir finds a replica without data that no better one would beat. A link that has never been up doesn't count as down for long.
func emptyHeir(st *state, n *Node) (match, bool) {
	s, master := n.reply(), n.now().master
	if !st.isHeir(n) || n.now().status == linkUp || n.keys() > 0 || master.keys() <= 0 {
		return match{}, false
	}
	isFit := s.value("cluster-replica-validity-factor", "cluster-slave-validity-factor") == "0"
	if !st.isCluster {
		isFit = time.Duration(s.get("master_link_down_since_seconds"))*time.Second <= 10*st.downAfter(master.sentinels[0].name)
	}
	isBeaten := slices.ContainsFunc(st.replicasOf(master), func(o *Node) bool {
		return st.isHeir(o) && o.now().status == linkUp && (st.isCluster || o.reply().priority() <= s.priority())
	})
	m := saying(n, master).about(n, master).quoting(s.quotes("master_link_status master_link_down_since_seconds slave_priority")...)
	return m.quoting(master.reply().quotes("db0")...), isFit && !isBeaten
}

// demandingHeir finds the first replica of a master that would need more replicas than the others.
func demandingHeir(st *state, n *Node) (match, bool) {
	replicas := slices.DeleteFunc(st.replicasOf(n), func(o *Node) bool { return o.now().isGone() })
	for _, o := range replicas {
		s := o.reply()
		if st.isHeir(o) && s.minReplicas() >= len(replicas) && s.value("min-replicas-max-lag", "min-slaves-max-lag") != "0" {
			return saying(o, s.minReplicas(), len(replicas)-1).about(o).quoting(s.quotes("min-replicas-to-write min-slaves-to-write")...), true
		}
	}
	return match{}, false
}

// hosts returns the host of a watched master, and those of its replicas and sentinels. It returns false unless they are all known
// from collect and there are several: a deployment on a single host is taken for a test.
func (w *watch) hosts() (master string, replicas, sentinels []string, ok bool) {
	master, _ = splitAddr(w.addr)
	sentinels = []string{w.sentinel.Host}
	for _, p := range w.peers {
		host, _ := splitAddr(p.addr)
		sentinels = append(sentinels, host)
	}
	for _, p := range w.replicas {
		if host, _ := splitAddr(p.addr); !p.PriorityZero && !p.SDown {
			replicas = append(replicas, host)
		}
	}
	all := slices.Concat(replicas, sentinels)
	return master, replicas, sentinels, w.isCollected() && !slices.Contains(all, "") && slices.ContainsFunc(all, func(host string) bool { return host != master })
}

func serversOnOneHost(st *state, w *watch) (match, bool) {
	host, replicas, _, ok := w.hosts()
	ok = ok && len(replicas) > 0 && !slices.ContainsFunc(replicas, func(other string) bool { return other != host })
	return saying(st.titleOf(w.addr), host).quoting(w.addrQuote, w.replicaCountQuote), ok
}

func votersOnMastersHost(_ *state, w *watch) (match, bool) {
	host, _, sentinels, ok := w.hosts()
	left := len(slices.DeleteFunc(slices.Clone(sentinels), func(other string) bool { return other == host }))
	needed := why.Voters{Known: len(sentinels), Quorum: w.quorum}.Needed()
	m := saying(host, w.name, len(sentinels)-left, len(sentinels), needed).quoting(w.addrQuote, w.votersQuote, w.quorumQuote)
	return m, ok && left < needed && left < len(sentinels)
}

// longTimeout finds the first node that takes ten times the default of Sentinel to notice a failure.
func longTimeout(st *state) []match {
	for _, n := range st.members() {
		d, _ := n.setting("sentinel down-after-milliseconds", "cluster-node-timeout")
		timeout := time.Duration(number([]byte(lastOf(d.Args)))) * time.Millisecond
		if timeout >= 10*defaultDownAfter && (n.isSentinel || st.isCluster) {
			m := saying(n, timeout).quoting(d.Quote)
			m.detail = textf("The setting is %s.", "相关设置是 %s。", strings.TrimPrefix(d.Name, "sentinel "))
			return []match{m}
		}
	}
	return nil
}

// keepsNothing reports whether a server is known to have neither snapshots nor an append-only file.
func (s serverReply) keepsNothing() bool {
	return s.info["aof_enabled"] == "0" && s.node.hasSetting("save") && s.value("save") == ""
}

// fileSetting returns the last directive with a name in the node's configuration files.
func (n *Node) fileSetting(name string) (found Setting, ok bool) {
	for _, s := range n.sources {
		if d, has := s.setting(name); has && s.kind == configSource {
			found, ok = d, true
		}
	}
	return found, ok
}

func (n *Node) hasSetting(names ...string) bool {
	_, ok := n.setting(names...)
	return ok
}

// forgetfulMaster finds a master without persistence whose data is meant to last: its replicas have persistence, or it
// has one on another host and isn't a cache. A deployment on a single host is taken for a test.
func forgetfulMaster(st *state, n *Node) (match, bool) {
	s, replicas := n.reply(), st.replicasOf(n)
	if s.source == nil || !s.isMaster() || !s.keepsNothing() || n.keys() <= 0 {
		return match{}, false
	}
	hasKeeper := slices.ContainsFunc(replicas, func(o *Node) bool { return o.now().reply != nil && !o.reply().keepsNothing() })
	hasCopy := slices.ContainsFunc(replicas, func(o *Node) bool { return o.Host != n.Host && !isLoopback(o.String()) })
	isCache := strings.HasPrefix(s.info["maxmemory_policy"], "allkeys") && s.get("maxmemory") > 0 || s.part("db0", "expires") == n.keys()
	isMeantToLast := hasKeeper || hasCopy && !isCache && st.service == ""
	return saying(n).about(n).quoting(s.quotes("save aof_enabled db0")...), isMeantToLast
}

// sentinelCommands are those without which a sentinel can't promote a replica.
var sentinelCommands = []string{"CONFIG", "SLAVEOF", "CLIENT", "MULTI", "EXEC", "INFO"}

// renamedCommands finds servers that hide a command from sentinels. That is certain only if a sentinel's file lacks the new name.
func (st *state) renamedCommands(isCertain bool) (all []match) {
	files := slices.DeleteFunc(st.members(), func(n *Node) bool { return !n.hasSetting("sentinel monitor") })
	isUnaware := slices.ContainsFunc(files, func(n *Node) bool { return !n.hasSetting("sentinel rename-command") })
	if isCertain && !isUnaware || !isCertain && len(files) > 0 {
		return nil
	}
	for _, s := range st.sources {
		if d, ok := s.setting("cluster-enabled"); s.isSentinel || s.node.IsRetired || ok && d.Args[0] == "yes" {
			continue
		}
		if i := slices.IndexFunc(s.settings, func(d Setting) bool { return d.Name == "rename-command" && len(strings.Fields(d.Quote.Text)) == 3 }); i >= 0 {
			q := s.settings[i].Quote
			all = append(all, saying(s.node, strings.Fields(q.Text)[1]).about(s.node).quoting(q))
		} else if s.noConfig.Line > 0 && len(s.node.sentinels) > 0 {
			all = append(all, saying(s.node, "CONFIG").about(s.node).quoting(s.noConfig))
		}
	}
	return all
}

// loopbackBinds aren't findings, because the command line or another file may override them.
func loopbackBinds(st *state) (all []match) {
	hasRemote := slices.ContainsFunc(st.Nodes, func(n *Node) bool { return n.Host != "" && !isLoopback(n.Host+":0") })
	isOpen := func(host string) bool { return !isLoopback(strings.TrimPrefix(host, "-") + ":0") }
	for _, s := range st.configs() {
		if d, ok := s.setting("bind"); ok && s.node.now().reply == nil && hasRemote && !slices.ContainsFunc(d.Args, isOpen) {
			all = append(all, saying(s.node).quoting(d.Quote))
		}
	}
	return all
}
