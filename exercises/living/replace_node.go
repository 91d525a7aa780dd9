package living

import (
	"context"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

// replaceNodeLesson: a new machine takes the place of an old one, without moving any slots.
func replaceNodeLesson() kit.Exercise {
	return clusterkit.WithLessonDefaults(kit.Exercise{
		ID: "living/replace", Items: []int{340},
		After:    []string{"failures/rolling", "clusterwork/grow"},
		Topology: clusterkit.SixNodes,
		Begin:    clusterkit.StartUnjoined(node7),
		Steps: []kit.Step{
			{
				Name:     "join",
				Do:       clusterkit.StartWriter,
				Commands: []kit.Cmd{program.AddNode(node7, node1)},
				Look:     []kit.Cmd{kit.At(node7, "CLUSTER NODES")},
				Checks:   []kit.Check{clusterkit.KnownToOthers(node7, true).For(340), expect.ClusterInfo(node7, "cluster_known_nodes", "7")},
			},
			{
				Name:     "copy",
				Commands: []kit.Cmd{kit.At(node7, "CLUSTER REPLICATE {id:node-1}")},
				Look:     []kit.Cmd{kit.At(node7, "ROLE"), kit.At(node1, "INFO replication")},
				Checks: []kit.Check{
					expect.Follows(node7, node1).In(clusterkit.ElectionTimeout).For(340),
					expect.KnowsMaster(node1, node7, node1), expect.KnowsMaster(node2, node7, node1), expect.KnowsMaster(node3, node7, node1),
				},
			},
			{
				Name:     "switch",
				Answer:   expect.AnswerWhen("none", "all", noKeysMoved),
				Commands: []kit.Cmd{kit.At(node7, "CLUSTER FAILOVER")},
				Look:     []kit.Cmd{kit.At(node7, "CLUSTER NODES")},
				Checks:   []kit.Check{clusterkit.SlotTakenOver(clusterkit.FirstSlot1, node7).For(340), expect.Follows(node1, node7).In(clusterkit.ElectionTimeout), clusterkit.NoFailedWrites(0).For(340)},
				Pitfalls: []kit.Pitfall{{Name: "kill-it", Commands: []kit.Cmd{kit.AtLab("kill " + node1)}}},
			},
			{
				Name:     "leave",
				Commands: []kit.Cmd{program.DelNode(node1, node2)},
				Look:     []kit.Cmd{kit.At(node2, "CLUSTER NODES")},
				Checks:   []kit.Check{clusterkit.KnownToOthers(node1, false).For(340), clusterkit.NoFailedWrites(0).For(340), clusterkit.NoWritesLost().For(340)},
			},
		},
	})
}

// noKeysMoved reports whether node-7 received no single keys, as it does when slots move.
func noKeysMoved(ctx context.Context, r *kit.Run) (bool, error) {
	n, err := expect.Calls(ctx, r, node7, clusterkit.RestoreCommand)
	return n == 0, err
}
