package failures

import (
	"context"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// forcedFailoverLesson: a replica that lags behind is to become master. The plain form refuses to lose anything, and FORCE does
// not.
func forcedFailoverLesson() kit.Exercise {
	return clusterkit.WithLessonDefaults(kit.Exercise{
		ID: "failures/forced", Items: []int{326},
		After:    []string{"clusterwork/manual-failover"},
		Needs:    []backend.Capability{backend.CanFault},
		Topology: clusterkit.SixNodes,
		Steps: []kit.Step{
			{
				Name:     "politely",
				Answer:   expect.AnswerWhen("promoted", "nothing", clusterkit.IsMaster(node5)),
				Do:       cutThenWrite,
				Commands: []kit.Cmd{kit.At(node5, "CLUSTER FAILOVER")},
				Look:     []kit.Cmd{kit.At(node5, "ROLE"), kit.At(node1, "INFO replication")},
				Checks:   []kit.Check{expectFailoverAborted(), expect.Role(node1, "master"), clusterkit.NoWritesLost()},
			},
			{
				Name:     "force",
				Answer:   expect.AnswerWhen("some", "none", clusterkit.IsAnythingLost),
				Commands: []kit.Cmd{kit.At(node5, "CLUSTER FAILOVER FORCE")},
				Look:     []kit.Cmd{kit.At(node5, "ROLE")},
				Checks:   []kit.Check{clusterkit.SlotTakenOver(clusterkit.FirstSlot1, node5).For(326), clusterkit.SomeWritesLost().For(326)},
				Pitfalls: []kit.Pitfall{
					{Name: "politely-again", Commands: []kit.Cmd{kit.At(node5, "CLUSTER FAILOVER")}},
					{Name: "repaired-first", Commands: []kit.Cmd{kit.AtLab("heal"), kit.AtLab("wait 20s"), kit.At(node5, "CLUSTER FAILOVER")}},
				},
			},
		},
	})
}

// missingWriteCount is how many writes the replica lacks.
const missingWriteCount = 100

// cutThenWrite cuts the replication link of node-5 and then writes to its master.
func cutThenWrite(ctx context.Context, r *kit.Run) error {
	if err := r.Lab.Cut(node1, node5, view.ReplicationLink); err != nil {
		return err
	}
	for range missingWriteCount {
		key := clusterkit.ProgramKey(clusterkit.FirstSlot1)
		if _, err := r.Lab.Ledger().Push(ctx, r.Lab.MustNode(node1).Client(), key); err != nil {
			return err
		}
	}
	return nil
}

// expectFailoverAborted expects that a manual failover began and was given up.
func expectFailoverAborted() kit.Check {
	return expect.That("the failover began and was abandoned", "故障转移开始了，又放弃了", func(_ context.Context, r *kit.Run) (string, error) {
		var began time.Time
		for _, e := range clusterkit.EventsOfKind(r, event.ClusterManual, "") {
			switch state := e.Fields["state"]; {
			case state == "accepted":
				began = e.At
			case state == "timeout" && !began.IsZero():
				r.Measure("given up after", "放弃前经过的时间", e.At.Sub(began))
				return r.Say("accepted, and timed out after %s", "已接受，%s 后超时", kit.Seconds(e.At.Sub(began))), nil
			}
		}
		if began.IsZero() {
			return "", r.Errorf("%s has not begun a failover", "%s 还没有开始故障转移", node5)
		}
		return "", r.Errorf("%s has not given up yet", "%s 还没有放弃", node5)
	}).In(clusterkit.ElectionTimeout)
}
