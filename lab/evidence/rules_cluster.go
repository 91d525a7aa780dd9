package evidence

import (
	"cmp"
	"path/filepath"
	"slices"

	"redislab/lab/internal/runbook"
	"redislab/lab/view"
)

const (
	explainedByBus   = "no-majority no-replica election unknown cluster-down failed-node stranger"
	explainedBySlots = "cluster-down client-unserved client-clusterdown"
)

var fixSlots = []runbook.Procedure{runbook.FixSlots}

// clusterRules are about what CLUSTER NODES, nodes.conf and CLUSTER INFO show to be wrong.
var clusterRules = []rule{{
	kind: "copied-id", tense: Now, unless: found("unassigned-slots"),
	test:  inState(copiedNodeIDs),
	words: Text{"%s and %s have the same node ID, from a copied nodes.conf.", "%s 和 %s 的节点 ID 相同，来自复制的 nodes.conf。"},
	advice: advice{lesson: "cluster/nodes-file", text: Text{
		"Stop the copy, move its nodes.conf and data files away, and start it again.",
		"请停止复制出来的那个节点，移走它的 nodes.conf 和数据文件，再重新启动。"}},
	explains: "stranger slots-disagree",
}, {
	kind: "open-slot", tense: Now,
	test:   inState(openSlots),
	words:  Text{"These slots are half moved from %s to %s: %s.", "这些槽从 %s 到 %s 的迁移没有完成：%s。"},
	advice: openSlotAdvice, procedures: fixSlots, explains: "client-tryagain slots-disagree",
}, {
	kind: "bus-cut", tense: Now,
	test: inState(cutOffMembers),
	words: Text{"These nodes answer clients, but %s considers them down: %s. Unless they have just returned, the cluster bus is cut.",
		"这些节点能应答客户端，但 %s 认为它们已下线：%s。除非它们刚刚恢复，否则就是集群总线不通。"},
	advice: handshakeAdvice, explains: explainedByBus,
}, {
	kind: "stranger", tense: Now, unless: found("unassigned-slots"),
	test: inState(strangers),
	words: Text{"%s doesn't list %s as a member: one of them was reset, forgotten, or has lost its nodes.conf.",
		"%s 的成员列表里没有 %s：其中一个被重置、被遗忘，或丢失了 nodes.conf。"},
	advice: handshakeAdvice,
}, {
	kind: "slots-disagree", tense: Now,
	test: inState(disputedSlot),
	words: Text{"Nodes disagree about slot %d: %s says that %s owns it, and %s says that %s does.",
		"节点对槽 %d 的看法不一致：%s 认为它属于 %s，%s 认为它属于 %s。"},
	advice: slotsDisagreeAdvice,
}, {
	kind: "failed-node", tense: Now,
	test: inSnapshot(failedMembers),
	words: Text{"%s lists these replicas or former masters as failed, or has lost their address: %s.",
		"在 %s 看来，这些从节点或原主节点已下线，或地址已失效：%s。"},
	advice: advice{lesson: "cluster/gossip",
		text: Text{"Check whether those nodes still exist, and read the end of their logs.", "请确认这些节点是否还存在，并查看它们日志的末尾。"}},
	procedures: []runbook.Procedure{runbook.ForgetNodes}, explains: "unprotected-master min-replicas too-few-replicas",
}, {
	kind: "handshake", tense: Now,
	test: inSnapshot(func(_ *state, s *source) []match {
		return matchIfAny(saying(s.node), s.linesOf(func(m view.Member) bool { return slices.Contains(m.Flags, "handshake") }))
	}),
	words: Text{"%s is trying to meet nodes that haven't answered on their bus port.",
		"%s 正在尝试与一些节点握手，但它们的总线端口还没有应答。"},
	advice: handshakeAdvice,
}, {
	kind: "loopback-address", tense: Now,
	test: inSnapshot(loopbackMembers),
	words: Text{"%s lists some nodes at a loopback address, which other hosts can't reach.",
		"%s 记录的部分节点地址是回环地址，其他主机无法访问。"},
	advice: advice{lesson: "cluster/create",
		text: Text{"Check that all nodes and clients can reach the addresses in `CLUSTER NODES`. " +
			"They come from the command that created the cluster, or from cluster-announce-ip.",
			"请确认所有节点和客户端都能访问 `CLUSTER NODES` 里的地址。这些地址来自创建集群的命令，或 cluster-announce-ip。"}},
}, {
	kind: "unassigned-slots", tense: Now, unless: found("unassigned-slots"),
	test:   inState(unassignedSlots),
	words:  Text{"%s lists no master for these slots: %s.", "在 %s 看来，这些槽没有主节点：%s。"},
	advice: unassignedSlotsAdvice, procedures: fixSlots, explains: explainedBySlots,
}, {
	kind: "unassigned-slots", tense: Now, unless: found("unassigned-slots"),
	test: inState(func(st *state) []match {
		for _, s := range st.replies() {
			if count := view.Number(s.info, "cluster_slots_assigned", view.SlotCount); count < view.SlotCount && s.info["cluster_state"] == "fail" {
				m := saying(s.node, count).about(s.node).quoting(s.quotes("cluster_slots_assigned cluster_known_nodes")...)
				m.effect = stopsWrites
				return []match{m}
			}
		}
		return nil
	}),
	words:  Text{"%s knows a master for %d of the 16384 slots.", "16384 个槽里，%s 知道 %d 个槽的主节点。"},
	advice: unassignedSlotsAdvice, procedures: fixSlots, explains: explainedBySlots,
}, {
	kind: "silent-bus", tense: Now, effect: stopsWrites,
	test: inReply{fields: "cluster_slots_pfail cluster_stats_messages_received", holds: func(s serverReply) bool {
		return s.info["cluster_stats_messages_received"] == "0" && s.get("cluster_slots_pfail") > 0
	}},
	words: Text{"%s knows other nodes, but has received no message from any of them: they are down, have new addresses, or the bus port is closed.",
		"%s 认识其他节点，但没有收到过它们的任何消息：它们已停止、换了地址，或总线端口不通。"},
	advice: advice{lesson: "cluster/bus",
		text: Text{"Compare `CLUSTER NODES` with the nodes' present addresses. If they match, check the bus ports and TLS.",
			"请对比 `CLUSTER NODES` 和各节点现在的地址。如果一致，请检查总线端口和 TLS。"}},
	procedures: []runbook.Procedure{runbook.Meet}, explains: explainedByBus,
}, {
	kind: "new-identity", tense: Now, later: pastOnceReplied,
	test: inLog{lines: []string{"PONG contains mismatching sender ID"}},
	words: Text{"%s found a node with another ID at a member's address: that node lost its nodes.conf, was reset, or took over the IP.",
		"%s 发现某个成员的地址上换成了另一个 ID：那个节点丢失了 nodes.conf、被重置，或接手了这个 IP。"},
	advice: advice{lesson: "cluster/nodes-file",
		text: Text{"Compare `CLUSTER MYID` at that address with `CLUSTER NODES` elsewhere, and look for the node's old volume: " +
			"it has nodes.conf and the data.",
			"请对比该地址上的 `CLUSTER MYID` 和其他节点的 `CLUSTER NODES`，并找回该节点原来的存储卷：nodes.conf 和数据都在里面。"}},
	explains: explainedByBus,
}, {
	kind: "partial-list", standing: question, tense: Now, unless: foundAny,
	test: inSnapshot(func(st *state, s *source) []match {
		isHidden := func(m view.Member) bool { return m.Addr == "" && !m.Me && st.service == "" }
		if s.isWholeCluster() && !slices.ContainsFunc(s.cluster.Members, isHidden) {
			return nil
		}
		return []match{saying().quoting(s.members[s.cluster.Members[0].ID])}
	}),
	words: Text{"The list of the cluster's nodes is incomplete or masked, so slots, replicas and hosts weren't all checked.",
		"集群的节点列表不完整或被遮盖，因此没有完整检查槽、从节点和主机。"},
	advice: clusterDownAdvice,
}, {
	kind: "few-masters", tense: Latent, unless: found("slots-disagree"),
	test: inWholeCluster(func(_ *state, s *source) []match {
		if lines := s.linesOf(hasSlots); len(lines) < 3 {
			return matchIfAny(saying(len(lines)), lines)
		}
		return nil
	}),
	words: Text{"This cluster can never fail over by itself. Masters with slots: %d. When one fails, the rest are not a majority.",
		"这个集群永远无法自动故障转移：有槽的主节点只有 %d 个，一个下线后，剩下的不够多数。"},
	advice: advice{lesson: "failures/two-masters",
		text: Text{"Check in `CLUSTER NODES` which masters have slots. Failover needs at least three, on three hosts.",
			"请在 `CLUSTER NODES` 里查看哪些主节点有槽。故障转移至少需要三个这样的主节点，分别位于三台主机。"},
		collected: Text{"Add masters and move slots to them: failover needs at least three with slots, on three hosts.",
			"请增加主节点并把槽迁移过去：故障转移至少需要三个有槽的主节点，分别位于三台主机。"}},
	explains: "no-majority election",
}, {
	kind: "unprotected-master", tense: Latent,
	test:  inWholeCluster(unprotectedMasters),
	words: Text{"%s lists no replica that could replace %s.", "在 %s 看来，没有从节点可以接替 %s。"},
	advice: advice{lesson: "clusterwork/coverage",
		text: Text{"Plan a replica on another host for every master.", "请为每个主节点在另一台主机上安排从节点。"}},
}, {
	kind: "shared-host", tense: Latent,
	test:   inWholeCluster(shardsOnOneHost),
	words:  Text{"%s has replicas only on its own host, %s.", "%s 的从节点都和它在同一台主机 %s 上。"},
	advice: sharedHostAdvice,
}, {
	kind: "shared-host", tense: Latent,
	test: inWholeCluster(crowdedHosts),
	words: Text{"The host %s has %d of the %d masters. If it fails, no majority is left to elect replicas.",
		"主机 %[1]s 上有 %[3]d 个主节点中的 %[2]d 个。它一旦故障，剩下的主节点不够多数，无法选举。"},
	advice: sharedHostAdvice,
}}

