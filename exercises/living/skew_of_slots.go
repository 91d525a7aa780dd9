package living

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

const skewedSlotCount = 3000

// slotSkewLesson: one master has more than half of the slots. Only the operator can change that.
func slotSkewLesson() kit.Exercise {
	return clusterkit.LessonWithoutFailures(kit.Exercise{
		ID: "living/skew", Items: []int{317},
		After:    []string{"clusterwork/reshard"},
		Topology: clusterkit.SixNodes,
		Steps: []kit.Step{
			{
				Name:   "uneven",
				Answer: expect.AnswerWhen("never", "itself", slotsStayUneven),
				Do:     overloadFirstMaster,
				Look:   []kit.Cmd{kit.At(node1, "CLUSTER SLOTS"), kit.At(node1, "DBSIZE"), kit.At(node2, "DBSIZE")},
				Checks: []kit.Check{expect.SlotCount(node1, 5461+skewedSlotCount).For(317), expect.ClusterInfo(node1, "cluster_state", "ok").For(317)},
			},
			{
				Name:     "even",
				Do:       clusterkit.MoveInBulk(lab.Move{Count: skewedSlotCount - 200, From: node1, To: node2}),
				Commands: []kit.Cmd{kit.AtLab("redis-cli --cluster rebalance {addr:node-1}")},
				Look:     []kit.Cmd{kit.At(node1, "DBSIZE"), kit.At(node2, "DBSIZE")},
				Checks:   []kit.Check{expectEvenSlots().For(317), expectEvenKeys(clusterkit.FillKeyCount).For(317)},
				Pitfalls: []kit.Pitfall{{Name: "another-replica", Commands: []kit.Cmd{kit.At(node6, "CLUSTER REPLICATE {id:node-1}")}}},
			},
		},
	})
}

// overloadFirstMaster gives node-1 most of the slots, fills the cluster with keys, and waits for a while.
func overloadFirstMaster(ctx context.Context, r *kit.Run) error {
	if _, err := r.Lab.MoveSlots(ctx, lab.Move{To: node1, From: node2, Count: skewedSlotCount}); err != nil {
		return err
	}
	if err := clusterkit.FillMasters(ctx, r); err != nil {
		return err
	}
	_, err := r.Patience(ctx, time.Minute, 2*time.Second)
	return err
}

// slotsPerMaster returns the number of slots of each master.
func slotsPerMaster(ctx context.Context, r *kit.Run) (expect.Counts, error) {
	v, err := expect.ClusterNodes(ctx, r)
	count := expect.Counts{node1: 0, node2: 0, node3: 0}
	for _, o := range v.SlotMap() {
		count[o.Node] += o.Last - o.First + 1
	}
	return count, cmp.Or(err, expect.ErrorIf(r, len(v.Nodes) == 0, "no node answers", "没有节点响应"))
}

// rebalanceThresholdPercent is how many percent above its share a master may be before redis-cli --cluster rebalance moves slots.
const rebalanceThresholdPercent = 2

func expectEvenSlots() kit.Check {
	return expect.That("no master has 2 % more than its share of the slots", "没有主节点的槽比平均值多出 2%", func(ctx context.Context, r *kit.Run) (string, error) {
		count, err := slotsPerMaster(ctx, r)
		if err != nil {
			return "", err
		}
		return count.String(), expect.ErrorIf(r, !count.Even(rebalanceThresholdPercent), "the slots are uneven", "槽分布不均匀")
	})
}

// expectEvenKeys expects this many keys in total, and no master to have a quarter more than its share.
func expectEvenKeys(want int) kit.Check {
	return expect.That(fmt.Sprintf("all %d keys are there, and no master has a quarter more than its share", want),
		fmt.Sprintf("%d 个键都在，没有主节点的键比平均值多出四分之一", want),
		func(ctx context.Context, r *kit.Run) (string, error) {
			keys, err := expect.Keys(ctx, r, clusterkit.Masters()...)
			switch {
			case err != nil:
				return "", err
			case keys.Sum() < want:
				err = r.Errorf("%s missing", "还缺 %s 个键", kit.Count(want-keys.Sum(), "key is", "keys are"))
			case !keys.Even(25):
				err = r.Errorf("the keys are uneven", "键分布不均匀")
			}
			return keys.String(), err
		})
}

func slotsStayUneven(ctx context.Context, r *kit.Run) (bool, error) {
	count, err := slotsPerMaster(ctx, r)
	return count[node1] == 5461+skewedSlotCount, err
}
