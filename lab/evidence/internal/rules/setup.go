package rules

import (
	"cmp"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
)

// explainedBySetup are the symptoms of nodes that have never reached each other.
var explainedBySetup = []kinds.Kind{kinds.LinkDown, kinds.LinkWasDown, kinds.EmptyReplica, kinds.SentinelCutOff,
	kinds.MaxClients, kinds.NeverReached, kinds.Unknown, kinds.NoReplica, kinds.NoQuorum, kinds.NotAgreed,
	kinds.NoMajority, kinds.DeadSentinels, kinds.FewSentinels, kinds.MasterDown, kinds.NodeDown, kinds.LoopbackAddress,
	kinds.Handshake}

// setupRules are about the mistakes of a first setup. They need only the replies of running nodes, since many of those
// have no log file.
var setupRules = []rule{{
	kind: kinds.ProtectedMode, tense: Now,
	test: inState(protectedServers),
	words: say.Text{
		En: "Protected mode refuses connections to %s that don't come from 127.0.0.1. Since Redis 7.0, " +
			"`bind` doesn't turn it off.",
		Zh: "保护模式拒绝了不是从 127.0.0.1 连到 %s 的连接。从 Redis 7.0 起，`bind` 不再关闭保护模式。",
	},
	advice: advice{risk: runbook.ResetsNode, lesson: "cluster/protected",
		text: say.Text{
			En: "On a private network, put `protected-mode no` in every node's file and restart the nodes. Elsewhere, " +
				"set `requirepass` and `masterauth`.",
			Zh: "在私有网络里，请在每个节点的配置中写上 `protected-mode no` 并重启。其他环境请设置 `requirepass` 和 `masterauth`。",
		}},
	explains: with(explainedBySetup, kinds.UnassignedSlots),
}, {
	kind: kinds.ForeignAddress, tense: Now,
	test: inState(foreignMasters),
	words: say.Text{
		En: "%s can't reach the master at %s, which is not an address of this machine.",
		Zh: "%s 连不上主节点 %s，这不是本机的地址。",
	},
	advice: advice{risk: runbook.SyncsReplica, lesson: "sentinel/wrong-address",
		text: say.Text{
			En: "If you copied it from a tutorial, write 127.0.0.1 or your own IP address in `replicaof` and `sentinel " +
				"monitor`, and restart.",
			Zh: "如果这是从教程里抄来的地址，请在 `replicaof` 和 `sentinel monitor` 里改用 127.0.0.1 或你自己的 IP，然后重启。",
		}},
	explains: explainedBySetup,
}, {
	kind: kinds.OldAddress, tense: Now,
	test: inState(movedMasters),
	words: say.Text{
		En: "%[3]s has a new IP address, and these nodes still look for their master at the old one: %[1]s.",
		Zh: "%[3]s 换了 IP 地址，而这些节点仍在旧地址上找主节点：%[1]s。",
	},
	advice: advice{lesson: "sentinel/new-address", text: say.Text{
		En: "Give them the new address, or use host names that survive a restart. " +
			"In a cluster, repeat `CLUSTER REPLICATE`.",
		Zh: "请把新地址告诉它们，或改用重启后不变的主机名。在集群中，请再执行一次 `CLUSTER REPLICATE`。",
	}},
	explains: []kinds.Kind{kinds.LinkDown, kinds.SentinelCutOff, kinds.NotAgreed, kinds.NodeDown, kinds.Unknown},
}, {
	kind: kinds.OldAddress, tense: Now,
	test: inState(movedMembers),
	words: say.Text{
		En: "%s has a new IP address, and so has every node that it knows. It still looks for them " +
			"at the old ones in nodes.conf.",
		Zh: "%s 和它认识的所有节点都换了 IP 地址，它却仍按 nodes.conf 里的旧地址寻找它们。",
	},
	advice: advice{lesson: "cluster/nodes-file", text: say.Text{
		En: "Send one node `CLUSTER MEET` with the new address of each other node.",
		Zh: "请对一个节点执行 `CLUSTER MEET`，逐个告诉它其他节点的新地址。",
	}},
	explains: with(explainedByBus, kinds.SilentBus, kinds.BusCut, kinds.OldAddress),
}, {
	kind: kinds.LoopbackBind, tense: Now, unless: found(kinds.OldAddress),
	test: inState(unboundMasters),
	words: say.Text{
		En: "%s can't reach the master at %s, because that server has `bind %s`.",
		Zh: "%s 连不上主节点 %s，因为该服务器配置了 `bind %s`。",
	},
	advice: advice{risk: runbook.ResetsNode, lesson: "single/bind",
		text: say.Text{
			En: "Add that IP address to the master's `bind`, or name the master by an address that it binds. " +
				"Then restart what you changed.",
			Zh: "请把这个 IP 加到主节点的 `bind` 里，或改用主节点已绑定的地址，然后重启改过的节点。",
		}},
	explains: explainedBySetup,
}, {
	kind: kinds.NeverReached, tense: Now, effect: StopsWrites, unless: found(kinds.OldAddress),
	test: inState(absentMasters),
	words: say.Text{
		En: "%s never got a valid reply from the master at %s. Nothing listens there.",
		Zh: "%s 从未收到过主节点 %s 的有效回复。那里没有进程在监听。",
	},
	advice: advice{risk: runbook.StartsMaster, lesson: "replication/start-all",
		text: say.Text{
			En: "Start the master, or correct the port in `replicaof` and `sentinel monitor` and restart.",
			Zh: "请启动主节点，或改正 `replicaof` 和 `sentinel monitor` 里的端口后重启。",
		}},
	explains: explainedBySetup,
}, {
	kind: kinds.SentinelAuth, tense: Now,
	test:  inEach(refusedSentinel),
	words: say.Text{En: "%s keeps refusing a sentinel's login.", Zh: "%s 在不断拒绝哨兵登录。"},
	advice: advice{lesson: "replication/passwords",
		text: say.Text{
			En: "Put `sentinel auth-pass NAME PASSWORD` below `sentinel monitor` in every sentinel's file, " +
				"and restart the sentinels.",
			Zh: "请在每个哨兵的配置里，于 `sentinel monitor` 之后写上 `sentinel auth-pass 名称 密码`，然后重启哨兵。",
		}},
	explains: with(explainedBySetup, kinds.ClientNoAuth, kinds.ClientWrongPass, kinds.WrongPassword),
}, {
	kind: kinds.TwoAddresses, tense: Latent,
	test: inState(serversListedTwice),
	words: say.Text{
		En: "%s takes %s and %s for two servers, but they are one. In a failover, " +
			"it can make that server a replica of itself.",
		Zh: "%s 把 %s 和 %s 当成两台服务器，其实它们是同一台。故障转移时，它可能让这台服务器复制自己。",
	},
	advice: advice{lesson: "sentinel/wrong-address",
		text: say.Text{
			En: "Name the master by the same address in every `replicaof` and `sentinel monitor`. " +
				"Then let each sentinel start with a fresh file.",
			Zh: "请在所有 `replicaof` 和 `sentinel monitor` 里用同一个地址指定主节点，然后让每个哨兵用全新的配置文件启动。",
		}},
	explains: []kinds.Kind{kinds.WrongMaster, kinds.NoMaster, kinds.LinkDown, kinds.ReconfigLoop, kinds.SentinelsDisagree},
}, {
	kind: kinds.NoClusterMode, tense: Now,
	test: inEach(func(st *state.State, n *state.Node) (match, bool) {
		m := saying(n).quoting(cmp.Or(n.Now().Reply, new(state.Source)).InfoQuotes["cluster_enabled"])
		return m, st.IsPractice && st.IsCluster && n.Reports("cluster_enabled", "0")
	}),
	words: say.Text{
		En: "%s can't join the cluster of its neighbours, because it isn't in cluster mode.",
		Zh: "%s 不在集群模式，无法加入相邻节点的集群。",
	},
	advice: advice{risk: runbook.ResetsNode, lesson: "cluster/settings",
		text: say.Text{
			En: "If it is meant for the cluster, put `cluster-enabled yes` in its file and restart it.",
			Zh: "如果它要加入集群，请在它的配置里写上 `cluster-enabled yes` 并重启。",
		}},
	explains: []kinds.Kind{kinds.UnassignedSlots, kinds.Handshake, kinds.FewMasters},
}, {
	kind: kinds.SentinelOnCluster, tense: Now,
	test: inWatch(func(_ *state.State, w *state.Watch) (match, bool) {
		if !w.IsFrom(state.ReplySource) || w.Master == nil || !w.Master.Reports("cluster_enabled", "1") {
			return match{}, false
		}
		m := saying(w.Sentinel, w.Master).about(w.Sentinel, w.Master)
		return m.quoting(w.AddrQuote, w.Master.Now().Reply.InfoQuotes["cluster_enabled"]), true
	}),
	words: say.Text{
		En: "The sentinel %s monitors %s, which is a cluster node. Sentinels can't fail over a cluster.",
		Zh: "哨兵 %s 监控的 %s 是集群节点。哨兵无法为集群做故障转移。",
	},
	advice: advice{lesson: "cluster/settings", text: say.Text{
		En: "Stop that sentinel if it is left from an earlier setup, or correct its `sentinel monitor` line.",
		Zh: "如果这个哨兵是之前留下的，请停止它；否则请改正它的 `sentinel monitor` 行。",
	}},
	explains: explainedBySetup,
}, {
	kind: kinds.RefusedCommand, tense: Latent,
	test:   inEach(refusedCommand),
	words:  say.Text{En: "%s has just refused %s.", Zh: "%s 刚刚拒绝了 %s。"},
	advice: advice{text: say.Text{En: "Read its reply in your terminal.", Zh: "请查看终端里的回复。"}},
}, {
	kind: kinds.ClientMoved, tense: Latent,
	test: inEach(unfollowedRedirect),
	words: say.Text{
		En: "%s has answered MOVED, and no client has followed that to the key's master.",
		Zh: "%s 回复过 MOVED，但没有客户端随之转到该键所在的主节点。",
	},
	advice: advice{lesson: "cluster/redirects",
		text: say.Text{En: "Connect with `redis-cli -c`, which follows redirects.", Zh: "请用 `redis-cli -c` 连接，它会跟随重定向。"}},
}, {
	kind: kinds.UnassignedSlots, tense: Now, effect: StopsWrites,
	test: inState(loneMembers),
	words: say.Text{
		En: "These nodes are in cluster mode but in no cluster, so they answer CLUSTERDOWN: %s.",
		Zh: "这些节点处于集群模式，但不在任何集群里，因此会返回 CLUSTERDOWN：%s。",
	},
	advice: advice{lesson: "cluster/create",
		text: say.Text{
			En: "Find out whether the cluster was never created. A former member was removed or has lost its nodes.conf, " +
				"and its replica may have the keys.",
			Zh: "请查明集群是否从未创建。如果它曾是成员，则是被移除了，或丢失了 nodes.conf，它的从节点上可能还有那些键。",
		}},
	explains: explainedBySlots,
}}