// The advice that stands in several entries, or is too long for one.
var (
	openSlotAdvice = advice{lesson: "clusterwork/half-moved",
		text: Text{"Check whether a reshard is still running. If one broke off, find out why before you repeat it: a large key can time out.",
			"请确认槽迁移是否仍在进行。如果它已中断，请先查明原因再重试：大键可能导致超时。"}}
	handshakeAdvice = advice{lesson: "cluster/bus",
		text: Text{"Check that the nodes reach each other's bus port, by default the port plus 10000. " +
			"Check the cluster-announce settings, and that nodes.conf survives a restart.",
			"请确认节点能连上彼此的总线端口（默认是端口加 10000）。再检查 cluster-announce 设置，以及重启后 nodes.conf 是否还在。"}}
	slotsDisagreeAdvice = advice{lesson: "cluster/check",
		text: Text{"If the answers are from the same moment, check that these nodes reach each other's bus port.",
			"如果这些回答来自同一时刻，请检查这些节点能否连上彼此的总线端口。"}}
	unassignedSlotsAdvice = advice{lesson: "cluster/check",
		text: Text{"Check with `CLUSTER NODES` on every node whether a master is missing, or the cluster was never created. " +
			"A missing master or its replica may still have the keys.",
			"请在每个节点上用 `CLUSTER NODES` 确认是缺少了主节点，还是集群从未创建。缺少的主节点或它的从节点上可能还有这些键。"},
		collected: Text{"A new cluster still needs those slots assigned to masters. Otherwise a master was removed or slots were deleted, " +
			"and a missing master or its replica may still have the keys.",
			"新集群还需要把这些槽分配给主节点。否则就是移除了主节点或删除了槽，缺少的主节点或它的从节点上可能还有这些键。"}}
	clusterDownAdvice = advice{lesson: "cluster/reading",
		text: Text{"Collect `CLUSTER NODES` from every node: it shows which slots have no working master. " +
			"The whole logs of that master's replicas say why none took over.",
			"请收集每个节点的 `CLUSTER NODES`：它会显示哪些槽没有可用的主节点。该主节点各从节点的完整日志会说明为什么没有接替。"},
		collected: Text{"Check that this node reaches the bus ports of most masters. Its log says since when the cluster is down.",
			"请确认该节点能连上多数主节点的总线端口。它的日志会说明集群从何时起不可用。"}}
	sharedHostAdvice = advice{lesson: "failures/racks",
		text: Text{"Place the nodes so that no host has a whole shard or half of the masters. Check again after each failover.",
			"部署节点时，不要让一台主机拥有整个分片或半数主节点。每次故障转移后请重新检查。"}}
)

