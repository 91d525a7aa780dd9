package evidence

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"redislab/lab/view"
)

// explainedBySetup are the symptoms of nodes that have never reached each other.
const explainedBySetup = "link-down link-was-down empty-replica sentinel-cut-off max-clients never-reached unknown no-replica " +
	"no-quorum not-agreed no-majority dead-sentinels few-sentinels master-down node-down loopback-address handshake"

// RefusedCommand is the kind of a finding that holds only between two samples, although its reader may look later.
const RefusedCommand = "refused-command"

// setupRules are about the mistakes of a first setup. They need only the replies of running nodes, since many of those have no log file.
var setupRules = []rule{{
	kind: "protected-mode", tense: Now,
	test: inState(protectedServers),
	words: Text{"Protected mode refuses connections to %s that don't come from 127.0.0.1. Since Redis 7.0, `bind` doesn't turn it off.",
		"保护模式拒绝了不是从 127.0.0.1 连到 %s 的连接。从 Redis 7.0 起，`bind` 不再关闭保护模式。"},
	advice: advice{lesson: "cluster/protected",
		text: Text{"On a private network, put `protected-mode no` in every node's file and restart the nodes. Elsewhere, set `requirepass` and `masterauth`.",
			"在私有网络里，请在每个节点的配置中写上 `protected-mode no` 并重启。其他环境请设置 `requirepass` 和 `masterauth`。"}},
	explains: explainedBySetup + " unassigned-slots",
}, {
	kind: "foreign-address", tense: Now,
	test:  inState(foreignMasters),
	words: Text{"%s can't reach the master at %s, which is not an address of this machine.", "%s 连不上主节点 %s，这不是本机的地址。"},
	advice: advice{lesson: "sentinel/wrong-address",
		text: Text{"If you copied it from a tutorial, write 127.0.0.1 or your own IP address in `replicaof` and `sentinel monitor`, and restart.",
			"如果这是从教程里抄来的地址，请在 `replicaof` 和 `sentinel monitor` 里改用 127.0.0.1 或你自己的 IP，然后重启。"}},
	explains: explainedBySetup,
}, {
	kind: "loopback-bind", tense: Now,
	test: inState(unboundMasters),
	words: Text{"%s can't reach the master at %s, because that server has `bind %s`.",
		"%s 连不上主节点 %s，因为该服务器配置了 `bind %s`。"},
	advice: advice{lesson: "single/bind",
		text: Text{"Add that IP address to the master's `bind`, or name the master by an address that it binds. Then restart what you changed.",
			"请把这个 IP 加到主节点的 `bind` 里，或改用主节点已绑定的地址，然后重启改过的节点。"}},
	explains: explainedBySetup,
}, {
	kind: "never-reached", tense: Now, effect: stopsWrites,
	test:  inState(absentMasters),
	words: Text{"%s has never reached the master at %s, where nothing listens.", "%s 从未连上过主节点 %s，那里没有进程在监听。"},
	advice: advice{lesson: "replication/start-all",
		text: Text{"Start the master, or correct the port in `replicaof` and `sentinel monitor` and restart.",
			"请启动主节点，或改正 `replicaof` 和 `sentinel monitor` 里的端口后重启。"}},
	explains: explainedBySetup,
}, {
	kind: "sentinel-auth", tense: Now,
	test:  inEach(refusedSentinel),
	words: Text{"%s keeps refusing a sentinel's login.", "%s 在不断拒绝哨兵登录。"},
	advice: advice{lesson: "replication/passwords",
		text: Text{"Put `sentinel auth-pass NAME PASSWORD` below `sentinel monitor` in every sentinel's file, and restart the sentinels.",
			"请在每个哨兵的配置里，于 `sentinel monitor` 之后写上 `sentinel auth-pass 名称 密码`，然后重启哨兵。"}},
	explains: explainedBySetup + " client-noauth client-wrongpass wrong-password",
}, {
	kind: "two-addresses", tense: Latent,
	test: inState(serversListedTwice),
	words: Text{"%s takes %s and %s for two servers, but they are one. In a failover, it can make that server a replica of itself.",
		"%s 把 %s 和 %s 当成两台服务器，其实它们是同一台。故障转移时，它可能让这台服务器复制自己。"},
	advice: advice{lesson: "sentinel/wrong-address",
		text: Text{"Name the master by the same address in every `replicaof` and `sentinel monitor`. Then let each sentinel start with a fresh file.",
			"请在所有 `replicaof` 和 `sentinel monitor` 里用同一个地址指定主节点，然后让每个哨兵用全新的配置文件启动。"}},
	explains: "wrong-master no-master link-down reconfig-loop sentinels-disagree",
}, {
	kind: "no-cluster-mode", tense: Now,
	test: inEach(func(st *state, n *Node) (match, bool) {
		m := saying(n).quoting(cmp.Or(n.now().reply, new(source)).infoQuotes["cluster_enabled"])
		return m, st.isPractice && st.isCluster && n.reports("cluster_enabled", "0")
	}),
	words: Text{"%s can't join the cluster of its neighbours, because it isn't in cluster mode.", "%s 不在集群模式，无法加入相邻节点的集群。"},
	advice: advice{lesson: "cluster/settings",
		text: Text{"If it is meant for the cluster, put `cluster-enabled yes` in its file and restart it.",
			"如果它要加入集群，请在它的配置里写上 `cluster-enabled yes` 并重启。"}},
	explains: "unassigned-slots handshake few-masters",
}, {
	kind: "sentinel-on-cluster", tense: Now,
	test: inWatch(func(_ *state, w *watch) (match, bool) {
		if !w.isFrom(replySource) || w.master == nil || !w.master.reports("cluster_enabled", "1") {
			return match{}, false
		}
		m := saying(w.sentinel, w.master).about(w.sentinel, w.master)
		return m.quoting(w.addrQuote, w.master.now().reply.infoQuotes["cluster_enabled"]), true
	}),
	words: Text{"The sentinel %s monitors %s, which is a cluster node. Sentinels can't fail over a cluster.",
		"哨兵 %s 监控的 %s 是集群节点。哨兵无法为集群做故障转移。"},
	advice: advice{lesson: "cluster/settings", text: Text{
		"Stop that sentinel if it is left from an earlier setup, or correct its `sentinel monitor` line.",
		"如果这个哨兵是之前留下的，请停止它；否则请改正它的 `sentinel monitor` 行。"}},
	explains: explainedBySetup,
}, {
	kind: RefusedCommand, tense: Latent,
	test:   inEach(refusedCommand),
	words:  Text{"%s has just refused %s.", "%s 刚刚拒绝了 %s。"},
	advice: advice{text: Text{"Read its reply in your terminal.", "请查看终端里的回复。"}},
}, {
	kind: "unassigned-slots", tense: Now, effect: stopsWrites,
	test: inState(loneMembers),
	words: Text{"These nodes are in cluster mode but in no cluster, so they answer CLUSTERDOWN: %s.",
		"这些节点处于集群模式，但不在任何集群里，因此会返回 CLUSTERDOWN：%s。"},
	advice: advice{lesson: "cluster/create",
		text: Text{"Find out whether the cluster was never created. A former member was removed or has lost its nodes.conf, and its replica may have the keys.",
			"请查明集群是否从未创建。如果它曾是成员，则是被移除了，或丢失了 nodes.conf，它的从节点上可能还有那些键。"}},
	explains: explainedBySlots,
}}