// protectedServers finds servers that refuse connections although they have room for them. Nodes try again every
// second. A node that has never joined a cluster may have refused only redis-cli, once.
func protectedServers(st *state.State) []match {
	var m match
	for _, s := range st.Replies() {
		grown, _ := s.Growth(state.Counter("rejected_connections"))
		hasRefused := grown > 0 || s.Get("rejected_connections") > 0 && isLoneMember(s.Node)
		if hasRefused && s.Value("protected-mode") == "yes" &&
			s.Get("connected_clients")+s.Get("cluster_connections") < s.Get("maxclients")/2 &&
			(st.IsPractice || hasOutsideCaller(s, st)) {
			m = m.about(append(m.nodes, s.Node)...).quoting(s.Quotes("rejected_connections protected-mode")...)
		}
	}
	m.args = []any{sentence.List(m.nodes)}
	return matchIfAny(m, m.quotes)
}

// hasOutsideCaller reports whether a node misses its link to the server, or the server has yet to join a cluster.
// Otherwise its refusals may be the work of a port scan.
func hasOutsideCaller(s state.Reply, st *state.State) bool {
	return isLoneMember(s.Node) ||
		slices.ContainsFunc(brokenLinks(st), func(l brokenLink) bool { return st.ByKey[l.addr] == s.Node })
}