// inSnapshot is a test of the cluster's latest list of nodes.
type inSnapshot func(*state, *source) []match

func (f inSnapshot) matches(st *state, _ *rule) []match {
	if len(st.snapshots) == 0 {
		return nil
	}
	return f(st, st.snapshots[0])
}

// inWholeCluster is like inSnapshot for a complete list. A managed service replaces masters without votes, and hides its hosts.
func inWholeCluster(f inSnapshot) inSnapshot {
	return func(st *state, s *source) []match {
		if !s.isWholeCluster() || st.service != "" {
			return nil
		}
		return f(st, s)
	}
}

// matchIfAny returns a match with quotes, or nothing if there are none.
func matchIfAny(m match, quotes []Quote) []match {
	if len(quotes) == 0 {
		return nil
	}
	return []match{m.quoting(quotes...)}
}

// linesOf returns the lines of some members in a list of nodes.
func (s *source) linesOf(selects func(view.Member) bool) (lines []Quote) {
	for _, m := range s.cluster.Members {
		if selects(m) {
			lines = append(lines, s.members[m.ID])
		}
	}
	return lines
}

func (st *state) titlesOf(s *source, selects func(view.Member) bool) Text {
	var titles []string
	for _, m := range s.cluster.Members {
		if selects(m) {
			titles = append(titles, st.titleOf(m.ID))
		}
	}
	return listOf(titles)
}

