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

// pausedMasterLesson: a master is paused for a moment, then for too long, and comes back before it is replaced.
func pausedMasterLesson() kit.Exercise {
	return clusterkit.WithLessonDefaults(kit.Exercise{
		ID: "failures/silence", Items: []int{201, 337},
		After:    []string{"clusterwork/failover"},
		Needs:    []backend.Capability{backend.CanPause},
		Topology: clusterkit.SixNodes,
		Short:    clusterkit.WithRestartTimeout,
		Steps: []kit.Step{
			{
				Name:     "moment",
				Answer:   expect.AnswerWhen("failed", "nothing", isMarkedFailed),
				Do:       clusterkit.DisableFailover(node5),
				Commands: []kit.Cmd{kit.AtLab("pause " + node1), kit.AtLab("wait 1s"), kit.AtLab("resume " + node1)},
				Look:     []kit.Cmd{kit.At(node2, "CLUSTER NODES")},
				Checks: []kit.Check{
					expectWasPaused(),
					expect.Both(clusterkit.NeverMarkedFailing(node1, event.ClusterFail), expect.Considers(node2, node1, view.HealthOK)).For(201, 337),
				},
			},
			{
				Name:     "too-long",
				Commands: []kit.Cmd{kit.AtLab("pause " + node1)},
				Look:     []kit.Cmd{kit.At(node2, "CLUSTER NODES")},
				Checks:   []kit.Check{expect.Considers(node2, node1, view.HealthFail).In(clusterkit.ElectionTimeout).For(201)},
			},
			{
				Name:     "back",
				Answer:   expect.AnswerWhen("twice", "at-once", timeMarkedFailed().IsLongEnough),
				Do:       refailMasterIfNeeded,
				Commands: []kit.Cmd{kit.AtLab("resume " + node1)},
				Look:     []kit.Cmd{kit.At(node2, "CLUSTER INFO"), kit.At(node2, "CLUSTER NODES")},
				Checks: []kit.Check{
					expect.Considers(node2, node1, view.HealthOK).In(clusterkit.ElectionTimeout).For(337),
					timeMarkedFailed().Check("it was marked as failed for twice the node timeout or longer", "它被标记为下线的时间不短于节点超时的两倍").For(337),
					expect.ClusterInfo(node2, "cluster_state", "ok").In(clusterkit.ElectionTimeout).For(337),
				},
				Pitfalls: []kit.Pitfall{{Name: "meet-again", Commands: []kit.Cmd{kit.At(node2, "CLUSTER MEET {host:node-1} {port:node-1}")}}},
			},
		},
	})
}

// expectWasPaused expects node-1 to have been paused and to be running again.
func expectWasPaused() kit.Check {
	return expect.That("node-1 was frozen, and runs again", "node-1 暂停过，又恢复运行", func(ctx context.Context, r *kit.Run) (string, error) {
		if len(clusterkit.EventsOfKind(r, view.EventPaused, node1)) == 0 {
			return "", r.Errorf("node-1 has not been paused", "node-1 还没有暂停过")
		}
		reply, err := expect.Up(node1).Probe(ctx, r)
		return r.Say("paused earlier, and now %s", "之前被暂停，现在回复 %s", reply), err
	})
}

// refailMasterIfNeeded makes node-1 fail again if the learner took a long time. Otherwise the failure would be so old that the others would forget
// it at the first reply.
func refailMasterIfNeeded(ctx context.Context, r *kit.Run) error {
	if from, _ := failMarkPeriod(r); r.Lab.Clock().Now().Sub(from) < clusterkit.NodeTimeoutVal.Or(r, 0) {
		return nil
	}
	return expect.Sequence(
		kit.Lines(kit.AtLab("resume "+node1)),
		expect.Await(expect.Considers(node2, node1, view.HealthOK).In(clusterkit.ElectionTimeout)),
		kit.Lines(kit.AtLab("pause "+node1)),
		expect.Await(expect.Considers(node2, node1, view.HealthFail).In(clusterkit.ElectionTimeout)),
	)(ctx, r)
}

// failMarkPeriod returns when node-2 last marked node-1 as failed, and when it removed the mark. A time is zero if that has not happened.
// Other nodes do the same slightly earlier or later.
func failMarkPeriod(r *kit.Run) (from, to time.Time) {
	for _, e := range r.Events() {
		switch {
		case e.Fields["node"] != node1 || e.Node != node2:
		case e.Kind == event.ClusterFail && (from.IsZero() || !to.IsZero()):
			from, to = e.At, time.Time{}
		case e.Kind == event.ClusterBack && to.IsZero():
			to = e.At
		}
	}
	return from, to
}

// timeMarkedFailed is how long node-1 was marked as failed, although it answered earlier.
func timeMarkedFailed() clusterkit.MeasuredInterval {
	return clusterkit.MeasuredInterval{
		Name: kit.T("marked as failed for", "被标记为下线的时间"), Key: "failed-for",
		Min: func(timeout time.Duration) time.Duration { return 2*timeout - clusterkit.EventTimeTolerance },
		Read: func(r *kit.Run) (time.Duration, error) {
			from, to := failMarkPeriod(r)
			if from.IsZero() || to.IsZero() {
				return 0, r.Errorf("%s has not removed the mark yet", "%s 还没有取消标记", node2)
			}
			return to.Sub(from), nil
		},
	}
}

func isMarkedFailed(_ context.Context, r *kit.Run) (bool, error) {
	return len(clusterkit.EventsOfKind(r, event.ClusterFail, node1)) > 0, nil
}
