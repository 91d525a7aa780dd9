package rules

import (
	"slices"

	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
)

var (
	explainedByBus = []kinds.Kind{kinds.NoMajority, kinds.NoReplica, kinds.Election, kinds.Unknown, kinds.ClusterDown,
		kinds.FailedNode, kinds.Stranger}
	explainedBySlots = []kinds.Kind{kinds.ClusterDown, kinds.ClientUnserved, kinds.ClientClusterDown}
)

var fixSlots = []runbook.Procedure{runbook.FixSlots}

// clusterRules are about what CLUSTER NODES, nodes.conf and CLUSTER INFO show to be wrong.
var clusterRules = []rule{{
	kind: kinds.CopiedID, tense: Now, unless: found(kinds.UnassignedSlots),
	test: inState(copiedNodeIDs),
	words: say.Text{
		En: "%s and %s have the same node ID, from a copied nodes.conf.",
		Zh: "%s 和 %s 的节点 ID 相同，来自复制的 nodes.conf。",
	},
	advice: advice{risk: runbook.ResetsNode, lesson: "cluster/nodes-file", text: say.Text{
		En: "Stop the copy, move its nodes.conf and data files away, and start it again.",
		Zh: "请停止复制出来的那个节点，移走它的 nodes.conf 和数据文件，再重新启动。",
	}},
	explains: []kinds.Kind{kinds.Stranger, kinds.SlotsDisagree},
}, {
	kind: kinds.OpenSlot, tense: Now,
	test: inState(openSlots),
	words: say.Text{
		En: "These slots are half moved from %s to %s: %s.",
		Zh: "槽 %[3]s 从 %[1]s 到 %[2]s 的迁移没有完成。",
	},
	advice: openSlotAdvice, procedures: fixSlots, explains: []kinds.Kind{kinds.ClientTryAgain, kinds.SlotsDisagree},
}, {
	kind: kinds.BusCut, tense: Now,
	test: inState(cutOffMembers),
	words: say.Text{
		En: "These nodes answer clients, but %s considers them down: %s. Unless they have just returned, " +
			"the cluster bus is cut.",
		Zh: "这些节点能响应客户端，但 %s 认为它们已下线：%s。除非它们刚刚恢复，否则就是集群总线不通。",
	},
	advice: handshakeAdvice, explains: explainedByBus,
}, {
	kind: kinds.Stranger, tense: Now, unless: found(kinds.UnassignedSlots),
	test: inState(strangers),
	words: say.Text{
		En: "%s doesn't list %s as a member: one of them was reset, forgotten, or has lost its nodes.conf.",
		Zh: "%s 的成员列表里没有 %s：其中一个被重置、被遗忘，或丢失了 nodes.conf。",
	},
	advice: handshakeAdvice, explains: []kinds.Kind{kinds.UnassignedSlots, kinds.UnprotectedMaster, kinds.NoAddress},
}, {
	kind: kinds.NoAddress, tense: Now, effect: FailsWrites,
	test: inState(lostAddresses),
	words: say.Text{
		En: "%s has lost the address of the master %s (noaddr), so it redirects clients to :0. " +
			"That happens when another node answers at a member's address.",
		Zh: "%s 丢失了主节点 %s 的地址（noaddr），因此把客户端重定向到 :0。另一个节点出现在成员原来的地址上时，就会这样。",
	},
	advice: advice{lesson: "cluster/nodes-file", text: say.Text{
		En: "Find that master with `CLUSTER MYID`. `CLUSTER MEET` with its present address repairs the list. " +
			"Give the nodes addresses that survive a restart.",
		Zh: "请用 `CLUSTER MYID` 找到该主节点。对它现在的地址执行 `CLUSTER MEET` 即可修复列表。请让节点的地址在重启后保持不变。",
	}},
	procedures: []runbook.Procedure{runbook.MeetAgain},
	explains:   []kinds.Kind{kinds.NoAddress, kinds.NewIdentity, kinds.ClientNodeAddress, kinds.ClientRedirects},
}, {
	kind: kinds.NoEndpoint, tense: Now, effect: FailsWrites,
	test: inState(deadEnds),
	words: say.Text{
		En: "%s redirects clients to %s for the slots of %s, because of its cluster-preferred-endpoint-type. " +
			"They don't get there.",
		Zh: "%[1]s 把 %[3]s 的槽的客户端重定向到 %[2]s，原因是它的 cluster-preferred-endpoint-type。客户端到不了那里。",
	},
	advice: advice{text: say.Text{
		En: "Set cluster-preferred-endpoint-type to ip on every node. The value hostname needs a " +
			"cluster-announce-hostname on each, and unknown-endpoint needs a different port for each.",
		Zh: "请在每个节点上把 cluster-preferred-endpoint-type 设为 ip。取值 hostname 要求每个节点都有 " +
			"cluster-announce-hostname，取值 unknown-endpoint 要求各节点的端口互不相同。",
	}},
	explains: []kinds.Kind{kinds.ClientNodeAddress, kinds.ClientRedirects},
}, {
	kind: kinds.SlotsDisagree, tense: Now,
	test: inState(disputedSlot),
	words: say.Text{
		En: "Nodes disagree about slot %d: %s says that %s owns it, and %s says that %s does.",
		Zh: "节点对槽 %d 的看法不一致：%s 认为它属于 %s，%s 认为它属于 %s。",
	},
	advice: slotsDisagreeAdvice,
}, {
	kind: kinds.FailedNode, tense: Now,
	test: inSnapshot(failedMembers),
	words: say.Text{
		En: "%s considers these nodes down, or has lost their address: %s. They own no slots.",
		Zh: "%s 认为这些节点已下线，或已丢失它们的地址：%s。它们没有负责任何槽。",
	},
	advice: advice{lesson: "cluster/gossip",
		text: say.Text{
			En: "Check whether those nodes still exist, and read the end of their logs.",
			Zh: "请确认这些节点是否还存在，并查看它们日志的末尾。",
		}},
	procedures: []runbook.Procedure{runbook.ForgetNodes},
	explains:   []kinds.Kind{kinds.UnprotectedMaster, kinds.MinReplicas, kinds.TooFewReplicas},
}, {
	kind: kinds.Handshake, tense: Now,
	test: inState(openHandshakes),
	words: say.Text{
		En: "%s is trying to meet nodes that haven't answered on their bus port: %s.",
		Zh: "%s 正在尝试与一些节点握手，但它们的总线端口还没有响应：%s。",
	},
	advice: handshakeAdvice,
}, {
	kind: kinds.LoopbackAddress, tense: Now,
	test: inSnapshot(loopbackMembers),
	words: say.Text{
		En: "%s lists some nodes at a loopback address, which other hosts can't reach.",
		Zh: "%s 记录的部分节点地址是回环地址，其他主机无法访问。",
	},
	advice: advice{lesson: "cluster/create",
		text: say.Text{
			En: "Check that all nodes and clients can reach the addresses in `CLUSTER NODES`. " +
				"They come from the command that created the cluster, or from cluster-announce-ip.",
			Zh: "请确认所有节点和客户端都能访问 `CLUSTER NODES` 里的地址。这些地址来自创建集群的命令，或 cluster-announce-ip。",
		}},
}, {
	kind: kinds.UnassignedSlots, tense: Now, unless: found(kinds.UnassignedSlots),
	test:   inState(unassignedSlots),
	words:  say.Text{En: "%s lists no master for these slots: %s.", Zh: "在 %s 看来，这些槽没有主节点：%s。"},
	advice: unassignedSlotsAdvice, procedures: fixSlots, explains: explainedBySlots,
}, {
	kind: kinds.UnassignedSlots, tense: Now, unless: found(kinds.UnassignedSlots),
	test: inState(func(st *state.State) []match {
		for _, s := range st.Replies() {
			if count := view.Number(s.Info, "cluster_slots_assigned", view.SlotCount); count < view.SlotCount &&
				s.Info["cluster_state"] == "fail" {
				m := saying(s.Node, count).about(s.Node).quoting(s.Quotes("cluster_slots_assigned cluster_known_nodes")...)
				m.effect = StopsWrites
				return []match{m}
			}
		}
		return nil
	}),
	words:  say.Text{En: "%s knows a master for %d of the 16384 slots.", Zh: "16384 个槽里，%s 知道 %d 个槽的主节点。"},
	advice: unassignedSlotsAdvice, procedures: fixSlots, explains: explainedBySlots,
}, {
	kind: kinds.SilentBus, tense: Now, effect: StopsWrites,
	test: inReply{fields: "cluster_slots_pfail cluster_stats_messages_received", holds: func(s state.Reply) bool {
		return s.Info["cluster_stats_messages_received"] == "0" && s.Get("cluster_slots_pfail") > 0
	}},
	words: say.Text{
		En: "%s knows other nodes, but has received no message from any of them: they are down, have new addresses, " +
			"or the bus port is closed.",
		Zh: "%s 认识其他节点，但没有收到过它们的任何消息：它们已停止、换了地址，或总线端口不通。",
	},
	advice: advice{lesson: "cluster/bus",
		text: say.Text{
			En: "Compare `CLUSTER NODES` with the nodes' present addresses. If they match, check the bus ports and TLS.",
			Zh: "请对比 `CLUSTER NODES` 和各节点现在的地址。如果一致，请检查总线端口和 TLS。",
		}},
	procedures: []runbook.Procedure{runbook.Meet}, explains: explainedByBus,
}, {
	kind: kinds.NewIdentity, tense: Now, later: pastOnceReplied,
	test: inLog{lines: []string{"PONG contains mismatching sender ID"}},
	words: say.Text{
		En: "%s found a node with another ID at a member's address: that node lost its nodes.conf, was reset, " +
			"or took over the IP.",
		Zh: "%s 发现某个成员的地址上换成了另一个 ID：那个节点丢失了 nodes.conf、被重置，或接手了这个 IP。",
	},
	advice: advice{lesson: "cluster/nodes-file",
		text: say.Text{
			En: "Compare `CLUSTER MYID` at that address with `CLUSTER NODES` elsewhere, and look for the node's old volume: " +
				"it has nodes.conf and the data.",
			Zh: "请对比该地址上的 `CLUSTER MYID` 和其他节点的 `CLUSTER NODES`，并找回该节点原来的存储卷：nodes.conf 和数据都在里面。",
		}},
	explains: explainedByBus,
}, {
	kind: kinds.PartialList, standing: question, tense: Now, unless: foundOutage,
	test: inSnapshot(func(st *state.State, s *state.Source) []match {
		isHidden := func(m view.Member) bool {
			return m.Addr == "" && !m.Me && !state.HasNoAddress(m) && st.Service.Name == ""
		}
		if s.IsWholeCluster() && !slices.ContainsFunc(s.Cluster.Members, isHidden) {
			return nil
		}
		return []match{saying().quoting(s.Members[s.Cluster.Members[0].ID])}
	}),
	words: say.Text{
		En: "The list of the cluster's nodes may be incomplete or masked, so slots, replicas and hosts weren't all checked.",
		Zh: "集群的节点列表可能不完整或被遮盖，因此没有完整检查槽、从节点和主机。",
	},
	advice: clusterDownAdvice,
}, {
	kind: kinds.FewMasters, tense: Latent, unless: found(kinds.SlotsDisagree),
	test: inWholeCluster(func(_ *state.State, s *state.Source) []match {
		if lines := linesOf(s, hasSlots); len(lines) < 3 {
			return matchIfAny(saying(len(lines)), lines)
		}
		return nil
	}),
	words: say.Text{
		En: "This cluster can never fail over by itself. Masters with slots: %d. When one fails, " +
			"the rest are not a majority.",
		Zh: "这个集群永远无法自动故障转移：有槽的主节点只有 %d 个，一个下线后，剩下的不够多数。",
	},
	advice: advice{lesson: "failures/two-masters",
		text: say.Text{
			En: "Check in `CLUSTER NODES` which masters have slots. Failover needs at least three, on three hosts.",
			Zh: "请在 `CLUSTER NODES` 里查看哪些主节点有槽。故障转移至少需要三个这样的主节点，分别位于三台主机。",
		},
		collected: say.Text{
			En: "Add masters and move slots to them: failover needs at least three with slots, on three hosts.",
			Zh: "请增加主节点并把槽迁移过去：故障转移至少需要三个有槽的主节点，分别位于三台主机。",
		}},
	explains: []kinds.Kind{kinds.NoMajority, kinds.Election},
}, {
	kind: kinds.UnprotectedMaster, tense: Latent,
	test:  inWholeCluster(unprotectedMasters),
	words: say.Text{En: "%s lists no replica that could replace %s.", Zh: "在 %s 看来，没有从节点可以接替 %s。"},
	advice: advice{lesson: "clusterwork/coverage",
		text: say.Text{En: "Plan a replica on another host for every master.", Zh: "请为每个主节点在另一台主机上安排从节点。"}},
}, {
	kind: kinds.SharedHost, tense: Latent,
	test:   inWholeCluster(shardsOnOneHost),
	words:  say.Text{En: "%s has replicas only on its own host, %s.", Zh: "%s 的从节点都和它在同一台主机 %s 上。"},
	advice: sharedHostAdvice,
}, {
	kind: kinds.SharedHost, tense: Latent,
	test: inWholeCluster(crowdedHosts),
	words: say.Text{
		En: "The host %s has %d of the %d masters. If it fails, no majority is left to elect replicas.",
		Zh: "主机 %[1]s 上有 %[3]d 个主节点中的 %[2]d 个。它一旦故障，剩下的主节点不够多数，无法选举。",
	},
	advice: sharedHostAdvice,
}}

