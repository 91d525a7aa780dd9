package replication

import (
	"context"
	"fmt"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// replicaReadsLesson: replicas can serve reads instead of the master, if the client sends the reads to them.
func replicaReadsLesson() kit.Exercise {
	return kit.Exercise{
		ID: "replication/reads", Chapter: chapterID, Items: []int{14, 15, 171},
		After:    []string{"replication/first-write"},
		Topology: func() lab.Topology { return lab.OneToMany(2) },
		Steps: []kit.Step{
			{
				Name: "myth",
				Answer: expect.Shown(expect.If(expectReadsServedBy(120, 0, 0), "none"),
					expect.If(expectReadsServedBy(40, 40, 40), "some"), expect.If(expectReadsServedBy(0, 60, 60), "all")),
				Do: expect.Sequence(kit.Lines(kit.At(node1, "SET page home")),
					expect.CaughtUp(node1, node2, node3), spreadReadsOver(node1)),
				Checks: []kit.Check{expectReadsServedBy(120, 0, 0).For(171), expect.Get(node2, "page", "home")},
			},
			{
				Name:     "ask",
				Commands: []kit.Cmd{kit.At(node2, "GET page"), kit.At(node3, "GET page")},
				Checks: []kit.Check{
					expect.Called(node2, "get", 1).For(14),
					expect.Called(node3, "get", 1).For(14),
				},
			},
			{
				Name:   "spread",
				Do:     spreadReadsOver(node1, node2, node3),
				Checks: []kit.Check{expectReadsServedBy(40, 40, 40).For(14), expect.Get(node3, "page", "home")},
			},
			{
				Name:     "third",
				Do:       addEmptyNode,
				Commands: []kit.Cmd{replkit.ReplicaOf(node4, node1)},
				Checks: []kit.Check{
					expect.Replicas(node1, 3).For(15),
					expect.Get(node4, "page", "home").For(14, 15),
				},
			},
		},
	}
}

func readsServedVal(node string) kit.Key[int64] { return kit.Key[int64]("reads:" + node) }

// spreadReadsOver returns an action that sends 120 GETs to the nodes in turn and stores how many each node served.
func spreadReadsOver(nodes ...string) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		served, err := callsDuring(ctx, r, "get", func(ctx context.Context, r *kit.Run) error {
			for i := range 120 {
				if _, err := expect.Ask(ctx, r, nodes[i%len(nodes)], "GET", "page"); err != nil {
					return err
				}
			}
			return nil
		})
		for i, id := range []string{node1, node2, node3} {
			replkit.StoreAndShow(r, readsServedVal(id), "GETs served by "+id, id+" 执行的 GET 数", served[i])
		}
		return err
	}
}

func expectReadsServedBy(m, a, b int64) kit.Check {
	return expect.That(fmt.Sprintf("of 120 reads the master served %d, node-2 %d, node-3 %d", m, a, b),
		fmt.Sprintf("120 次读取中，主节点执行 %d 次，node-2 %d 次，node-3 %d 次", m, a, b),
		func(_ context.Context, r *kit.Run) (string, error) {
			got := [3]int64{readsServedVal(node1).Or(r, -1), readsServedVal(node2).Or(r, -1), readsServedVal(node3).Or(r, -1)}
			return r.Say("GETs served: node-1 %d, node-2 %d, node-3 %d", "执行的 GET：node-1 %d 次，node-2 %d 次，node-3 %d 次",
					got[0], got[1], got[2]),
				expect.ErrorIf(r, got != [3]int64{m, a, b}, "expected %d, %d, %d", "应为 %d, %d, %d", m, a, b)
		})
}