// protectedServers finds servers that refuse connections although they have room for them. Nodes try again every second.
// A node that has never joined a cluster may have refused only redis-cli, once.
func protectedServers(st *state) []match {
	var m match
	for _, s := range st.replies() {
		grown, _ := s.growth(counter("rejected_connections"))
		hasRefused := grown > 0 || s.get("rejected_connections") > 0 && s.node.isLoneMember()
		if hasRefused && s.value("protected-mode") == "yes" && s.get("connected_clients")+s.get("cluster_connections") < s.get("maxclients")/2 &&
			(st.isPractice || s.hasOutsideCaller(st)) {
			m = m.about(append(m.nodes, s.node)...).quoting(s.quotes("rejected_connections protected-mode")...)
		}
	}
	m.args = []any{listOf(m.nodes)}
	return matchIfAny(m, m.quotes)
}

// hasOutsideCaller reports whether a node misses its link to the server, or the server has yet to join a cluster. Otherwise its
// refusals may be the work of a port scan.
func (s serverReply) hasOutsideCaller(st *state) bool {
	return s.node.isLoneMember() || slices.ContainsFunc(st.brokenLinks(), func(l brokenLink) bool { return st.byKey[l.addr] == s.node })
}

// brokenLink is a replica or a sentinel whose reply shows that it has no connection to its master.
type brokenLink struct {
	from  *Node
	addr  string
	quote Quote
	isNew bool // it has never worked since the node started
}