// The advice that stands in several entries, or is too long for one.
var (
	openSlotAdvice = advice{lesson: "clusterwork/half-moved",
		text: say.Text{
			En: "Check whether a reshard is still running. If one broke off, find out why before you repeat it: " +
				"a large key can time out.",
			Zh: "请确认槽迁移是否仍在进行。如果它已中断，请先查明原因再重试：大键可能导致超时。",
		}}
	handshakeAdvice = advice{lesson: "cluster/bus",
		text: say.Text{
			En: "Check that the nodes reach each other's bus port, by default the port plus 10000. " +
				"Check the cluster-announce settings, and that nodes.conf survives a restart.",
			Zh: "请确认节点能连上彼此的总线端口（默认是端口加 10000）。再检查 cluster-announce 设置，以及重启后 nodes.conf 是否还在。",
		}}
	slotsDisagreeAdvice = advice{lesson: "cluster/check",
		text: say.Text{
			En: "If the answers are from the same moment, check that these nodes reach each other's bus port.",
			Zh: "如果这些回答来自同一时刻，请检查这些节点能否连上彼此的总线端口。",
		}}
	unassignedSlotsAdvice = advice{lesson: "cluster/check",
		text: say.Text{
			En: "Check with `CLUSTER NODES` on every node whether a master is missing, or the cluster was never created. " +
				"A missing master or its replica may still have the keys.",
			Zh: "请在每个节点上用 `CLUSTER NODES` 确认是缺少了主节点，还是集群从未创建。缺少的主节点或它的从节点上可能还有这些键。",
		},
		collected: say.Text{
			En: "A new cluster still needs those slots assigned to masters. Otherwise a master was removed or slots were " +
				"deleted, and a missing master or its replica may still have the keys.",
			Zh: "新集群还需要把这些槽分配给主节点。否则就是移除了主节点或删除了槽，缺少的主节点或它的从节点上可能还有这些键。",
		}}
	clusterDownAdvice = advice{lesson: "cluster/reading",
		text: say.Text{
			En: "Collect `CLUSTER NODES` from every node: it shows which slots have no working master. " +
				"The whole logs of that master's replicas say why none took over.",
			Zh: "请收集每个节点的 `CLUSTER NODES`：它会显示哪些槽没有可用的主节点。该主节点各从节点的完整日志会说明为什么没有接替。",
		},
		collected: say.Text{
			En: "Check that this node reaches the bus ports of most masters. Its log says since when the cluster is down.",
			Zh: "请确认该节点能连上多数主节点的总线端口。它的日志会说明集群从何时起不可用。",
		}}
	sharedHostAdvice = advice{lesson: "failures/racks",
		text: say.Text{
			En: "Place the nodes so that no host has a whole shard or half of the masters. Check again after each failover.",
			Zh: "部署节点时，不要让一台主机拥有整个分片或半数主节点。每次故障转移后请重新检查。",
		}}
)
