package exercises_test

import "redislab/exercises/documents"

func clusterWorkingsClaims() []lessonClaims {
	return []lessonClaims{findTheSlotClaims(), clusterMessagesClaims(), assembleClusterClaims(), operateClusterClaims()}
}

func findTheSlotClaims() lessonClaims {
	return lessonClaims{documents.FindTheSlotID, []claim{
		{
			step: "slot", teaches: "a key's slot is CRC16(key) mod 16384",
			bug:   "KEYSLOT counts 8192 slots",
			file:  "machine/cluster/command.go",
			right: "slot.Of([]byte(args[0]))", wrong: "slot.Of([]byte(args[0])) % 8192",
			check: "hashes to slot 5798",
		},
		{
			step: "redirect", teaches: "MOVED has the slot and the right address",
			bug:   "MOVED names the next slot",
			file:  "machine/cluster/route.go",
			right: "r := clientConnInfo{q.Plain, q.IPv6}", extra: "q.Slot++",
			check: "MOVED to node-2",
		},
		{
			step: "gossip", teaches: "PING and PONG carry gossip about other nodes",
			bug:   "a PONG has no gossip",
			file:  "machine/cluster/gossip.go",
			right: "m.addExtensions(p, l)", extra: "if kind == bus.Pong { p.Gossip = nil }",
			check: "exchanges PING and PONG",
		},
		{
			step: "gossip", teaches: "MEET is only for joining",
			bug:   "members keep sending MEET",
			file:  "machine/cluster/tick.go",
			right: "m.sendPing(oldest.link, bus.Ping)", extra: "m.sendPing(oldest.link, bus.Meet)",
			check: "exchanges PING and PONG",
		},
		{
			step: "jitter", teaches: "a master in DEBUG SLEEP answers nobody",
			bug:  "a sleeping node goes on",
			file: "internal/part/debugcmd/debugcmd.go", right: "dbg.Host.Sleep(length)",
			check: "silent in DEBUG",
		},
		{
			step: "jitter", teaches: "only a silence longer than the timeout is suspicious",
			bug:   "a fifth of the timeout is enough",
			file:  "machine/cluster/tick.go",
			right: "min(waited, silent) > timeout", wrong: "silent > timeout/5",
			check: "unsuspected",
		},
	}}
}

