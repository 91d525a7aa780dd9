package clusterwork

import (
	"context"
	"fmt"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/callopt"
	"redislab/lab/view"
)

// addMasterLesson: a new master joins and gets its share of the slots, and then a replica.
func addMasterLesson() kit.Exercise {
	return clusterkit.LessonWithoutFailures(kit.Exercise{
		ID: "clusterwork/grow", Items: []int{70, 81, 151, 152, 153, 156},
		After:    []string{"clusterwork/reshard"},
		Topology: clusterkit.SixNodes,
		Begin:    clusterkit.StartUnjoined(node7, node8),
		Steps: []kit.Step{
			{
				Name:     "clean",
				Do:       tryAddingNonEmptyNodes,
				Commands: []kit.Cmd{kit.At(node7, "FLUSHALL"), kit.At(node7, "CLUSTER RESET"), kit.At(node8, "CLUSTER RESET")},
				Look:     []kit.Cmd{kit.At(node7, "KEYS *"), kit.At(node8, "CLUSTER NODES")},
				Checks: []kit.Check{
					program.NotEmpty(program.AddNode(node7, node1), node7).For(153),
					program.NotEmpty(program.AddNode(node8, node1), node8).For(153),
					expect.Reply(node7, "0", "DBSIZE").For(153),
					expect.ClusterInfo(node7, "cluster_known_nodes", "1").For(153), expect.ClusterInfo(node8, "cluster_known_nodes", "1").For(153),
				},
			},
			{
				Name:     "join",
				Answer:   expect.AnswerWhen("share", "nothing", servesGet(node7)),
				Commands: []kit.Cmd{program.AddNode(node7, node1)},
				Look:     []kit.Cmd{kit.At(node7, "CLUSTER NODES")},
				Checks: []kit.Check{
					clusterkit.KnownToOthers(node7, true).For(151), program.CheckPasses(node7),
					expect.SlotCount(node7, 0).For(152),
					expect.Moved(node7, node1, "GET", view.KeyIn(clusterkit.FirstSlot1)).For(152),
				},
			},
			{
				Name:   "fill",
				Answer: answerWhatPartMoved,
				Do: expect.Sequence(clusterkit.FillMasters,
					clusterkit.MoveInBulk(lab.Move{Count: 1265, From: node1, To: node7}),
					clusterkit.MoveInBulk(lab.Move{Count: 1366, From: node2, To: node7}),
					clusterkit.MoveInBulk(lab.Move{Count: 1365, From: node3, To: node7}),
				),
				Commands: []kit.Cmd{program.Reshard(100, node1, node7)},
				Look:     []kit.Cmd{kit.At(node7, "DBSIZE"), kit.At(node7, "CLUSTER SLOTS")},
				Checks: []kit.Check{
					expect.SlotCount(node7, 4096).For(70, 151),
					expect.SlotCount(node1, 4096).For(70), expect.SlotCount(node2, 4096).For(70), expect.SlotCount(node3, 4096).For(70),
					expectReadsAreShared().For(81), program.CheckPasses(node1),
				},
			},
			{
				Name:     "replica",
				Commands: []kit.Cmd{kit.AtLab(program.AddNode(node8, node1).Line + " --cluster-slave --cluster-master-id {id:node-7}")},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER NODES"), kit.At(node8, "ROLE")},
				Checks:   []kit.Check{expect.KnowsMaster(node1, node8, node7).For(156), expect.Follows(node8, node7).For(156)},
			},
		},
	})
}

// tryAddingNonEmptyNodes tries to add a node that still has a key, and a node that already knows another one. A node takes a key only while it
// serves the key's slot, so it gets that slot for a moment.
func tryAddingNonEmptyNodes(ctx context.Context, r *kit.Run) error {
	const key = "leftover"
	slot := fmt.Sprint(view.SlotOf(key))
	return expect.Sequence(
		kit.Lines(kit.At(node7, "CONFIG SET "+clusterkit.FullCoverageDirective+" no"), kit.At(node7, "CLUSTER ADDSLOTS "+slot)),
		expect.Await(expect.Reply(node7, "OK", "SET", key, "x").In(expect.GossipWithin)),
		kit.Lines(kit.At(node7, "CLUSTER DELSLOTS "+slot), kit.At(node7, "CONFIG SET "+clusterkit.FullCoverageDirective+" yes")),
		program.Try(program.AddNode(node7, node1)),
		kit.Lines(kit.At(node7, meetNode8Command)),
		expect.Await(expect.ClusterInfo(node8, "cluster_known_nodes", "2")),
		program.Try(program.AddNode(node8, node1)),
	)(ctx, r)
}

// meetNode8Command introduces node-8 to the node where it is typed.
const meetNode8Command = "CLUSTER MEET {host:node-8} {port:node-8}"

// answerWhatPartMoved returns which share of all keys the new master has.
func answerWhatPartMoved(ctx context.Context, r *kit.Run) (string, error) {
	keys, err := expect.Keys(ctx, r, node7)
	switch part := float64(keys.Sum()) / clusterkit.FillKeyCount; {
	case err != nil:
		return "", err
	case part < 0.15:
		return "few", nil
	case part < 0.35:
		return "quarter", nil
	}
	return "most", nil
}

// expectReadsAreShared reads each key once. It expects that the new master answered about a quarter of these
// reads.
func expectReadsAreShared() kit.Check {
	return expect.That(fmt.Sprintf("when a client reads all %d keys, %s answers about a quarter", clusterkit.FillKeyCount, node7),
		fmt.Sprintf("客户端读全部 %d 个键时，约四分之一由 %s 返回", clusterkit.FillKeyCount, node7),
		func(ctx context.Context, r *kit.Run) (string, error) {
			n, err := expect.CallsDuring(ctx, r, node7, "get", func() error {
				return readFilledKeys(callopt.WithCalls(ctx, nil), r) // the counter is the evidence
			})
			share := float64(n) / clusterkit.FillKeyCount
			if err == nil && (share < 0.2 || share > 0.3) {
				err = r.Errorf("a quarter would be %d", "四分之一应为 %d", clusterkit.FillKeyCount/4)
			}
			return r.Say("%d of %d reads", "%[2]d 次读取中的 %[1]d 次", n, clusterkit.FillKeyCount), err
		})
}