// brokenLink is a replica or a sentinel whose reply shows that it has no connection to its master.
type brokenLink struct {
	from  *state.Node
	addr  string
	quote state.Quote
	isNew bool // it has never worked since the node started
}

func brokenLinks(st *state.State) (all []brokenLink) {
	for _, s := range st.Sources {
		if s.Info["master_link_status"] == state.LinkDown && s.Info["master_sync_in_progress"] != "1" {
			addr, isNew := address.Join(s.Info["master_host"], s.Info["master_port"]),
				s.Info["master_link_down_since_seconds"] == "-1"
			all = append(all, brokenLink{s.Node, addr, s.InfoQuotes["master_host"], isNew})
		}
		for _, in := range s.Instances {
			if in.HasFlag("master") && (in.HasFlag("disconnected") || in.HasFlag("s_down")) {
				all = append(all, brokenLink{s.Node, in.Addr(), in.Quote, in.Fields["runid"] == ""})
			}
		}
	}
	return all
}

// byMaster returns a match for each address that has broken links and a reason. Its args are the nodes, the address,
// and the detail if there is one.
func byMaster(st *state.State, reason func(addr string) (q state.Quote, detail string)) (all []match) {
	links := brokenLinks(st)
	for len(links) > 0 {
		addr := links[0].addr
		var m match
		for _, l := range links {
			if l.addr == addr {
				m = m.about(append(m.nodes, l.from)...).quoting(l.quote)
			}
		}
		links = slices.DeleteFunc(links, func(l brokenLink) bool { return l.addr == addr })
		if q, detail := reason(addr); q.Line > 0 {
			if m.args = []any{sentence.List(m.nodes), addr}; detail != "" {
				m.args = append(m.args, detail)
			}
			all = append(all, m.quoting(q))
		}
	}
	return all
}

