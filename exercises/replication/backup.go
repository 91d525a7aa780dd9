package replication

import (
	"context"
	"fmt"

	"redislab/exercises/internal/program"
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// backupLesson: the data survives the loss of the master's machine.
func backupLesson() kit.Exercise {
	return kit.Exercise{
		ID: "replication/backup", Chapter: chapterID, Items: []int{13},
		After:    []string{"replication/first-write"},
		Topology: func() lab.Topology { return replkit.With(lab.OneToOne(), replkit.EnableDebug()) },
		Steps: []kit.Step{
			{
				Name:     "copy",
				Do:       replkit.FillKeys(node1, "order", 300, "paid"),
				Commands: []kit.Cmd{kit.At(node1, "SET order:last 300")},
				Pitfalls: []kit.Pitfall{{Name: "flush", Fatal: true, Commands: []kit.Cmd{kit.At(node1, "FLUSHALL")}}},
				Checks: []kit.Check{
					expect.Keeps(node1, "order:299"),
					expect.Get(node2, "order:last", "300").For(13),
					expect.Get(node2, "order:299", "paid").For(13),
					expect.SameData(node1, node2).In(expect.SyncWithin).For(13),
				},
			},
			{
				Name:     "destroyed",
				Do:       expect.Sequence(expect.CaughtUp(node1, node2), replkit.Kill(node1), wipeData(node1)),
				Answer:   answerWhatIsLeft,
				Commands: []kit.Cmd{kit.At(node2, "REPLICAOF NO ONE"), kit.At(node2, "SET order:next 301")},
				Pitfalls: []kit.Pitfall{{Name: "restart-first", Fatal: true, Commands: []kit.Cmd{kit.AtLab("restart " + node1), replkit.WaitForSync()}}},
				Checks: []kit.Check{
					expect.Keeps(node2, "order:299").For(13),
					expect.Down(node1),
					expect.Role(node2, "master").For(13),
					expect.Get(node2, "order:next", "301").For(13),
				},
			},
			{
				Name: "rebuilt",
				Commands: []kit.Cmd{
					program.Server(node1),
					replkit.ReplicaOf(node1, node2),
				},
				Pitfalls: []kit.Pitfall{
					{Name: "wrong-direction", Fatal: true, Commands: []kit.Cmd{kit.AtLab("restart " + node1), replkit.ReplicaOf(node2, node1), replkit.WaitForSync()}},
					{Name: "flush", Fatal: true, Commands: []kit.Cmd{kit.At(node2, "FLUSHALL")}},
				},
				Checks: []kit.Check{
					expect.Keeps(node2, "order:299"),
					expect.Follows(node1, node2).For(13),
					expect.Get(node1, "order:next", "301").In(expect.SyncWithin).For(13),
					expect.SameData(node1, node2).In(expect.SyncWithin).For(13),
				},
			},
		},
	}
}

func answerWhatIsLeft(ctx context.Context, r *kit.Run) (string, error) {
	count := []string{"EXISTS"}
	for i := range 300 {
		count = append(count, fmt.Sprintf("order:%d", i))
	}
	left, err := expect.Ask(ctx, r, node2, count...)
	switch left {
	case "0":
		return "none", err
	case "300":
		return "all", err
	}
	return "saved", err
}
