package replication

import (
	"context"

	"redislab/exercises/internal/program"
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/say"
)

const (
	requestedIDVal      kit.Key[string] = "asked-with"
	lastSharedOffsetVal kit.Key[int64]  = "last-shared" // the offset up to which the replicas have the same history as their master
)

// promotionLesson: how a replication history continues under a new master (PSYNC2).
func promotionLesson() kit.Exercise {
	return kit.Exercise{
		ID: "replication/promotion", Chapter: chapterID, Items: []int{175, 189, 191},
		After: []string{"replication/when-full", "replication/restarts"},
		Topology: func() lab.Topology {
			return replkit.With(lab.OneToMany(2), replkit.SlowLogAll(), replkit.NoReplPings(), replkit.EnableDebug(), replkit.NoAutoSave())
		},
		Steps: []kit.Step{
			{
				Name: "leave-and-return",
				Answer: expect.Shown(expect.If(expectPSyncWithOwnID(), "own-id"),
					expect.If(expectFullSyncRequested(), "blank"), expect.If(replkit.PSyncHasMasterID(), "master-id")),
				Do:       expect.Sequence(replkit.WriteHundredKeys(), replkit.MarkLatestPSync, expect.StoreSyncs(node1)),
				Commands: []kit.Cmd{kit.At(node2, "REPLICAOF NO ONE"), replkit.ReplicaOf(node2, node1)},
				Checks: []kit.Check{
					expectPSyncWithOwnID().For(175),
					expect.ReplicaResynced(node2, node1, expect.FullResync).For(175),
					expect.Follows(node2, node1),
				},
			},
			{
				Name:   "sibling",
				Answer: replkit.AnswerByResync(node3, node2),
				Do: expect.Sequence(expect.CaughtUp(node1, node2, node3), replkit.StoreRunAndReplID(node1), storeOffset(lastSharedOffsetVal),
					replkit.Kill(node1), expect.StoreSyncs(node2)),
				Commands: []kit.Cmd{kit.At(node2, "REPLICAOF NO ONE"), replkit.ReplicaOf(node3, node2), kit.At(node2, "SET new era")},
				Checks: []kit.Check{
					expect.Follows(node3, node2),
					expect.ReplicaResynced(node3, node2, expect.PartialResync).For(175, 189),
					expectSameReplID(node3, node2).For(189),
					expect.Get(node3, "new", "era"),
					expect.SameData(node2, node3).In(expect.SyncWithin),
				},
			},
			{
				Name: "two-ids",
				Answer: expect.Shown(
					expect.If(replkit.PSyncAnswered("old id, shared byte", false), "shared").And(replkit.PSyncAnswered("old id, later byte", true)),
					expect.If(replkit.PSyncAnswered("old id, shared byte", false), "all").And(replkit.PSyncAnswered("old id, later byte", false)),
					expect.If(replkit.PSyncAnswered("old id, shared byte", true), "none").And(replkit.PSyncAnswered("old id, later byte", true))),
				Do:   psyncWithOldID,
				Look: []kit.Cmd{kit.At(node2, "INFO replication"), kit.At(node3, "INFO replication")},
				Checks: []kit.Check{
					expectOldIDKept("node-2 has a new id, and the dead master's as its second, up to the last shared byte",
						"node-2 有了新 ID，并把宕机主节点的 ID 作为第二个 ID，有效到最后一个共有字节", node2).For(191),
					replkit.PSyncAnswered("old id, shared byte", false).For(191).Named(
						"the old id is valid for the last shared byte", "旧 ID 对最后一个共有字节有效"),
					replkit.PSyncAnswered("old id, later byte", true).For(191).Named(
						"the old id isn't valid for the next byte", "旧 ID 对下一个字节无效"),
				},
			},
			{
				Name: "old-master",
				Do:   expect.StoreSyncs(node2),
				Commands: []kit.Cmd{
					program.Server(node1),
					replkit.ReplicaOf(node1, node2),
				},
				Checks: []kit.Check{
					expect.Follows(node1, node2),
					expect.ReplicaResynced(node1, node2, expect.FullResync).For(175),
					expect.Get(node1, "new", "era"),
					expect.SameData(node2, node1).In(expect.SyncWithin),
				},
			},
		},
	}
}

// expectPSyncWithOwnID expects the returning replica to have asked with its own replication ID, not with "?" and not with the master's ID.
func expectPSyncWithOwnID() kit.Check {
	return replkit.PSyncMatches("node-2 asked with an id of its own, not with ? -1", "node-2 用自己的 ID 发起请求，而不是 ? -1",
		func(r *kit.Run, id, offset, master string) error {
			requestedIDVal.Set(r, "PSYNC "+id+" "+offset)
			return expect.ErrorIf(r, !replkit.IDPattern.MatchString(id) || id == master, "this is not an id of its own", "这不是它自己的 ID")
		})
}

// psyncWithOldID sends two requests with the dead master's ID to the promoted node: one for the first byte after the common history,
// and one for the byte after that.
func psyncWithOldID(ctx context.Context, r *kit.Run) error {
	old, err := replkit.StoredReplIDVal.Get(r)
	if err != nil {
		return err
	}
	upto, err := expect.Number(ctx, r, node2, "replication", "second_repl_offset")
	if err != nil {
		return err
	}
	for attempt, offset := range map[string]int64{"old id, shared byte": upto, "old id, later byte": upto + 1} {
		rep, err := replkit.PSyncWithoutHandshake(ctx, r, node2, old, offset)
		if err != nil {
			return err
		}
		replkit.WasFullResyncVal(attempt).Set(r, rep.Full)
		replkit.PSyncRequestVal(attempt).Set(r, say.Textf("PSYNC %.8s… %d, with the old id and second_repl_offset:%d",
			"PSYNC %.8s… %d（旧 ID，second_repl_offset:%d）", old, offset, upto))
	}
	return nil
}
