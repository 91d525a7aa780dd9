package exercises_test

import "redislab/exercises"

func tourClaims() []lessonClaims {
	return []lessonClaims{{exercises.TourID, []claim{
		{
			step: "slot", teaches: "a node refuses a key of another master",
			bug:  "a master serves every slot",
			file: "machine/cluster/route.go", after: "return answer\n\t\t}", right: "owner == m.me", wrong: "m.me.isMaster()",
			check: "MOVED",
		},
		{
			step: "slot", teaches: "MOVED names the slot and its owner",
			bug:  "MOVED names the node itself",
			file: "machine/cluster/route.go", right: `m.report.redirect("MOVED", q, owner)`,
			wrong: `m.report.redirect("MOVED", q, m.me)`,
			late:  true, check: "MOVED",
		},
		{
			step: "tags", teaches: "a command's keys must share one slot",
			bug:  "keys of several slots are accepted",
			file: "machine/cluster/route.go", after: "case q.CrossSlot:", right: "q.CrossSlot", wrong: "false",
			check: "CROSSSLOT",
		},
		{
			step: "tags", teaches: "only the text in braces decides the slot",
			bug:  "hash tags do not count",
			file: "redis/slot/slot.go", right: "Tag(key)", wrong: "key",
			check: "both keys with the hash tag",
		},
		{
			step: "kill", teaches: "only masters vote",
			bug:  "replicas vote too",
			file: "machine/cluster/election.go", right: "m.me.isReplica() || m.me.slotCount == 0", wrong: "false",
			check: "the other masters voted for it, and only they",
		},
		{
			step: "kill", teaches: "a node is suspected after cluster-node-timeout",
			bug:  "a tenth of the node timeout is enough",
			file: "machine/cluster/tick.go", right: "min(waited, silent) > timeout", wrong: "min(waited, silent) > timeout/10",
			check: "node-3 is down, and node-4 is the master",
		},
		{
			step: "kill", teaches: "the winner takes over the slots",
			bug:  "the winner leaves the slots with the dead master",
			file: "machine/cluster/election.go", right: "m.slots.transfer(old, m.me)",
			check: "node-4 is the master of slot 10923",
		},
		{
			step: "back", teaches: "the old master gives up its slots, and copies its successor",
			bug:  "a master without slots follows nobody",
			file: "machine/cluster/ownership.go", right: "c.takenFromOurShard > 0", wrong: "false",
			check: "node-3 is an attached replica of node-4",
		},
		{
			step: "ask", teaches: "the source answers ASK for a key that has left",
			bug:  "the source answers MOVED too early",
			file: "machine/cluster/route.go", right: `"ASK"`, wrong: `"MOVED"`,
			check: "answered your command with ASK",
		},
		{
			step: "ask", teaches: "ASK is a detour for one command",
			bug:  "ASKING lasts",
			file: "internal/part/clients/client.go", right: "c.Flags &^= FlagAsking",
			check: "answered your command with ASK",
		},
		{
			step: "ask", teaches: "the source still serves the slot's other keys",
			bug:  "the source redirects every key of the slot",
			file: "machine/cluster/route.go", after: "case migrating && missing > 0:", right: "missing > 0", wrong: "true",
			check: "answered your command with ASK",
		},
		{
			step: "reshard", teaches: "a reshard loses no write",
			bug:  "MIGRATE drops all keys of a batch but the first",
			file: "internal/part/migration/migration.go", right: "ttl := int64(0)",
			extra: "if len(m.Keys) > 0 { ctx.DB.Delete(key); continue }",
			check: "no acknowledged write is lost",
		},
		{
			step: "one-vote", teaches: "a replica needs the votes of two of the three masters",
			bug:  "one vote is enough",
			file: "machine/cluster/election.go", right: "e.votes < m.health.majority()", wrong: "e.votes < 1",
			check: "got a vote, but is still a replica",
		},
		{
			step: "one-vote", teaches: "fail takes a majority of the masters",
			bug:  "one master's suspicion is enough",
			file: "machine/cluster/failure.go", right: "d.countAgreeing(n) < d.health.majority()",
			wrong: "false", late: true,
			check: "only suspects them",
		},
	}}}
}