// unansweredFor returns collect's reason for an address, if it has a certain cause, or else the zero value.
func unansweredFor(st *state.State, addr string, cause state.Cause) state.Quote {
	return lists.First(st.Unanswered, func(u state.Unanswered) bool { return u.Addr == addr && u.Cause == cause }).Quote
}

func foreignMasters(st *state.State) []match {
	return byMaster(st, func(addr string) (state.Quote, string) {
		return unansweredFor(st, addr, state.NotDialed), ""
	})
}

// movedMasters finds links to an address that a running server has given up. Only a watcher knows those addresses.
func movedMasters(st *state.State) (all []match) {
	for _, o := range st.Observations {
		n := st.ByKey[o.Addr]
		for _, m := range byMaster(st, func(addr string) (state.Quote, string) {
			if !slices.Contains(o.FormerAddrs, addr) || !state.HasAsked(n) {
				return state.Quote{}, ""
			}
			return cmp.Or(n.Reply().Quotes("bind run_id")...), n.String()
		}) {
			all = append(all, m.about(append([]*state.Node{n}, m.nodes...)...))
		}
	}
	return all
}

// movedMembers finds a cluster node that has moved, and lists all others at addresses that they have given up.
func movedMembers(st *state.State) []match {
	for _, s := range repliedSnapshots(st) {
		isMoved := func(m view.Member) bool {
			return !m.Me && slices.Contains(st.Observed(st.ByKey[m.ID]).FormerAddrs, m.Addr)
		}
		lines := linesOf(s, isMoved)
		if len(lines) == len(s.Cluster.Members)-1 && len(st.Observed(s.Node).FormerAddrs) > 0 {
			m := saying(s.Node).about(s.Node)
			m.isOfCluster = true
			return matchIfAny(m, lines)
		}
	}
	return nil
}

// absentMasters finds an address that nothing shows to have had a server, among the nodes of one machine.
func absentMasters(st *state.State) []match {
	return byMaster(st, func(addr string) (state.Quote, string) {
		hasWorked := func(l brokenLink) bool {
			return l.addr == addr && (!l.isNew || !slices.ContainsFunc(l.from.Addrs, address.IsLoopback))
		}
		n := st.ByKey[addr]
		if n != nil && st.Observed(n).Role != "" { // a watcher has seen it run
			return state.Quote{}, ""
		}
		refusal := unansweredFor(st, addr, state.NoListener)
		if refusal.Line == 0 || st.IsCluster || len(cmp.Or(st.ByKey[addr], new(state.Node)).Sources) > 0 ||
			slices.ContainsFunc(brokenLinks(st), hasWorked) {
			return state.Quote{}, ""
		}
		return refusal, ""
	})
}

// unboundMasters trusts only a server that collect has reached at a loopback address. Another one may be behind NAT.
func unboundMasters(st *state.State) []match {
	return byMaster(st, func(addr string) (state.Quote, string) {
		n := st.ByKey[addr]
		if s := n.Now().Reply; s == nil || !s.IsCollected || !address.IsLoopback(s.Addr) && !address.IsLoopback(addr) {
			return state.Quote{}, ""
		}
		d, _ := n.Setting("bind")
		host, _ := address.Split(addr)
		bound := strings.Join(d.Args, " ")
		if bound == "" || binds(bound, host) {
			return state.Quote{}, ""
		}
		return d.Quote, bound
	})
}