func hasSlots(m view.Member) bool { return m.Role == view.Master && len(m.Slots) > 0 }

func hostOf(m view.Member) string {
	host, _ := splitAddr(m.Addr)
	return host
}

// hasJustHad reports whether a member had a part in a failover, and the list may be from just after it. A failover that worked is no
// fault, although the old master is still down and the new one has no replica yet. Replies from collect show how it is now.
func (st *state) hasJustHad(part int, s *source, m view.Member) bool {
	return !s.isCollected && cmp.Or(st.byKey[m.ID], new(Node)).part == part
}

func openSlots(st *state) (all []match) {
	type move struct{ from, to string }
	var moves []move
	slots, quotes := map[move][]view.Slots{}, map[move][]Quote{}
	for _, s := range st.currentSnapshots() {
		for _, open := range s.cluster.Open {
			if me := s.cluster.Me(); me == nil || me.Role != view.Master { // a replica of Valkey repeats its master's
				continue
			}
			m := move{st.titleOf(open.From), st.titleOf(open.To)}
			if slots[m] == nil {
				moves = append(moves, m)
			}
			if !view.HasSlot(slots[m], open.Slot) && len(slots[m]) < 20 {
				slots[m] = append(slots[m], view.Slots{First: open.Slot, Last: open.Slot})
			}
			quotes[m] = append(quotes[m], s.idQuote)
		}
	}
	for _, m := range moves {
		all = append(all, saying(m.from, m.to, view.FormatSlots(slots[m])).about(st.byKey[m.from], st.byKey[m.to]).quoting(quotes[m]...))
	}
	return all
}

