package clusterwork

import (
	"context"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
)

// migrationBarrierLesson: a master with two replicas gives one to a master that has none left.
func migrationBarrierLesson() kit.Exercise {
	return clusterkit.WithLessonDefaults(kit.Exercise{
		ID: "clusterwork/migration-barrier", Items: []int{122},
		After: []string{"clusterwork/failover"},
		Topology: func() lab.Topology { // the barrier keeps the extra replica in its place
			return clusterkit.SixNodesPlusReplica().With(backend.Directive{Name: clusterkit.MigrationBarrierDirective, Value: "2"})
		},
		Steps: []kit.Step{
			{
				Name:     "elect",
				Answer:   expect.AnswerWhen("elected", "too-few", clusterkit.IsMaster(node4)),
				Commands: []kit.Cmd{kit.AtLab("kill " + node3)},
				Checks:   []kit.Check{clusterkit.SlotTakenOver(clusterkit.FirstSlot3, node4).For(122)},
			},
			{
				Name:     "lend",
				Commands: []kit.Cmd{kit.At(node5, "CONFIG SET "+clusterkit.MigrationBarrierDirective+" 1"), kit.At(node7, "CONFIG SET "+clusterkit.MigrationBarrierDirective+" 1")},
				Look:     []kit.Cmd{kit.At(node4, "ROLE"), kit.At(node1, "ROLE")},
				Checks:   []kit.Check{expectReplicaMigrated().For(122)},
			},
		},
	})
}

// expectReplicaMigrated expects node-1 to have one replica left, and node-4 to have the other.
func expectReplicaMigrated() kit.Check {
	return expect.That("node-1 and node-4 now have one replica each", "node-1 和 node-4 现在各有一个从节点",
		func(ctx context.Context, r *kit.Run) (string, error) {
			kept, err := expect.Number(ctx, r, node1, "replication", "connected_slaves")
			if err != nil {
				return "", err
			}
			got, err := expect.Number(ctx, r, node4, "replication", "connected_slaves")
			if err == nil && (kept != 1 || got != 1) {
				err = r.Errorf("each of them should have one", "应该各有一个")
			}
			return r.Say("replicas of node-1: %d, of node-4: %d", "node-1 有 %d 个从节点，node-4 有 %d 个", kept, got), err
		}).In(clusterkit.ElectionTimeout)
}