// refusedSentinel finds a server that turns away the hello messages of a sentinel, which sends them every two seconds.
func refusedSentinel(_ *state.State, n *state.Node) (match, bool) {
	s := n.Reply()
	if s.Source == nil {
		return match{}, false
	}
	refused, _ := s.Growth(func(s *state.Source) int64 { return s.Calls("rejected_calls", "publish subscribe") })
	isMissed := slices.ContainsFunc(n.Sentinels, func(w *state.Watch) bool {
		return w.Master == n && w.IsCollected() && (w.DownQuote.Line > 0 || w.ReplicaCount == 0 && w.Voters <= 1)
	})
	grown, _ := s.Growth(func(s *state.Source) int64 { return s.ErrorCount("NOAUTH") })
	return saying(n).about(n).quoting(s.ErrorQuote("WRONGPASS", "NOAUTH")), refused > 0 && grown > 0 && isMissed
}

// serversListedTwice finds one run ID at two addresses in a sentinel's replies.
func serversListedTwice(st *state.State) []match {
	for _, s := range st.Sources {
		for i, in := range s.Instances {
			for _, o := range s.Instances[:i] {
				isLive := !in.HasFlag("s_down") && !o.HasFlag("s_down") && !in.HasFlag("sentinel")
				if id := in.Fields["runid"]; address.IsID(id) && id == o.Fields["runid"] && in.Master == o.Master &&
					in.Addr() != o.Addr() && isLive {
					return []match{saying(s.Node, o.Addr(), in.Addr()).quoting(o.Quote, in.Quote)}
				}
			}
		}
	}
	return nil
}

// refusals are the commands of tutorials that often fail, with the usual reason. Counters show only that one has
// failed.
var refusals = []struct {
	command string // as in INFO commandstats
	advice  advice
}{
	{"debug", advice{lesson: "sentinel/failover", text: say.Text{
		En: "DEBUG is off by default since Redis 7.0. Use `kill -9` for a crash and `kill -STOP` for a freeze, " +
			"or start with `enable-debug-command local`.",
		Zh: "从 Redis 7.0 起，DEBUG 默认关闭。模拟崩溃用 `kill -9`，模拟卡住用 `kill -STOP`，或加上 `enable-debug-command local` 启动。",
	}}},
	{"slaveof", replicaOfAdvice}, {"replicaof", replicaOfAdvice},
	{"cluster|meet", advice{lesson: "cluster/by-hand", text: say.Text{
		En: "It takes an IP address and a port as two words, and a node in cluster mode.",
		Zh: "IP 地址和端口要分开写，并且节点必须处于集群模式。",
	}}},
	{"cluster|addslots", advice{lesson: "cluster/by-hand", text: say.Text{
		En: "It takes single numbers up to 16383, and assigns none if one is taken. For ranges, use `CLUSTER ADDSLOTSRANGE`.",
		Zh: "它只接受 16383 以内的单个编号，有一个已被占用就全部不生效。区间请用 `CLUSTER ADDSLOTSRANGE`。",
	}}},
	{"cluster|replicate", advice{lesson: "cluster/replicas", text: say.Text{
		En: "Send it to the future replica, which must be empty and have no slots. " +
			"Give it the master's ID from your own `CLUSTER NODES`.",
		Zh: "请把它发给将要成为从节点的节点，该节点必须没有键和槽。主节点 ID 要用你自己的 `CLUSTER NODES` 里的。",
	}}},
	{"cluster|failover", advice{lesson: "clusterwork/manual-failover", text: say.Text{
		En: "Send it to the replica that is to take over. " +
			"If its master is down, check that the replica has the data, and add FORCE.",
		Zh: "请把它发给要接替的从节点。如果主节点已下线，先确认该从节点有数据，再加上 FORCE。",
	}}},
	{"cluster|forget", advice{lesson: "clusterwork/shrink", text: say.Text{
		En: "It takes an ID from your own `CLUSTER NODES`. A node can forget neither itself nor its master.",
		Zh: "请使用你自己的 `CLUSTER NODES` 里的 ID。节点不能遗忘自己，也不能遗忘自己的主节点。",
	}}},
	{"cluster|reset", advice{lesson: "clusterwork/shrink", text: say.Text{
		En: "A master must have no keys for that.",
		Zh: "主节点必须没有键才能重置。",
	}}},
}

var replicaOfAdvice = advice{lesson: "replication/start-all", text: say.Text{
	En: "It takes a host and a port as two words. A node in cluster mode needs `CLUSTER REPLICATE` instead.",
	Zh: "主机和端口要分开写。集群模式的节点要改用 `CLUSTER REPLICATE`。",
}}

