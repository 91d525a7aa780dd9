package exercises_test

import "redislab/exercises/documents"

func assembleClusterClaims() lessonClaims {
	return lessonClaims{documents.AssembleID, []claim{
		{
			step: "slot", teaches: "the slot is CRC16(key) % 16384, however many nodes there are",
			bug:   "KEYSLOT depends on the number of nodes",
			file:  "machine/cluster/command.go",
			right: "slot.Of([]byte(args[0]))", wrong: "slot.Of([]byte(args[0])) % len(rep.nodes)",
			check: "hashes to slot 9252",
		},
		{
			step: "meet", teaches: "nodes that have met one node find each other",
			bug:   "gossip introduces nobody",
			file:  "machine/cluster/gossip.go",
			right: "sender == nil || g.Flags&bus.NoAddr != 0", wrong: "true",
			check: "knows all six",
		},
		{
			step: "meet", teaches: "without slots, the cluster replies CLUSTERDOWN",
			bug:   "a slot without a master is served",
			file:  "machine/cluster/route.go",
			right: "return errSlotNotServed", extra: `return ""`,
			check: "CLUSTERDOWN",
		},
		{
			step: "addslots", teaches: "the cluster is down until every slot has a master",
			bug:   "one slot may lack a master",
			file:  "machine/cluster/health.go",
			right: "served == slot.Count", wrong: "served >= slot.Count-1",
			check: "every slot has a master",
		},
		{
			step: "replicate", teaches: "a cluster has no trees of replicas",
			bug:  "a replica may be replicated",
			file: "machine/cluster/command_nodes.go", after: "func (m *Machine) cmdReplicate(",
			right: "n.isReplica()", wrong: "false",
			check: "refuses to replicate",
		},
		{
			step: "gossip", teaches: "each packet describes its sender and a few other nodes",
			bug:   "a packet describes every node",
			file:  "machine/cluster/gossip.go",
			right: "len(list) < wanted", wrong: "true",
			check: "exchanges PING and PONG",
		},
		{
			step: "migrate", teaches: "MIGRATE moves the key",
			bug:   "the source keeps the key",
			file:  "internal/part/migration/migration.go",
			right: "!m.copy && len(m.Moved) > 0", wrong: "false",
			check: "with ASK",
		},
		{
			step: "ask", teaches: "a client can write if it follows the redirect",
			bug:   "a write is redirected even after ASKING",
			file:  "internal/part/clusterio/route.go",
			right: "c.HasFlag(clients.FlagAsking)", wrong: "c.HasFlag(clients.FlagAsking) && !write",
			check: `is "new"`,
		},
		{
			step: "ask", teaches: "ASK redirects one command",
			bug:   "ASKING lasts",
			file:  "internal/part/dispatch/dispatch.go",
			right: "c.EndAsking(argv)",
			check: "counts for one command",
		},
		{
			step: "moved", teaches: "the old master replies MOVED, with the new one",
			bug: "MOVED names the node itself", late: true,
			file:  "machine/cluster/route.go",
			right: `m.report.redirect("MOVED", q, owner)`, wrong: `m.report.redirect("MOVED", q, m.me)`,
			check: "MOVED 9252 to node-3",
		},
	}}
}

