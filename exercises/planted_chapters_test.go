package exercises_test

// chapterClaims has a bug for each lesson of the chapters "failures" and "living". Any of its steps may find it.
func chapterClaims() []lessonClaims {
	return []lessonClaims{
		{"failures/two-masters", []claim{{
			bug:  "half of the masters are a majority",
			file: "machine/cluster/health.go", right: "why.Majority(h.mastersWithSlots)",
			wrong: "why.Majority(h.mastersWithSlots - 1)",
			check: "the rule that blocks a failover of node-1: no-majority",
		}}},
		{"failures/racks", []claim{{
			bug:  "nobody hears that a replica has another master",
			file: "machine/cluster/receive.go", right: "n.master != master", wrong: "n.master == nil",
			check: "node-6 is the master of slot 0",
		}}},
		{"failures/cascade", []claim{{
			bug:  "a replica stays with a master that was replaced",
			file: "machine/cluster/ownership.go", right: "c.takenFromOurShard > 0", wrong: "false",
			check: "the other replica follows it",
		}}},
		{"failures/silence", []claim{{
			bug:  "a failed master that answers is taken back at once",
			file: "machine/cluster/failure.go", right: "d.now-n.failedAt > failUndoTimeoutFactor*d.nodeTimeoutMs()",
			wrong: "d.now > n.failedAt",
			check: "it was marked as failed for twice the node timeout or longer",
		}}},
		{"failures/stale-map", []claim{{
			bug:  "a master without a majority goes on",
			file: "machine/cluster/health.go", right: "reachable < h.majority()", wrong: "false",
			check: "node-1 refuses .* with CLUSTERDOWN",
		}}},
		{"failures/forced", []claim{{
			bug:  "a replica takes over before it has all data",
			file: "machine/cluster/manual_failover.go", right: "uint64(e.manualFailover.masterOffset) == e.data.Offset()",
			wrong: "true",
			check: "the failover began and was abandoned",
		}}},
		{"failures/rolling", []claim{{
			bug:  "a replica counts what its master sends, and does not carry it out",
			file: "internal/part/replication/stream.go", right: "rep.applyStreamCommand(c, argv)",
			check: "no acknowledged write is lost",
		}}},
		{"living/skew", []claim{{
			bug:  "keys that are moved to another master get lost",
			file: "engine/data/dump.go", right: "at != 0 && alreadyExpired(c, at)", wrong: "true",
			check: "all 3000 keys are there",
		}}},
		{"living/hot-slot", []claim{{
			bug:  "hash tags do not count",
			file: "redis/slot/slot.go", right: "Tag(key)", wrong: "key",
			check: "node-2 has all 5000 keys of that slot",
		}}},
		{"living/big-key", []claim{{
			bug:  "MEMORY USAGE leaves the value out",
			file: "engine/data/object.go", right: "int64(n)", wrong: "int64(len(c.Argv[2]))",
			check: "one key of node-2 takes more memory than 1000 small ones",
		}}},
		{"living/odd-setting", []claim{{
			bug:  "CONFIG SET has no effect on new hashes",
			file: "internal/part/core/settings.go", right: `int(s.Int("hash-max-listpack-entries"))`, wrong: "512",
			check: "the same hash still takes at least twice as much on node-2",
		}}},
		{"living/local-cache", []claim{{
			bug:  "INFO does not count calls",
			file: "internal/part/clients/call_stats.go", right: "st.Calls++",
			check: "with the cache less than a tenth of the reads reach the master",
		}}},
		{"living/replace", []claim{{
			bug:  "a master that has lost its slots follows nobody",
			file: "machine/cluster/ownership.go", right: "c.takenFromOurShard > 0", wrong: "false",
			check: "node-1 is an attached replica of node-7",
		}}},
	}
}