func clusterMessagesClaims() lessonClaims {
	return lessonClaims{documents.ClusterMessagesID, []claim{
		{
			step: "meet", teaches: "a MEET is answered with PONG",
			bug:   "a MEET gets no reply, only a later PING does",
			file:  "machine/cluster/receive.go",
			right: "m.sendPing(l, bus.Pong)", extra: "if p.Type == bus.Meet { m.sendPing(l, bus.Ping); return }",
			check: "know each other",
		},
		{
			step: "meet", teaches: "a cluster without slots is down",
			bug:   "a cluster without slots is online",
			file:  "machine/cluster/health.go",
			right: "if down == h.down {", extra: "down = down && h.mastersWithSlots > 0",
			check: "it needs slots first",
		},
		{
			step: "assign", teaches: "every PING and PONG has its sender's slots",
			bug:   "a PONG has no slots",
			file:  "machine/cluster/gossip.go",
			right: "m.addExtensions(p, l)", extra: `if kind == bus.Pong { p.Slots = newNode("", 0).shareSlots() }`,
			check: "learned the slots from PING and PONG",
		},
		{
			step: "moved", teaches: "a node sends the client to the key's master",
			bug:   "MOVED names the node itself",
			file:  "machine/cluster/route.go",
			right: `m.report.redirect("MOVED", q, owner)`, wrong: `m.report.redirect("MOVED", q, m.me)`,
			check: "MOVED to node-3",
		},
		{
			step: "moved", teaches: "a cluster has only database 0",
			bug:   "a cluster lets SELECT through",
			file:  "internal/part/clients/cmd_connection.go",
			right: "reg.ClusterOpen && id != 0 && !reg.ClusterHasDatabases()", wrong: "false",
			check: "refuses SELECT 1",
		},
		{
			step: "ask", teaches: "the source replies ASK for a key that has moved",
			bug:   "ASK names the source",
			file:  "machine/cluster/route.go",
			right: `m.report.redirect("ASK", q, m.slots.migrating[q.Slot])`,
			wrong: `m.report.redirect("ASK", q, m.me)`,
			check: "ASK, which points to node-2",
		},
		{
			step: "asking", teaches: "ASKING counts for one command",
			bug:   "ASKING lasts",
			file:  "internal/part/dispatch/dispatch.go",
			right: "c.EndAsking(argv)",
			check: "MOVED 10923",
		},
		{
			step: "asking", teaches: "without ASKING, MOVED points back to the source",
			bug:   "the target names itself",
			file:  "machine/cluster/route.go",
			right: `return m.report.redirect("MOVED", q, owner)`,
			extra: "if m.slots.importing[q.Slot] != nil { owner = m.me }",
			check: "MOVED 10923 to node-3",
		},
		{
			step: "hand-over", teaches: "the target announces the slot with a higher epoch",
			bug:   "the target keeps its epoch",
			file:  "machine/cluster/epoch.go",
			right: "m.me.configEpoch != 0 && m.me.configEpoch == m.maxEpoch()", wrong: "true",
			check: "higher epoch",
		},
		{
			step: "replicate", teaches: "a replica redirects reads by default",
			bug:   "a replica serves every read",
			file:  "machine/cluster/route.go",
			right: "(q.ReadOnly || q.PubSub)", wrong: "true",
			check: "redirects GET foo",
		},
		{
			step: "replicate", teaches: "a replica serves reads after READONLY",
			bug:   "READONLY has no effect",
			file:  "internal/part/clusterio/route.go",
			right: "c.HasFlag(clients.FlagReadOnly)", wrong: "false",
			check: "after READONLY",
		},
		{
			step: "fail", teaches: "nodes suspect a master after 5 s without a PONG",
			bug:   "half the timeout is enough",
			file:  "machine/cluster/tick.go",
			right: "min(waited, silent) > timeout", wrong: "min(waited, silent) > timeout/2",
			check: "most masters suspect",
		},
		{
			step: "fail", teaches: "a node that knows of a majority broadcasts FAIL",
			bug:   "FAIL is never sent",
			file:  "machine/cluster/failure.go",
			right: "d.tellAll(n)",
			check: "most masters suspect",
		},
		{
			step: "fail", teaches: "FAIL needs most masters",
			bug:   "one suspicion is enough for FAIL",
			file:  "machine/cluster/failure.go",
			right: "if atOnce {", extra: "d.declareFailed(n)",
			check: "most masters suspect",
		},
		{
			step: "fail", teaches: "with slots unserved, any read gets CLUSTERDOWN",
			bug:  "a failed master's slots count as served",
			file: "machine/cluster/health.go", after: "func (h *clusterHealth) allSlotsCovered",
			right: "!n.hasFlag(bus.Failed)", wrong: "true",
			check: "reads fail",
		},
		{
			step: "routine", teaches: "CLUSTER INFO counts the slots that work",
			bug:  "a failed master's slots count as ok",
			file: "machine/cluster/command_topology.go", after: "case n.hasFlag(bus.Failed):",
			right: "fail += n.slotCount", extra: "ok += n.slotCount",
			check: "flags and slots",
		},
		{
			step: "routine", teaches: "CLUSTER NODES lists flags such as nofailover",
			bug:   "nodes drop the flag of others",
			file:  "machine/cluster/receive.go",
			right: "p.Flags&bus.NoFailover", wrong: "0",
			check: "flags and slots",
		},
		{
			step: "vote", teaches: "only masters with slots vote",
			bug:   "replicas vote too",
			file:  "machine/cluster/election.go",
			right: "m.me.isReplica() || m.me.slotCount == 0", wrong: "false",
			check: "in an election",
		},
		{
			step: "vote", teaches: "the winner broadcasts a PONG",
			bug:   "the winner waits for the next pings",
			file:  "machine/cluster/election.go",
			right: "m.broadcastPong()",
			check: "told all nodes",
		},
		{
			step: "header", teaches: "a ping gossips about up to 3 nodes here, not a fixed two",
			bug:   "gossip is about two nodes",
			file:  "machine/cluster/gossip.go",
			right: "max(len(m.nodes)*cmp.Or(m.options.GossipPercent, 10)/100, minGossipEntries)", wrong: "2",
			check: "from pings",
		},
		{
			step: "header", teaches: "a master that learns of a higher epoch becomes a replica",
			bug:   "it stays a master without slots",
			file:  "machine/cluster/ownership.go",
			right: "emptied && (m.options.AllowReplicaMigration || failover)", wrong: "emptied && m.me.isReplica()",
			check: "replicates node-4",
		},
		{
			step: "publish", teaches: "all other nodes get a PUBLISH",
			bug:   "replicas get no PUBLISH",
			file:  "machine/cluster/send_packets.go",
			right: "n == m.me || n.hasFlag(bus.InHandshake) || n.link == nil",
			wrong: "n == m.me || n.isReplica() || n.link == nil",
			check: "every other node",
		},
		{
			step: "publish", teaches: "each node passes it on to its own subscribers",
			bug:   "a node drops another's message",
			file:  "internal/part/clusterio/clusterio.go",
			right: "sh.publishLocally(string(out.Channel), string(out.Message), out.Sharded)",
			check: "its own subscribers",
		},
	}}
}
