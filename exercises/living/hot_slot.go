package living

import (
	"context"
	"fmt"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

// Many keys with the same hash tag are in one slot.
const (
	hotSlotNumber = 2001 // none of the other keys is in this slot
	hotKeyCount   = 5000
)

const hotTagVal kit.Key[string] = "hot-tag"

// hotSlotLesson: most keys have the same hash tag. A slot can be moved but not divided.
func hotSlotLesson() kit.Exercise {
	return clusterkit.LessonWithoutFailures(kit.Exercise{
		ID: "living/hot-slot", Items: []int{318, 322},
		After:    []string{"living/skew"},
		Topology: clusterkit.SixNodes,
		Begin: func(_ context.Context, r *kit.Run) error {
			hotTagVal.Set(r, view.KeyIn(hotSlotNumber))
			return nil
		},
		Steps: []kit.Step{
			{
				Name:     "move",
				Answer:   answerWhoHasTheLoad,
				Do:       expect.Sequence(writeWithOneTag, clusterkit.FillMasters, moveColdSlots(node2)),
				Commands: []kit.Cmd{program.Reshard(100, node1, node2)},
				Look: []kit.Cmd{
					kit.At(node1, "DBSIZE"), kit.At(node2, "DBSIZE"), kit.At(node1, "CLUSTER KEYSLOT {val:hot-tag}"),
					kit.At(node1, fmt.Sprint("CLUSTER COUNTKEYSINSLOT ", hotSlotNumber)),
				},
				Checks: []kit.Check{expect.SlotCount(node1, 2731), expectTaggedKeysInOneSlot().For(318)},
			},
			{
				Name:     "tags",
				Do:       expect.Sequence(writeWithManyTags, moveColdSlots(node1)),
				Commands: []kit.Cmd{program.Reshard(100, node2, node1)},
				Look:     []kit.Cmd{kit.At(node1, "DBSIZE"), kit.At(node2, "DBSIZE"), kit.At(node3, "DBSIZE")},
				Checks:   []kit.Check{expect.SlotCount(node1, 5461), expectEvenKeys(hotKeyCount+clusterkit.FillKeyCount).For(318, 322)},
				Pitfalls: []kit.Pitfall{
					{Name: "one-tag-again", Commands: []kit.Cmd{
						kit.At(node2, `EVAL "for i = 1, 5000 do redis.call('SET', KEYS[1] .. i, i) end" 1 {val:hot-tag}`),
						program.Reshard(100, node2, node1),
					}},
					{Name: "deleted", Commands: []kit.Cmd{kit.At(node3, "FLUSHALL"), program.Reshard(100, node2, node1)}},
				},
			},
		},
	})
}

// writeWithOneTag writes the keys of one shop, all with its tag.
func writeWithOneTag(ctx context.Context, r *kit.Run) error {
	tag := hotTagVal.Or(r, "")
	return clusterkit.Pipeline(ctx, r, hotKeyCount, func(p redis.Pipeliner, i int) { p.Set(ctx, fmt.Sprint(tag, ":", i), i, 0) })
}

// writeWithManyTags writes the same data with the order's number as the tag, and deletes the old keys.
func writeWithManyTags(ctx context.Context, r *kit.Run) error {
	tag := hotTagVal.Or(r, "")
	return clusterkit.Pipeline(ctx, r, hotKeyCount, func(p redis.Pipeliner, i int) {
		p.Set(ctx, fmt.Sprintf("shop:{%d}", i), i, 0)
		p.Del(ctx, fmt.Sprint(tag, ":", i))
	})
}

// expectTaggedKeysInOneSlot expects all keys with the tag to be on node-2, in one slot.
func expectTaggedKeysInOneSlot() kit.Check {
	return expect.That("node-2 has all 5000 keys of that slot", "这个槽的 5000 个键都在 node-2 上", func(ctx context.Context, r *kit.Run) (string, error) {
		n, err := r.Lab.MustNode(node2).Client().ClusterCountKeysInSlot(ctx, hotSlotNumber).Result()
		if err != nil {
			return "", err
		}
		seen := r.Say("%s", "%s 个键", kit.Count(n, "key", "keys"))
		if n < hotKeyCount {
			return seen, r.Errorf("%s missing", "还缺 %s 个键", kit.Count(hotKeyCount-n, "key is", "keys are"))
		}
		if each, err := expect.Keys(ctx, r, clusterkit.Masters()...); err == nil {
			r.Measure("keys on node-1, node-2 and node-3", "node-1、node-2 和 node-3 的键数", fmt.Sprintf("%d, %d, %d", each[node1], each[node2], each[node3]))
		}
		return seen, nil
	})
}

func answerWhoHasTheLoad(ctx context.Context, r *kit.Run) (string, error) {
	each, err := expect.Keys(ctx, r, clusterkit.Masters()...)
	switch {
	case each[node2] > each[node1]+hotKeyCount/2:
		return "moved", err
	case each[node1] > each[node2]+hotKeyCount/2:
		return "stays", err
	}
	return "halved", err
}

// moveColdSlots moves half of node-1's original slots, except 100 with the hot one among them, which the learner moves.
func moveColdSlots(to string) expect.Action {
	return clusterkit.MoveInBulk(lab.Move{To: to, Slots: []view.Slots{{First: 0, Last: 1999}, {First: 2100, Last: 2729}}})
}
