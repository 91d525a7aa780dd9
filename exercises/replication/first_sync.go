package replication

import (
	"context"

	"redislab/exercises/internal/program"
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// firstSyncLesson: what a replica asks for at first, and what it remembers for the next time.
func firstSyncLesson() kit.Exercise {
	return kit.Exercise{
		ID: "replication/first-sync", Chapter: chapterID, Items: []int{174, 178},
		After:    []string{"replication/replica-dies"},
		Topology: func() lab.Topology { return replkit.With(lab.OneToOne(), replkit.SlowLogAll(), replkit.NoReplPings()) },
		Steps: []kit.Step{
			{
				Name:   "blank",
				Answer: expect.Shown(expect.If(expectFullSyncRequested(), "psync-blank"), expect.If(expectPSyncWithOwnID(), "psync-own-id")),
				Checks: []kit.Check{expectFullSyncRequested().For(174), expect.Follows(node2, node1)},
			},
			{
				Name:     "remembered",
				Answer:   expect.Shown(expect.If(replkit.PSyncHasMasterID(), "replid"), expect.If(expectFullSyncRequested(), "none"), expect.If(expectPSyncWithRunID(), "run-id")),
				Do:       expect.Sequence(replkit.StoreRunAndReplID(node1), replkit.MarkLatestPSync),
				Commands: []kit.Cmd{kit.At(node1, "CLIENT KILL TYPE replica")},
				Checks: []kit.Check{
					expect.Follows(node2, node1),
					expectSameReplID(node2, node1).For(178),
					replkit.PSyncHasMasterID().For(178),
				},
			},
			{
				Name:     "forgotten",
				Do:       expect.Sequence(replkit.MarkLatestPSync, replkit.Kill(node2), wipeData(node2)),
				Commands: []kit.Cmd{program.Server(node2)},
				Checks: []kit.Check{
					expect.Follows(node2, node1),
					expectFullSyncRequested().For(174),
					expectSameReplID(node2, node1).For(178),
				},
			},
		},
	}
}

// expectFullSyncRequested expects the latest PSYNC of this step to have asked for a full copy.
func expectFullSyncRequested() kit.Check {
	const en, zh = "node-2 has sent PSYNC ? -1", "node-2 发送了 PSYNC ? -1"
	return replkit.PSyncMatches(en, zh, func(r *kit.Run, id, offset, _ string) error {
		return expect.ErrorIf(r, id != "?" || offset != "-1", "it did not ask for a full copy", "它请求的不是完整数据")
	})
}

// expectPSyncWithRunID expects the latest PSYNC of this step to have had the run_id that StoreIDs stored.
func expectPSyncWithRunID() kit.Check {
	return replkit.PSyncMatches("this time it asked with the run_id", "这次它用 run_id 发起请求", func(r *kit.Run, id, _, _ string) error {
		run := replkit.StoredRunIDVal.Or(r, "")
		return expect.ErrorIf(r, id != run, "the run_id is %s", "run_id 是 %s", run)
	})
}

func expectSameReplID(a, b string) kit.Check {
	return expect.That(a+" has stored the replication id of "+b, a+" 保存了 "+b+" 的复制 ID",
		func(ctx context.Context, r *kit.Run) (string, error) {
			own, _, err := replkit.ReplIDAndOffset(ctx, r, a)
			if err != nil {
				return "", err
			}
			other, _, err := replkit.ReplIDAndOffset(ctx, r, b)
			if err == nil && own != other {
				err = r.Errorf("%s has the id %s", "%s 的 ID 是 %s", b, other)
			}
			return "master_replid:" + own, err
		}).In(expect.SyncWithin)
}