func (st *state) brokenLinks() (all []brokenLink) {
	for _, s := range st.sources {
		if s.info["master_link_status"] == linkDown && s.info["master_sync_in_progress"] != "1" {
			addr, isNew := joinAddr(s.info["master_host"], s.info["master_port"]), s.info["master_link_down_since_seconds"] == "-1"
			all = append(all, brokenLink{s.node, addr, s.infoQuotes["master_host"], isNew})
		}
		for _, in := range s.instances {
			if in.hasFlag("master") && (in.hasFlag("disconnected") || in.hasFlag("s_down")) {
				all = append(all, brokenLink{s.node, in.addr(), in.quote, in.fields["runid"] == ""})
			}
		}
	}
	return all
}

// byMaster returns a match for each address that has broken links and a reason. Its args are the nodes, the address, and the detail if there is one.
func (st *state) byMaster(reason func(addr string) (q Quote, detail string)) (all []match) {
	links := st.brokenLinks()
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
			if m.args = []any{listOf(m.nodes), addr}; detail != "" {
				m.args = append(m.args, detail)
			}
			all = append(all, m.quoting(q))
		}
	}
	return all
}

func foreignMasters(st *state) []match {
	return st.byMaster(func(addr string) (Quote, string) {
		if i := slices.IndexFunc(st.unanswered, func(q Quote) bool { return q.Text == addr+": "+ElsewhereReason }); i >= 0 {
			return st.unanswered[i], ""
		}
		return Quote{}, ""
	})
}

// absentMasters finds an address that nothing shows to have had a server, among the nodes of one machine.
func absentMasters(st *state) []match {
	return st.byMaster(func(addr string) (Quote, string) {
		hasWorked := func(l brokenLink) bool {
			return l.addr == addr && (!l.isNew || !slices.ContainsFunc(l.from.Addrs, isLoopback))
		}
		i := slices.IndexFunc(st.unanswered, func(q Quote) bool {
			return strings.HasPrefix(q.Text, addr+": ") && strings.HasSuffix(q.Text, "connection refused")
		})
		if i < 0 || st.isCluster || len(cmp.Or(st.byKey[addr], new(Node)).sources) > 0 || slices.ContainsFunc(st.brokenLinks(), hasWorked) {
			return Quote{}, ""
		}
		return st.unanswered[i], ""
	})
}

// unboundMasters trusts only a server that collect has reached at a loopback address. Another one may be behind NAT.
func unboundMasters(st *state) []match {
	return st.byMaster(func(addr string) (Quote, string) {
		n := st.byKey[addr]
		if s := n.now().reply; s == nil || !s.isCollected || !isLoopback(s.addr) && !isLoopback(addr) {
			return Quote{}, ""
		}
		d, _ := n.setting("bind")
		host, _ := splitAddr(addr)
		bound := strings.Join(d.Args, " ")
		_, err := netip.ParseAddr(host)
		covers := func(word string) bool {
			ip, err := netip.ParseAddr(strings.TrimPrefix(word, "-"))
			return err != nil || ip.IsUnspecified() || ip.String() == host // "*" and names may cover it
		}
		if err != nil || bound == "" || slices.ContainsFunc(strings.Fields(bound), covers) {
			return Quote{}, ""
		}
		return d.Quote, bound
	})
}