// currentSnapshots leaves out files and pastes if collect has a list of nodes.
func (st *state) currentSnapshots() []*source {
	if len(st.snapshots) == 0 || !st.snapshots[0].isCollected {
		return st.snapshots
	}
	return slices.DeleteFunc(slices.Clone(st.snapshots), func(s *source) bool { return s.kind == configSource })
}

// cutOffMembers finds nodes that answered collect while another member considered them down.
func cutOffMembers(st *state) []match {
	for _, s := range st.snapshots {
		isCutOff := func(m view.Member) bool { return isDown(m) && s.isCollected && st.byKey[m.ID].now().reply != nil }
		if lines := s.linesOf(isCutOff); len(lines) > 0 {
			return matchIfAny(saying(s.node, st.titlesOf(s, isCutOff)), lines)
		}
	}
	return nil
}

// repliedSnapshots leaves out files, which may be old.
func (st *state) repliedSnapshots() []*source {
	return slices.DeleteFunc(slices.Clone(st.snapshots), func(s *source) bool { return s.kind != replySource || s.id == "" })
}

func strangers(st *state) (all []match) {
	replies := st.repliedSnapshots()
	for _, s := range replies {
		first := replies[0]
		if s.isCollected && first.isCollected && first.members[s.id].Line == 0 && filepath.Dir(s.file) == filepath.Dir(first.file) {
			all = append(all, saying(first.node, s.node).about(s.node).quoting(first.idQuote, s.idQuote))
		}
	}
	return all
}

// copiedNodeIDs finds two processes that have given one collect the same ID.
func copiedNodeIDs(st *state) (all []match) {
	first := map[string]*source{}
	for _, s := range st.sources {
		if !s.isCollected || s.isSentinel || s.id == "" {
			continue
		}
		key := filepath.Dir(s.file) + " " + s.id
		o := cmp.Or(first[key], s)
		first[key] = o
		if o.info["run_id"] != s.info["run_id"] {
			m := saying(cmp.Or(o.addr, o.dialed), cmp.Or(s.addr, s.dialed)).quoting(o.idQuote, s.idQuote)
			m.addr, m.problem = s.addr, "copied-nodes-file"
			all = append(all, m)
		}
	}
	return all
}

func disputedSlot(st *state) []match {
	replies := st.repliedSnapshots()
	for _, s := range replies {
		first := replies[0]
		if s.id == first.id || first.members[s.id].Line == 0 { // an earlier answer, or another cluster
			continue
		}
		for _, m := range s.cluster.Members {
			for _, r := range m.Slots {
				for _, slot := range []int{r.First, r.Last} {
					if o := first.cluster.Owner(slot); o != nil && o.ID != m.ID {
						return []match{saying(slot, first.node, st.titleOf(o.ID), s.node, st.titleOf(m.ID)).quoting(first.members[o.ID], s.members[m.ID])}
					}
				}
			}
		}
	}
	return nil
}

func failedMembers(st *state, s *source) []match {
	hasFailed := func(m view.Member) bool {
		return len(m.Slots) == 0 && (m.Health == view.HealthFail || slices.Contains(m.Flags, "noaddr")) && !st.hasJustHad(partOld, s, m)
	}
	m := saying(s.node, st.titlesOf(s, hasFailed)).about(s.node)
	m.isOfCluster = true
	return matchIfAny(m, s.linesOf(hasFailed))
}

// loopbackMembers finds addresses at which a node doesn't reach its peers, or clients don't reach a node.
func loopbackMembers(_ *state, s *source) []match {
	isMet := func(m view.Member) bool { return !slices.Contains(m.Flags, "handshake") }
	local := s.linesOf(func(m view.Member) bool { return isMet(m) && isLoopback(m.Addr) })
	remote := s.linesOf(func(m view.Member) bool { return isMet(m) && !isLoopback(m.Addr) && hostOf(m) != "" })
	if len(local) == 0 || len(remote) == 0 {
		return nil
	}
	return []match{saying(s.node).quoting(local...).quoting(remote[len(remote)-1])}
}