func refusedCommand(st *state.State, n *state.Node) (match, bool) {
	s := n.Reply()
	for i := 0; st.IsPractice && s.Source != nil && i < len(refusals); i++ {
		r := &refusals[i]
		grown, _ := s.Growth(func(s *state.Source) int64 {
			return s.Calls("rejected_calls", r.command) + s.Calls("failed_calls", r.command)
		})
		if grown > 0 && errorGrowth(s, "ERR") > 0 {
			m := saying(n, strings.ToUpper(strings.Replace(r.command, "|", " ", 1))).quoting(s.InfoQuotes["cmdstat_"+r.command])
			m.advice = &r.advice
			return m, true
		}
	}
	return match{}, false
}

// unfollowedRedirect finds a node that has answered MOVED while no other node has ever got a command for a key.
func unfollowedRedirect(st *state.State, n *state.Node) (match, bool) {
	s := n.Reply()
	if !st.IsPractice || s.Source == nil || s.ErrorCount("MOVED") == 0 {
		return match{}, false
	}
	if len(unreachableRedirects(st)) > 0 { // the client may have tried
		return match{}, false
	}
	mayHaveServed := func(o *state.Node) bool {
		s := o.Reply()
		return o != n && (s.Source == nil || o.Keys() > 0 || s.Writes()+s.Get("keyspace_hits")+s.Get("keyspace_misses") > 0)
	}
	return saying(n).about(n).quoting(s.ErrorQuote("MOVED")), !slices.ContainsFunc(st.Masters(), mayHaveServed)
}

// isLoneMember reports whether a node has told collect that it is in cluster mode, knows no other node, and lacks
// slots.
func isLoneMember(n *state.Node) bool {
	s := n.Now().Reply
	return s != nil && s.IsCollected && s.Info["cluster_known_nodes"] == "1" &&
		s.Info["cluster_slots_assigned"] != "16384" && n.Role == view.Master
}

// loneMembers finds nodes in cluster mode, if none of them has met another. It names the first thing that keeps them
// from meeting.
func loneMembers(st *state.State) []match {
	var m match
	var names []string // nodes with a copied ID would go by each other's addresses
	byID := map[string]string{}
	hinder := func(obstacle say.Text, cure advice) {
		if m.advice == nil {
			m.detail, m.advice = obstacle, &cure
		}
	}
	for _, s := range st.Replies() {
		name := cmp.Or(s.Addr, s.Node.String())
		switch {
		case s.Info["cluster_enabled"] == "0":
			continue
		case !isLoneMember(s.Node):
			return nil
		case byID[s.ID] != "" && s.ID != "":
			hinder(say.Textf("Some have the same ID, from a copied nodes.conf: %s and %s.",
				"有些节点的 ID 相同，来自复制的 nodes.conf：%s 和 %s。",
				byID[s.ID], name), freshFilesAdvice)
		case s.Node.Keys() > 0:
			hinder(say.Textf("%s has keys, and `--cluster create` takes only empty nodes.",
				"%s 上有键，而 `--cluster create` 只接受空节点。", name), freshFilesAdvice)
		}
		byID[s.ID], names = name, append(names, name)
		m = m.about(append(m.nodes, s.Node)...).quoting(s.InfoQuotes["cluster_known_nodes"])
	}
	if st.IsPractice {
		hinder(say.Text{}, createAdvice)
	}
	m.args = []any{sentence.List(names)}
	return matchIfAny(m, m.quotes)
}

var (
	createAdvice = advice{lesson: "cluster/create",
		text: say.Text{
			En: "Run `redis-cli --cluster create` with these addresses, not a tutorial's, and answer `yes` in full. " +
				"To join a cluster, use `--cluster add-node` or `CLUSTER MEET`.",
			Zh: "请用这些地址（而不是教程里的）运行 `redis-cli --cluster create`，并完整输入 `yes`。加入已有集群用 `--cluster add-node` 或 `CLUSTER MEET`。",
		}}
	freshFilesAdvice = advice{risk: runbook.ResetsNode, lesson: "cluster/nodes-file",
		text: say.Text{
			En: "For a new cluster, stop those nodes, move their nodes.conf and data files away, and start them again. " +
				"A former member needs its files.",
			Zh: "要创建新集群，请停止这些节点，移走它们的 nodes.conf 和数据文件，再重新启动。如果它曾是成员，则必须保留这些文件。",
		}}
)
