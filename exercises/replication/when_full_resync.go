package replication

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/say"
)

// fullResyncReasonsLesson: the two reasons for a full resynchronisation.
func fullResyncReasonsLesson() kit.Exercise {
	return kit.Exercise{
		ID: "replication/when-full", Chapter: chapterID, Items: []int{188},
		After: []string{"replication/backlog-size"},
		Topology: func() lab.Topology {
			return replkit.With(lab.OneToOne(), replkit.NoReplPings(), replkit.EnableDebug()).With(backend.Directive{Name: "repl-backlog-size", Value: "16kb"})
		},
		Steps: []kit.Step{
			{
				Name: "wrong-id",
				Do: expect.Sequence(kit.Lines(kit.At(node1, "SET some history")), expect.StoreSyncs(node1),
					tryPSync("stranger", strings.Repeat("c0ffee12", 5), offsetPastEnd(1))),
				Answer: replkit.AnswerByPSyncReply("stranger", "fullresync", "continue"),
				Checks: []kit.Check{replkit.PSyncAnswered("stranger", true).For(188), expect.Resynced(node1, 1, 0)},
			},
			{
				Name: "too-old",
				Do: expect.Sequence(overflowBacklog(), expect.StoreSyncs(node1),
					tryPSync("old", "", func(int64) int64 { return 1 }), tryPSync("fresh", "", offsetPastEnd(-999))),
				Answer: replkit.AnswerByPSyncReply("old", "fullresync", "continue"),
				Checks: []kit.Check{
					replkit.PSyncAnswered("old", true).For(188), replkit.PSyncAnswered("fresh", false).For(188),
					expect.Resynced(node1, 1, 1),
				},
			},
			{
				Name:   "from-the-future",
				Do:     expect.Sequence(expect.StoreSyncs(node1), tryPSync("next", "", offsetPastEnd(1)), tryPSync("future", "", offsetPastEnd(100))),
				Answer: replkit.AnswerByPSyncReply("future", "fullresync", "continue"),
				Checks: []kit.Check{
					replkit.PSyncAnswered("next", false).For(188), replkit.PSyncAnswered("future", true).For(188),
					expect.Resynced(node1, 1, 1),
				},
			},
			{
				Name:     "new-history",
				Do:       expect.StoreSyncs(node1),
				Commands: []kit.Cmd{kit.At(node1, "DEBUG CHANGE-REPL-ID"), kit.At(node1, "CLIENT KILL TYPE replica")},
				Checks: []kit.Check{
					expect.ReplicaResynced(node2, node1, expect.FullResync).For(188),
					expect.Follows(node2, node1), expectSameReplID(node2, node1),
				},
			},
		},
	}
}

// tryPSync returns an action that sends a PSYNC as a fake replica and stores the reply. An empty ID stands for the master's own, and
// offset gets the end of the master's stream.
func tryPSync(attempt, id string, offset func(end int64) int64) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		master, end, err := replkit.ReplIDAndOffset(ctx, r, node1)
		if err != nil {
			return err
		}
		id, at := cmp.Or(id, master), offset(end)
		rep, err := replkit.PSyncWithoutHandshake(ctx, r, node1, id, at)
		if err != nil {
			return fmt.Errorf("PSYNC %s %d: %w", id, at, err)
		}
		replkit.WasFullResyncVal(attempt).Set(r, rep.Full)
		replkit.PSyncRequestVal(attempt).Set(r, say.Textf("PSYNC %.8s… %d, with the master at %.8s… %d",
			"PSYNC %.8s… %d（主节点位于 %.8s… %d）", id, at, master, end))
		request := fmt.Sprintf("PSYNC %.8s… %d →", id, at)
		r.Measure(request, request, replkit.PSyncReplyWord(rep.Full))
		return nil
	}
}

// offsetPastEnd returns the offset that lies n bytes after the end, for tryPSync.
func offsetPastEnd(n int64) func(end int64) int64 { return func(end int64) int64 { return end + n } }