// unassignedSlots needs a file or the command that printed the lines: otherwise a master's line may just be missing from the paste.
// Of collect's lists it reads all, since a node that has dropped its own slots tells nobody.
func unassignedSlots(st *state) []match {
	for i, s := range st.snapshots {
		var owned []view.Slots
		isWhole := s.id != "" && (s.kind == configSource || s.isUnfiltered) && (i == 0 || s.isCollected && st.snapshots[0].members[s.id].Line > 0)
		for _, m := range s.cluster.Members {
			owned = append(owned, m.Slots...)
			isWhole = isWhole && (m.MasterID == "" || s.members[m.MasterID].Line > 0)
		}
		if free := slotsOutside(owned); isWhole && len(free) > 0 && (i == 0 || len(s.cluster.Members) > 1) {
			m := saying(s.node, view.FormatSlots(free[:min(len(free), 20)])).about(s.node).quoting(s.idQuote)
			m.effect = stopsWrites
			return []match{m}
		}
	}
	return nil
}

// slotsOutside returns the slots that none of the ranges has, lowest first. It sorts owned.
func slotsOutside(owned []view.Slots) (free []view.Slots) {
	slices.SortFunc(owned, func(x, y view.Slots) int { return x.First - y.First })
	next := 0
	for _, r := range append(owned, view.Slots{First: view.SlotCount}) {
		if r.First > next {
			free = append(free, view.Slots{First: next, Last: r.First - 1})
		}
		next = max(next, r.Last+1)
	}
	return free
}

// heirs returns, by the ID of a master, the replicas that could replace it.
func (s *source) heirs() map[string][]view.Member {
	heirs := map[string][]view.Member{}
	for _, m := range s.cluster.Members {
		if !hasSlots(m) && m.Health != view.HealthFail && !slices.Contains(m.Flags, "nofailover") {
			heirs[m.MasterID] = append(heirs[m.MasterID], m)
		}
	}
	return heirs
}

func unprotectedMasters(st *state, s *source) []match {
	heirs := s.heirs()
	isAlone := func(m view.Member) bool {
		return hasSlots(m) && len(heirs[m.ID]) == 0 && !isDown(m) && !st.hasJustHad(partNew, s, m)
	}
	isBarred := func(m view.Member) bool {
		return slices.Contains(m.Flags, "nofailover") && m.MasterID != "" && len(heirs[m.MasterID]) == 0
	}
	m := saying(s.node, st.titlesOf(s, isAlone)).quoting(s.linesOf(isBarred)...)
	if len(m.quotes) > 0 {
		m.detail = textf("These replicas have cluster-replica-no-failover: %s.", "这些从节点设置了 cluster-replica-no-failover：%s。", st.titlesOf(s, isBarred))
	}
	return matchIfAny(m, s.linesOf(isAlone))
}

// hosts returns none for a cluster on a single host, which is taken for a test.
func (s *source) hosts() (hosts []string) {
	for _, m := range s.cluster.Members {
		hosts = appendNew(hosts, hostOf(m))
	}
	if len(hosts) < 2 {
		return nil
	}
	return hosts
}

func shardsOnOneHost(st *state, s *source) (all []match) {
	heirs, hasHosts := s.heirs(), len(s.hosts()) > 0
	for _, m := range s.cluster.Members {
		host, own := hostOf(m), heirs[m.ID]
		if hasHosts && hasSlots(m) && host != "" && len(own) > 0 && !slices.ContainsFunc(own, func(r view.Member) bool { return hostOf(r) != host }) {
			all = append(all, saying(st.titleOf(m.ID), host).quoting(s.members[m.ID], s.members[own[0].ID]))
		}
	}
	return all
}

func crowdedHosts(_ *state, s *source) (all []match) {
	masters := len(s.linesOf(hasSlots))
	for _, host := range s.hosts() {
		if lines := s.linesOf(func(m view.Member) bool { return hasSlots(m) && hostOf(m) == host }); masters > 2 && 2*len(lines) >= masters {
			all = append(all, saying(host, len(lines), masters).quoting(lines...))
		}
	}
	return all
}
