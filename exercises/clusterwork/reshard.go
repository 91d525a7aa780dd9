package clusterwork

import (
	"context"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

// reshardLesson: a thousand slots move to another master while a program keeps writing. Then a single slot moves, first empty
// and then full.
func reshardLesson() kit.Exercise {
	return clusterkit.LessonWithoutFailures(kit.Exercise{
		ID: "clusterwork/reshard", Items: []int{71, 154, 155, 232, 303},
		Topology: clusterkit.SixNodes,
		Steps: []kit.Step{
			{
				Name:     "move",
				Answer:   answerWhatDidTheClientSee,
				Do:       expect.Sequence(clusterkit.StartRedirectedWriter, fillAndCount),
				Commands: []kit.Cmd{program.Reshard(1000, node1, node2)},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER NODES"), kit.At(node1, "DBSIZE"), kit.At(node2, "DBSIZE")},
				Checks: []kit.Check{
					expect.SlotCount(node1, 4461).For(154, 155), expect.SlotCount(node2, 6462).For(154, 155),
					expect.HasSlot(node2, 999).For(154),
					expectAllKeysThere().For(303),
					clusterkit.NoFailedWrites(0).For(154, 232), clusterkit.NoWritesLost().For(154, 232),
				},
			},
			{
				Name:   "cost",
				Answer: expect.AnswerWhen("keys", "alike", fullSlotCostsMore),
				Do:     moveSlotEmptyAndFull,
				Look:   []kit.Cmd{kit.At(node1, fmt.Sprint("CLUSTER COUNTKEYSINSLOT ", measuredSlot)), kit.At(node2, "INFO commandstats")},
				Checks: []kit.Check{
					expectEachKeyIsSent().For(71),
					expect.Reply(node1, fmt.Sprint(keysInSlot), "CLUSTER", "COUNTKEYSINSLOT", fmt.Sprint(measuredSlot)),
				},
			},
		},
	})
}

// fillAndCount is like fill, but counts the keys that the cluster already has.
func fillAndCount(ctx context.Context, r *kit.Run) error {
	keys, err := expect.Keys(ctx, r, clusterkit.Masters()...)
	if err != nil {
		return err
	}
	return clusterkit.Pipeline(ctx, r, clusterkit.FillKeyCount-keys.Sum(), func(p redis.Pipeliner, i int) { p.Set(ctx, clusterkit.FillKeyName(i), i, 0) })
}

// readFilledKeys reads the keys that fill wrote.
func readFilledKeys(ctx context.Context, r *kit.Run) error {
	return clusterkit.Pipeline(ctx, r, clusterkit.FillKeyCount, func(p redis.Pipeliner, i int) { p.Get(ctx, clusterkit.FillKeyName(i)) })
}

const (
	measuredSlot = 1000 // the lowest slot that node-1 has left; it is still empty
	keysInSlot   = 2000 // number of keys to write to it
)

// slotMoveCost is the cost of moving a slot: the number of keys that arrived, and the time.
type slotMoveCost struct {
	keys int64
	took time.Duration
}

func (m slotMoveCost) String() string { return m.took.Round(100 * time.Microsecond).String() }

const (
	emptySlotCostVal kit.Key[slotMoveCost] = "empty-slot"
	fullSlotCostVal  kit.Key[slotMoveCost] = "full-slot"
)

// moveSlotEmptyAndFull moves a slot to node-2 and back, first empty and then with keys.
func moveSlotEmptyAndFull(ctx context.Context, r *kit.Run) error {
	tag := view.KeyIn(measuredSlot)
	return expect.Sequence(
		moveSlotAndBack(emptySlotCostVal, "moving one slot, empty", "迁移一个空槽"),
		func(ctx context.Context, r *kit.Run) error {
			return clusterkit.Pipeline(ctx, r, keysInSlot, func(p redis.Pipeliner, i int) { p.Set(ctx, fmt.Sprint(tag, i), i, 0) })
		},
		moveSlotAndBack(fullSlotCostVal, "moving one slot with 2000 keys", "迁移一个有 2000 个键的槽"),
	)(ctx, r)
}

// moveSlotAndBack returns a part of a Step.Do that moves the slot to node-2 and back. It only measures the first move.
func moveSlotAndBack(key kit.Key[slotMoveCost], en, zh string) func(context.Context, *kit.Run) error {
	slots := []view.Slots{{First: measuredSlot, Last: measuredSlot}}
	return func(ctx context.Context, r *kit.Run) (err error) {
		var m slotMoveCost
		m.keys, err = expect.CallsDuring(ctx, r, node2, clusterkit.RestoreCommand, func() error {
			from := r.Lab.Clock().Now()
			_, err := r.Lab.MoveSlots(ctx, lab.Move{To: node2, Slots: slots})
			m.took = r.Lab.Clock().Now().Sub(from)
			return err
		})
		if err != nil {
			return err
		}
		key.Set(r, m)
		r.Measure(en, zh, m.took)
		_, err = r.Lab.MoveSlots(ctx, lab.Move{To: node1, Slots: slots})
		return err
	}
}

func expectEachKeyIsSent() kit.Check {
	return expect.That("node-2 was sent no key for the empty slot, and 2000 for the full one", "迁移空槽时 node-2 没有收到键，槽里有键时收到 2000 个",
		func(_ context.Context, r *kit.Run) (string, error) {
			empty, full := emptySlotCostVal.Or(r, slotMoveCost{}), fullSlotCostVal.Or(r, slotMoveCost{})
			return r.Say("keys received: %d for the empty slot, %d for the full one", "收到的键：空槽 %d 个，满槽 %d 个",
					empty.keys, full.keys),
				expect.ErrorIf(r, empty.keys != 0 || full.keys != keysInSlot, "0 and %d keys are expected", "应为 0 个和 %d 个键", keysInSlot)
		})
}

func fullSlotCostsMore(_ context.Context, r *kit.Run) (bool, error) {
	return fullSlotCostVal.Or(r, slotMoveCost{}).keys > emptySlotCostVal.Or(r, slotMoveCost{}).keys, nil
}

// expectAllKeysThere expects all masters together to have as many keys as were written.
func expectAllKeysThere() kit.Check {
	return expect.That(fmt.Sprintf("the masters still have %d keys in total", clusterkit.FillKeyCount), fmt.Sprintf("三个主节点仍然一共有 %d 个键", clusterkit.FillKeyCount),
		func(ctx context.Context, r *kit.Run) (string, error) {
			keys, err := expect.Keys(ctx, r, clusterkit.Masters()...)
			if err == nil && keys.Sum() != clusterkit.FillKeyCount {
				err = r.Errorf("together they have %d", "一共有 %d 个", keys.Sum())
			}
			return keys.String(), err
		})
}

// answerWhatDidTheClientSee waits for a redirection, because the program may be slower than the cluster.
func answerWhatDidTheClientSee(ctx context.Context, r *kit.Run) (string, error) {
	_, failed, err := clusterkit.WriterOutages(r)
	if err != nil || len(failed) > 0 {
		return "errors", err
	}
	return "redirected", r.Until(ctx, expect.GossipWithin, r.Say("the program is redirected", "程序被重定向"), func(context.Context) error {
		if seen, _, err := clusterkit.WriterOutages(r); err != nil || seen.Redirects > 0 {
			return err
		}
		return r.Errorf("no redirection yet", "还没有重定向")
	})
}
