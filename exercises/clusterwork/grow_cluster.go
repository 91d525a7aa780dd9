package clusterwork

import (
	"context"
	"fmt"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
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
					expectLabCommandRefused("add-node "+node7, "keys: 1").For(153), expectLabCommandRefused("add-node "+node8, "other nodes that it knows: 1").For(153),
					expect.Reply(node7, "0", "DBSIZE").For(153),
					expect.ClusterInfo(node7, "cluster_known_nodes", "1").For(153), expect.ClusterInfo(node8, "cluster_known_nodes", "1").For(153),
				},
			},
			{
				Name:     "join",
				Answer:   expect.AnswerWhen("share", "nothing", servesGet(node7)),
				Commands: []kit.Cmd{kit.AtLab("add-node " + node7)},
				Look:     []kit.Cmd{kit.At(node7, "CLUSTER NODES")},
				Checks: []kit.Check{
					clusterkit.KnownToOthers(node7, true).For(151),
					expect.SlotCount(node7, 0).For(152),
					expect.Moved(node7, node1, "GET", lab.KeyIn(clusterkit.FirstSlot1)).For(152),
				},
			},
			{
				Name:   "fill",
				Answer: answerWhatPartMoved,
				Do:     clusterkit.FillMasters,
				Commands: []kit.Cmd{
					kit.AtLab("reshard 1365 " + node1 + " " + node7), kit.AtLab("reshard 1366 " + node2 + " " + node7), kit.AtLab("reshard 1365 " + node3 + " " + node7),
				},
				Look: []kit.Cmd{kit.At(node7, "DBSIZE"), kit.At(node7, "CLUSTER SLOTS")},
				Checks: []kit.Check{
					expect.SlotCount(node7, 4096).For(70, 151),
					expect.SlotCount(node1, 4096).For(70), expect.SlotCount(node2, 4096).For(70), expect.SlotCount(node3, 4096).For(70),
					expectReadsAreShared().For(81),
				},
			},
			{
				Name:     "replica",
				Do:       joinAsReplica,
				Commands: []kit.Cmd{kit.At(node8, "CLUSTER REPLICATE {id:node-7}")},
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
	slot := fmt.Sprint(lab.SlotOf(key))
	return expect.Sequence(
		kit.Lines(kit.At(node7, "CONFIG SET "+clusterkit.FullCoverageDirective+" no"), kit.At(node7, "CLUSTER ADDSLOTS "+slot)),
		expect.Await(expect.Reply(node7, "OK", "SET", key, "x").In(expect.GossipWithin)),
		kit.Lines(kit.At(node7, "CLUSTER DELSLOTS "+slot), kit.At(node7, "CONFIG SET "+clusterkit.FullCoverageDirective+" yes")),
		tryLabCommand("add-node "+node7),
		kit.Lines(kit.At(node7, meetNode8Command)),
		expect.Await(expect.ClusterInfo(node8, "cluster_known_nodes", "2")),
		tryLabCommand("add-node "+node8),
	)(ctx, r)
}

// meetNode8Command introduces node-8 to the node where it is typed.
const meetNode8Command = "CLUSTER MEET {host:node-8} {port:node-8}"

// tryLabCommand returns a Step.Do that runs a command which may fail, and stores the result.
func tryLabCommand(line string) func(context.Context, *kit.Run) error {
	return func(ctx context.Context, r *kit.Run) error {
		result := r.Say("done", "已完成")
		if err := r.Lab.Do(ctx, line); err != nil {
			result = err.Error()
		}
		kit.Key[string](line).Set(r, result)
		return nil
	}
}

// expectLabCommandRefused expects that a command run by tryLabCommand failed for this reason.
func expectLabCommandRefused(line, why string) kit.Check {
	return expect.That(fmt.Sprintf("the lab's attempt at %q was refused: %s", line, why), fmt.Sprintf("实验环境执行 %q 被拒绝：%s", line, why),
		func(_ context.Context, r *kit.Run) (string, error) {
			result, err := kit.Key[string](line).Get(r)
			if err == nil && !strings.Contains(result, why) {
				err = r.Errorf("the reason is not %q", "原因不是 %q", why)
			}
			return result, err
		})
}

// joinAsReplica adds node-8 and introduces it to node-7, because a node can only follow a node that it knows.
func joinAsReplica(ctx context.Context, r *kit.Run) error {
	return expect.Sequence(
		kit.Lines(kit.AtLab("add-node "+node8), kit.At(node7, meetNode8Command)),
		expect.Await(expect.Considers(node8, node7, lab.HealthOK)),
	)(ctx, r)
}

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
			n, err := expect.CallsDuring(ctx, r, node7, "get", func() error { return readFilledKeys(ctx, r) })
			share := float64(n) / clusterkit.FillKeyCount
			if err == nil && (share < 0.2 || share > 0.3) {
				err = r.Errorf("a quarter would be %d", "四分之一应为 %d", clusterkit.FillKeyCount/4)
			}
			return r.Say("%d of %d reads", "%d 次（共 %d 次读取）", n, clusterkit.FillKeyCount), err
		})
}