// refusedSentinel finds a server that turns away the hello messages of a sentinel, which sends them every two seconds.
func refusedSentinel(_ *state, n *Node) (match, bool) {
	s := n.reply()
	if s.source == nil {
		return match{}, false
	}
	refused, _ := s.growth(func(s *source) int64 { return s.calls("rejected_calls", "publish subscribe") })
	isMissed := slices.ContainsFunc(n.sentinels, func(w *watch) bool {
		return w.master == n && w.isCollected() && (w.downQuote.Line > 0 || w.replicaCount == 0 && w.voters <= 1)
	})
	grown, _ := s.growth(func(s *source) int64 { return s.errorCount("NOAUTH") })
	return saying(n).about(n).quoting(s.errorQuote("WRONGPASS", "NOAUTH")), refused > 0 && grown > 0 && isMissed
}

// serversListedTwice finds one run ID at two addresses in a sentinel's replies.
func serversListedTwice(st *state) []match {
	for _, s := range st.sources {
		for i, in := range s.instances {
			for _, o := range s.instances[:i] {
				isLive := !in.hasFlag("s_down") && !o.hasFlag("s_down") && !in.hasFlag("sentinel")
				if id := in.fields["runid"]; isID(id) && id == o.fields["runid"] && in.master == o.master && in.addr() != o.addr() && isLive {
					return []match{saying(s.node, o.addr(), in.addr()).quoting(o.quote, in.quote)}
				}
			}
		}
	}
	return nil
}

// refusals are the commands of tutorials that often fail, with the usual reason. Counters show only that one has failed.
var refusals = []struct {
	command string // as in INFO commandstats
	advice  advice
}{
	{"debug", advice{lesson: "sentinel/failover", text: Text{
		"DEBUG is off by default since Redis 7.0. Use `kill -9` for a crash and `kill -STOP` for a freeze, or start with `enable-debug-command local`.",
		"从 Redis 7.0 起，DEBUG 默认关闭。模拟崩溃用 `kill -9`，模拟卡住用 `kill -STOP`，或加上 `enable-debug-command local` 启动。"}}},
	{"slaveof", replicaOfAdvice}, {"replicaof", replicaOfAdvice},
	{"cluster|meet", advice{lesson: "cluster/by-hand", text: Text{
		"It takes an IP address and a port as two words, and a node in cluster mode.", "IP 地址和端口要分开写，并且节点必须处于集群模式。"}}},
	{"cluster|addslots", advice{lesson: "cluster/by-hand", text: Text{
		"It takes single numbers up to 16383, and assigns none if one is taken. For ranges, use `CLUSTER ADDSLOTSRANGE`.",
		"它只接受 16383 以内的单个编号，有一个已被占用就全部不生效。区间请用 `CLUSTER ADDSLOTSRANGE`。"}}},
	{"cluster|replicate", advice{lesson: "cluster/replicas", text: Text{
		"Send it to the future replica, which must be empty and have no slots. Give it the master's ID from your own `CLUSTER NODES`.",
		"请把它发给将要成为从节点的节点，该节点必须没有键和槽。主节点 ID 要用你自己的 `CLUSTER NODES` 里的。"}}},
	{"cluster|failover", advice{lesson: "clusterwork/manual-failover", text: Text{
		"Send it to the replica that is to take over. If its master is down, add FORCE.", "请把它发给要接替的从节点。如果主节点已下线，要加上 FORCE。"}}},
	{"cluster|forget", advice{lesson: "clusterwork/shrink", text: Text{
		"It takes an ID from your own `CLUSTER NODES`. A node can forget neither itself nor its master.",
		"请使用你自己的 `CLUSTER NODES` 里的 ID。节点不能遗忘自己，也不能遗忘自己的主节点。"}}},
	{"cluster|reset", advice{lesson: "clusterwork/shrink", text: Text{"A master must have no keys for that.", "主节点必须没有键才能重置。"}}},
}

