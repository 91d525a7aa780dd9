package clusterwork

import (
	"context"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

// fourMastersTopology returns the classic cluster after it has grown: node-7 has the lowest 100 slots and no replica. The migration
// barrier prevents replicas from moving there on their own as soon as a master has two.
func fourMastersTopology() lab.Topology {
	t := clusterkit.SixNodes()
	t.Nodes[0].Slots = []view.Slots{{First: 100, Last: clusterkit.FirstSlot2 - 1}}
	t.Nodes = append(t.Nodes, backend.NodeSpec{ID: node7, Cluster: true, Slots: []view.Slots{{First: 0, Last: 99}}})
	return t.With(backend.Directive{Name: clusterkit.MigrationBarrierDirective, Value: "3"}).WithPorts(clusterkit.FirstPort)
}

// removeMasterLesson: a master hands over its slots and leaves. Its replica stays and gets another master.
func removeMasterLesson() kit.Exercise {
	remove := program.DelNode(node3, node1)
	return clusterkit.LessonWithoutFailures(kit.Exercise{
		ID: "clusterwork/shrink", Items: []int{157, 158, 159, 160, 161, 162},
		After:    []string{"clusterwork/grow"},
		Topology: fourMastersTopology,
		Steps: []kit.Step{
			{
				Name:   "empty",
				Answer: answerWhichMasterItFollows,
				Do: expect.Sequence(program.Try(remove),
					clusterkit.MoveInBulk(lab.Move{Count: 2731, From: node3, To: node1}),
					clusterkit.MoveInBulk(lab.Move{Count: 1365, From: node3, To: node7}),
					clusterkit.MoveInBulk(lab.Move{Count: 1265, From: node3, To: node2}),
				),
				Commands: []kit.Cmd{program.Reshard(100, node3, node2)},
				Look:     []kit.Cmd{kit.At(node4, "ROLE"), kit.At(node3, "ROLE")},
				Checks: []kit.Check{
					program.NotEmpty(remove, node3).For(157),
					expect.SlotCount(node3, 0).For(158, 159),
					expect.SlotCount(node1, 5361+2731).For(158), expect.SlotCount(node7, 100+1365).For(158), expect.SlotCount(node2, 5462+1365).For(158),
					expect.Follows(node4, node2).For(161),
				},
			},
			{
				Name:     "replica",
				Commands: []kit.Cmd{kit.At(node4, "CLUSTER REPLICATE {id:node-7}")},
				Look:     []kit.Cmd{kit.At(node4, "INFO replication"), kit.At(node1, "CLUSTER NODES")},
				Checks:   []kit.Check{expect.Follows(node4, node7).For(162)},
			},
			{
				Name:     "leave",
				Commands: []kit.Cmd{remove},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER NODES"), kit.At(node3, "CLUSTER NODES")},
				Checks:   []kit.Check{clusterkit.KnownToOthers(node3, false).For(160), expect.ClusterInfo(node3, "cluster_known_nodes", "1").For(160)},
			},
			{
				Name: "stay",
				Do: expect.Sequence(
					kit.Lines(kit.At(node4, "CONFIG SET "+clusterkit.AllowMigrationDirective+" no")),
					kit.Lines(kit.At(node7, "CONFIG SET "+clusterkit.AllowMigrationDirective+" no")),
					clusterkit.MoveInBulk(lab.Move{Count: 1365, From: node7, To: node1}),
				),
				Answer:   answerWhichMasterItFollows,
				Commands: []kit.Cmd{program.Reshard(100, node7, node1)},
				Look:     []kit.Cmd{kit.At(node4, "ROLE")},
				Checks:   []kit.Check{expect.SlotCount(node7, 0).For(161), expect.SlotCount(node1, 5361+2731+1465).For(161), expect.Follows(node4, node7).For(161)},
			},
		},
	})
}

// answerWhichMasterItFollows returns the master of node-4, whose old master has no slots left.
func answerWhichMasterItFollows(ctx context.Context, r *kit.Run) (string, error) {
	m, err := expect.Member(ctx, r, node4, node4)
	if err != nil {
		return "", err
	}
	return m.MasterID, nil
}