func operateClusterClaims() lessonClaims {
	return lessonClaims{documents.OperateID, []claim{
		{
			step: "suspect", teaches: "a node suspects another after the node timeout",
			bug:   "it waits twice as long",
			file:  "machine/cluster/tick.go",
			right: "min(waited, silent) > timeout", wrong: "min(waited, silent) > 2*timeout",
			check: "after the timeout",
		},
		{
			step: "suspect", teaches: "one master's report is not enough, however long the cut lasts",
			bug:   "a long suspicion becomes FAIL",
			file:  "machine/cluster/tick.go",
			right: "waited, silent := m.now-n.pingSentAt, m.now-n.dataReceivedAt",
			extra: "if n.hasFlag(bus.PFail) && m.now-n.pingSentAt > 2*timeout { m.failures.markFailed(n) }",
			check: "node-3 and its slots pfail",
		},
		{
			step: "fail", teaches: "two of three masters turn fail? into fail",
			bug:   "FAIL needs all masters",
			file:  "machine/cluster/failure.go",
			right: "d.countAgreeing(n) < d.health.majority()",
			wrong: "d.countAgreeing(n) < d.health.mastersWithSlots",
			check: "node-4 fail",
		},
		{
			step: "fail", teaches: "a FAIL message spreads the news",
			bug:   "FAIL is never sent",
			file:  "machine/cluster/failure.go",
			right: "d.tellAll(n)",
			check: "node-4 fail",
		},
		{
			step: "fail", teaches: "a FAIL message spreads the news",
			bug:  "nodes ignore FAIL",
			file: "machine/cluster/receive.go", right: "m.failures.receiveFail(sender, p)",
			check: "node-4 fail",
		},
		{
			step: "fail", teaches: "with their slots unserved, the cluster is down",
			bug:  "a failed master's slots count as served",
			file: "machine/cluster/health.go", after: "func (h *clusterHealth) allSlotsCovered",
			right: "!n.hasFlag(bus.Failed)", wrong: "true",
			check: "the cluster down",
		},
		{
			step: "stranded", teaches: "a replica on the small side does not replace its master",
			bug:   "a replica takes over after a long silence",
			file:  "machine/cluster/election.go",
			right: "if !m.election.shouldReplaceMaster() {",
			extra: "if o := m.me.master; o != nil && o.hasFlag(bus.PFail) && " +
				"m.now-o.pingSentAt > 3*m.nodeTimeoutMs() { m.replaceMaster() }",
			check: "pfail|role:slave",
		},
		{
			step: "stranded", teaches: "a read on the large side gets CLUSTERDOWN",
			bug: "a cluster that is down serves reads", late: true,
			file:  "machine/cluster/route.go",
			right: "q.PubSub || !h.options.AllowReadsWhenDown", wrong: "q.PubSub",
			check: "CLUSTERDOWN",
		},
		{
			step: "heal", teaches: "the replica needs the masters' votes",
			bug:   "a replica wins without asking",
			file:  "machine/cluster/election.go",
			right: "m.askForVotes()", extra: "m.bumpEpoch(); m.winElection(); return",
			check: "been elected",
		},
		{
			step: "behind", teaches: "the connected replica receives the write",
			bug:   "a master sends its replicas no write",
			file:  "internal/part/propagation/propagation.go",
			right: "ctx.NoPropagate || !log && !replicas", wrong: "true",
			check: "so has node-5",
		},
		{
			step: "elect", teaches: "the higher offset gets rank 0",
			bug:   "the lower offset gets rank 0",
			file:  "machine/cluster/election_delay.go",
			right: "r.replOffset > offset", wrong: "r.replOffset < offset",
			check: "ranked by offset",
		},
		{
			step: "elect", teaches: "rank 0 has the shorter delay",
			bug:   "the rank adds no delay",
			file:  "machine/cluster/election_delay.go",
			right: "1+2*e.rank+e.shardRank", wrong: "1+e.shardRank",
			check: "ranked by offset",
		},
		{
			step: "skew", teaches: "MSET needs all its keys in one slot",
			bug:   "keys may be in several slots",
			file:  "machine/cluster/route.go",
			right: "owner := m.slots.owners.of(q.Slot)", extra: "q.CrossSlot = false",
			check: "CROSSSLOT",
		},
		{
			step: "skew", teaches: "COUNTKEYSINSLOT counts a slot's keys",
			bug:   "it counts at most one key",
			file:  "machine/cluster/command.go",
			right: "rep.data.KeysInSlot(int(s))", wrong: "min(rep.data.KeysInSlot(int(s)), 1)",
			check: "in one slot",
		},
		{
			step: "manual", teaches: "the master holds writes until the failover ends",
			bug:   "the master does not pause",
			file:  "machine/cluster/manual_failover.go",
			right: "m.emit(Pause{Ms: 2 * m.manualFailover.timeout()})",
			check: "handed over",
		},
		{
			step: "manual", teaches: "the replica catches up, then wins the vote",
			bug:   "a plain failover is forced",
			file:  "machine/cluster/command_nodes.go",
			right: "m.manualFailover.begin(nil)", extra: `how = "force"`,
			check: "handed over",
		},
		{
			step: "proxy", teaches: "without a proxy, the wrong master replies MOVED",
			bug:   "a master serves another's slots",
			file:  "machine/cluster/route.go",
			right: "if owner == m.me || (q.ReadOnly", extra: `if m.me.isMaster() { return "" }`,
			check: "replies MOVED",
		},
		{
			step: "two-masters", teaches: "one master of three is no majority, so fail? never becomes fail",
			bug: "replicas' reports count", late: true,
			file: "machine/cluster/failure.go", after: "func (d *failureDetector) countsAsReporter",
			right: "n.isMaster()", wrong: "true",
			check: "pfail",
		},
		{
			step: "two-masters", teaches: "a master without a majority is down",
			bug:   "a master in the minority keeps serving",
			file:  "machine/cluster/health.go",
			right: "reachable < h.majority()", wrong: "false",
			check: "the cluster down",
		},
	}}
}
