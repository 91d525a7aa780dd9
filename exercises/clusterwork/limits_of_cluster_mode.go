package clusterwork

import (
	"context"
	"fmt"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

// clusterRestrictionsLesson: what a single node accepts and a cluster refuses.
func clusterRestrictionsLesson() kit.Exercise {
	// Keys that belong to node-1, each in a different slot.
	one, other, big := view.KeyIn(0), view.KeyIn(1), view.KeyIn(2)
	return clusterkit.LessonWithoutFailures(kit.Exercise{
		ID: "clusterwork/limits", Items: []int{111, 112, 113, 114, 115, 294},
		Topology: clusterkit.SixNodes,
		Steps: []kit.Step{
			{
				Name:     "keys",
				Commands: []kit.Cmd{kit.At(node1, fmt.Sprintf("MSET %s:a 1 %s:b 2", one, one)), kit.At(node1, "MSET a 1 b 2")},
				Checks: []kit.Check{
					expect.Refused(node1, "CROSSSLOT").For(111, 294),
					expect.Get(node1, one+":b", "2").For(111),
				},
			},
			{
				Name: "transaction",
				Answer: func(ctx context.Context, r *kit.Run) (string, error) {
					v, err := expect.Ask(ctx, r, node1, "EXISTS", one)
					return expect.Either(v == "0", "refused", "works"), err
				},
				Commands: []kit.Cmd{kit.At(node1, "MULTI"), kit.At(node1, "SET "+one+" 1"), kit.At(node1, "SET "+other+" 2"), kit.At(node1, "EXEC")},
				Checks:   []kit.Check{expect.Refused(node1, "CROSSSLOT").For(112, 294), expect.NoKey(node1, one).For(112)},
			},
			{
				Name:     "big",
				Commands: []kit.Cmd{kit.At(node1, "HSET "+big+" f1 a f2 b f3 c f4 d f5 e f6 f")},
				Look:     []kit.Cmd{kit.At(node2, "HLEN "+big)},
				Checks: []kit.Check{
					expect.Reply(node1, "6", "HLEN", big).For(113),
					expect.Moved(node2, node1, "HLEN", big).For(113), expect.Moved(node3, node1, "HLEN", big).For(113),
				},
			},
			{
				Name:     "rest",
				Commands: []kit.Cmd{kit.At(node1, "SELECT 1"), kit.At(node6, "CLUSTER REPLICATE {id:node-5}")},
				Checks: []kit.Check{
					expect.ByVersion(version.Valkey90,
						expect.Fails(node1, "ERR SELECT is not allowed in cluster mode", "SELECT", "1"),
						expect.Fails(node1, "ERR DB index is out of range", "SELECT", "1"),
					).Named("node-1 refuses SELECT 1", "node-1 拒绝 SELECT 1").For(114, 294),
					expect.Refused(node6, "ERR").For(115, 294),
				},
			},
		},
	})
}
