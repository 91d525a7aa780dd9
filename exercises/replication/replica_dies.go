package replication

import (
	"context"

	"redislab/exercises/internal/program"
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// replicaDiesLesson: losing a replica affects nobody else, and it catches up when it is back.
func replicaDiesLesson() kit.Exercise {
	return kit.Exercise{
		ID: "replication/replica-dies", Chapter: chapterID, Items: []int{20, 21},
		After:    []string{"replication/first-write"},
		Topology: func() lab.Topology { return replkit.With(lab.OneToMany(2), replkit.EnableDebug()) },
		Steps: []kit.Step{
			{
				Name:     "killed",
				Commands: []kit.Cmd{kit.AtLab("kill " + node2)},
				Checks: []kit.Check{
					expect.Down(node2).For(20),
					expectWritesAndReads(node1, node3).For(20),
					expect.Replicas(node1, 1),
				},
			},
			{
				Name:     "catches-up",
				Do:       expect.Sequence(replkit.FillKeys(node1, "missed", 200, "news"), expect.StoreSyncs(node1)),
				Answer:   replkit.AnswerByResync(node2, node1),
				Commands: []kit.Cmd{program.Server(node2)},
				Checks: []kit.Check{
					expect.Follows(node2, node1).For(21),
					expect.SameData(node1, node2).In(expect.SyncWithin).For(21),
					expect.ReplicaResynced(node2, node1, expect.PartialResync).For(21),
				},
			},
			{
				Name:     "new-disk",
				Do:       expect.Sequence(replkit.Kill(node2), wipeData(node2), expect.StoreSyncs(node1)),
				Answer:   replkit.AnswerByResync(node2, node1),
				Commands: []kit.Cmd{program.Server(node2)},
				Checks: []kit.Check{
					expect.Follows(node2, node1).For(21),
					expect.SameData(node1, node2).In(expect.SyncWithin).For(21),
					expect.ReplicaResynced(node2, node1, expect.FullResync).For(21),
				},
			},
			{
				Name:     "link-only",
				Do:       expect.StoreSyncs(node1),
				Answer:   replkit.AnswerByResync(node2, node1),
				Commands: []kit.Cmd{kit.At(node1, "CLIENT KILL TYPE replica")},
				Checks: []kit.Check{
					expect.ReplicaResynced(node2, node1, expect.PartialResync).For(21),
					expect.ReplicaResynced(node3, node1, expect.PartialResync).For(21),
					expect.SameData(node1, node2).In(expect.SyncWithin).For(21),
				},
			},
		},
	}
}

// expectWritesAndReads expects that a write on one node succeeds and can be read on another.
func expectWritesAndReads(writer, reader string) kit.Check {
	return expect.That("a write on "+writer+" succeeds and can be read on "+reader,
		"在 "+writer+" 上写入成功，并能在 "+reader+" 上读到",
		func(ctx context.Context, r *kit.Run) (string, error) {
			ok, err := expect.Ask(ctx, r, writer, "SET", replkit.ProbeKey, writer)
			if err != nil {
				return "", err
			}
			v, err := expect.Ask(ctx, r, reader, "GET", replkit.ProbeKey)
			if err == nil && v != writer {
				err = r.Errorf("the write has not reached %s", "写入还没有到达 %s", reader)
			}
			return r.Say("%s, then %s", "%s，然后 %s", ok, v), err
		}).In(expect.SyncWithin)
}