var replicaOfAdvice = advice{lesson: "replication/start-all", text: Text{
	"It takes a host and a port as two words. A node in cluster mode needs `CLUSTER REPLICATE` instead.",
	"主机和端口要分开写。集群模式的节点要改用 `CLUSTER REPLICATE`。"}}

func refusedCommand(st *state, n *Node) (match, bool) {
	s := n.reply()
	for i := 0; st.isPractice && s.source != nil && i < len(refusals); i++ {
		r := &refusals[i]
		grown, _ := s.growth(func(s *source) int64 {
			return s.calls("rejected_calls", r.command) + s.calls("failed_calls", r.command)
		})
		if grown > 0 && s.errorGrowth("ERR") > 0 {
			m := saying(n, strings.ToUpper(strings.Replace(r.command, "|", " ", 1))).quoting(s.infoQuotes["cmdstat_"+r.command])
			m.advice = &r.advice
			return m, true
		}
	}
	return match{}, false
}

// isLoneMember reports whether a node has told collect that it is in cluster mode, knows no other node, and lacks slots.
func (n *Node) isLoneMember() bool {
	s := n.now().reply
	return s != nil && s.isCollected && s.info["cluster_known_nodes"] == "1" && s.info["cluster_slots_assigned"] != "16384" && n.Role == view.Master
}

// loneMembers finds nodes in cluster mode, if none of them has met another. It names the first thing that keeps them from meeting.
func loneMembers(st *state) []match {
	var m match
	var names []string // nodes with a copied ID would go by each other's addresses
	byID := map[string]string{}
	hinder := func(obstacle Text, cure advice) {
		if m.advice == nil {
			m.detail, m.advice = obstacle, &cure
		}
	}
	for _, s := range st.replies() {
		name := cmp.Or(s.addr, s.node.String())
		switch {
		case s.info["cluster_enabled"] == "0":
			continue
		case !s.node.isLoneMember():
			return nil
		case byID[s.id] != "" && s.id != "":
			hinder(textf("Some have the same ID, from a copied nodes.conf: %s and %s.", "有些节点的 ID 相同，来自复制的 nodes.conf：%s 和 %s。",
				byID[s.id], name), freshFilesAdvice)
		case s.node.keys() > 0:
			hinder(textf("%s has keys, and `--cluster create` takes only empty nodes.", "%s 上有键，而 `--cluster create` 只接受空节点。", name), freshFilesAdvice)
		}
		byID[s.id], names = name, append(names, name)
		m = m.about(append(m.nodes, s.node)...).quoting(s.infoQuotes["cluster_known_nodes"])
	}
	if st.isPractice {
		hinder(Text{}, createAdvice)
	}
	m.args = []any{listOf(names)}
	return matchIfAny(m, m.quotes)
}

var (
	createAdvice = advice{lesson: "cluster/create",
		text: Text{"Run `redis-cli --cluster create` with these addresses, not a tutorial's, and answer `yes` in full. " +
			"To join a cluster, use `--cluster add-node` or `CLUSTER MEET`.",
			"请用这些地址（而不是教程里的）运行 `redis-cli --cluster create`，并完整输入 `yes`。加入已有集群用 `--cluster add-node` 或 `CLUSTER MEET`。"}}
	freshFilesAdvice = advice{lesson: "cluster/nodes-file",
		text: Text{"For a new cluster, stop those nodes, move their nodes.conf and data files away, and start them again. A former member needs its files.",
			"要创建新集群，请停止这些节点，移走它们的 nodes.conf 和数据文件，再重新启动。如果它曾是成员，则必须保留这些文件。"}}
)
