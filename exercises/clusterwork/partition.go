package clusterwork

import (
	"context"
	"fmt"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

// minorityClient is the name of a client on the same side as the master that is cut off.
const minorityClient = "client-east"

// partitionLesson: both sides keep running. One side elects a new master. The other continues for a while and loses the writes it accepted.
func partitionLesson() kit.Exercise {
	return clusterkit.WithLessonDefaults(kit.Exercise{
		ID: "clusterwork/partition", Items: []int{116, 306, 308, 311},
		After:    []string{"clusterwork/failover"},
		Needs:    []backend.Capability{backend.CanFault},
		Topology: clusterkit.SixNodes,
		Steps: []kit.Step{
			{
				Name:   "split",
				Answer: expect.AnswerWhen("timeout", "at-once", timeUntilWritesRefused().IsLongEnough),
				Do:     writeOnMinoritySide,
				Commands: []kit.Cmd{kit.AtLab(fmt.Sprintf("partition %s,%s %s,%s,%s,%s,%s",
					node1, minorityClient, node2, node3, node4, node5, node6))},
				Look: []kit.Cmd{kit.At(node1, "CLUSTER NODES"), kit.At(node2, "CLUSTER NODES")},
				Checks: []kit.Check{
					clusterkit.SlotTakenOver(clusterkit.FirstSlot1, node5),
					expect.Considers(node1, node2, view.HealthPFail).For(306, 308).In(clusterkit.ElectionTimeout),
					expect.Considers(node2, node1, view.HealthFail).For(306, 308),
					expect.Fails(node1, "CLUSTERDOWN", "GET", view.KeyIn(clusterkit.FirstSlot1)).In(clusterkit.ElectionTimeout),
					timeUntilWritesRefused().Check("the isolated master accepted writes until cluster-node-timeout", "被隔离的主节点一直接受写入，直到 cluster-node-timeout").For(311),
				},
			},
			{
				Name:     "heal",
				Answer:   expect.AnswerWhen("lost", "merged", clusterkit.IsAnythingLost),
				Commands: []kit.Cmd{kit.AtLab("heal")},
				Look:     []kit.Cmd{kit.At(node1, "ROLE")},
				Checks: []kit.Check{
					expect.Follows(node1, node5).For(116).In(clusterkit.ElectionTimeout),
					clusterkit.SomeWritesLost().For(116, 311),
				},
			},
		},
	})
}

// writeOnMinoritySide starts a program that writes to node-1 from its own side of the network.
func writeOnMinoritySide(ctx context.Context, r *kit.Run) error {
	seen := r.Lab.NewObserver(minorityClient)
	key := clusterkit.ProgramKey(clusterkit.FirstSlot1)
	return expect.KeepWriting(ctx, r, seen, seen.Client(r.Lab.MustNode(node1)), time.Second, key)
}

// timeUntilWritesRefused is the time from the partition until the cut-off master refused all writes. It ignores earlier outages, because on a busy
// machine some writes may have timed out.
func timeUntilWritesRefused() clusterkit.MeasuredInterval {
	return clusterkit.MeasuredInterval{
		Name: kit.T("writes accepted after the cut for", "断网后仍接受写入的时间"), Key: "went-on-for",
		Min: func(timeout time.Duration) time.Duration { return timeout / 2 },
		Read: func(r *kit.Run) (time.Duration, error) {
			seen, found, err := clusterkit.WriterOutages(r)
			if err != nil {
				return 0, err
			}
			cuts, n := clusterkit.EventsOfKind(r, lab.EventFault, ""), len(found)
			if len(cuts) == 0 || seen.Errors["CLUSTERDOWN"] == 0 || n == 0 || !found[n-1].To.IsZero() {
				return 0, r.Errorf("%s has not refused a write yet", "%s 还没有拒绝写入", node1)
			}
			cut := cuts[0]
			for _, e := range cuts { // in a walkthrough, the lab has had other faults before
				if e.At.Before(found[n-1].From) {
					cut = e
				}
			}
			return found[n-1].From.Sub(cut.At), nil
		},
	}
}
