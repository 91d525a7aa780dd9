package clusterwork

import (
	"context"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

// replicaValidityLesson: a replica that has been without its master for too long is not elected.
func replicaValidityLesson() kit.Exercise {
	return clusterkit.WithLessonDefaults(kit.Exercise{
		ID: "clusterwork/old-data", Items: []int{102, 121},
		After: []string{"clusterwork/failover"},
		Topology: func() lab.Topology {
			return clusterkit.SixNodes().With(backend.Directive{Name: clusterkit.ValidityFactorDirective, Value: "1"}, backend.Directive{Name: "repl-ping-replica-period", Value: "1"})
		},
		Steps: []kit.Step{
			{
				Name:     "late",
				Do:       clusterkit.DisableFailover(node5),
				Commands: []kit.Cmd{kit.AtLab("kill " + node1)},
				Look:     []kit.Cmd{kit.At(node5, "INFO replication")},
				Checks:   []kit.Check{expectDisconnectedTooLong().For(102)},
			},
			{
				Name:     "allowed",
				Answer:   expect.AnswerWhen("elected", "too-old", clusterkit.IsMaster(node5)),
				Commands: []kit.Cmd{kit.At(node5, "CONFIG SET "+clusterkit.NoFailoverDirective+" no")},
				Checks: []kit.Check{
					expect.Config(node5, clusterkit.NoFailoverDirective, "no"),
					clusterkit.ElectionBlockedBy(node5, node1, view.RuleOldData).For(102, 121),
					expect.Role(node5, "slave"),
				},
			},
			{
				Name:     "anyway",
				Commands: []kit.Cmd{kit.At(node5, "CONFIG SET "+clusterkit.ValidityFactorDirective+" 0")},
				Checks:   []kit.Check{clusterkit.SlotTakenOver(clusterkit.FirstSlot1, node5).For(121)},
			},
		},
	})
}

// expectDisconnectedTooLong expects node-5 to have been without its master for longer than the validity factor allows. That is one
// timeout until the master counts as silent, one timeout times the factor 1, the ping period, and a second for rounding.
func expectDisconnectedTooLong() kit.Check {
	return expect.That("node-5 has been without its master for more than twice the node timeout", "node-5 与主节点失联超过节点超时的两倍",
		func(ctx context.Context, r *kit.Run) (string, error) {
			alone, err := expect.Number(ctx, r, node5, "replication", "master_link_down_since_seconds")
			if err != nil {
				return "", err
			}
			if need := 2*clusterkit.NodeTimeoutVal.Or(r, 0) + 3*time.Second; time.Duration(alone)*time.Second < need {
				err = r.Errorf("it must be %s", "要达到 %s", need)
			}
			timeout := kit.Seconds(clusterkit.NodeTimeoutVal.Or(r, 0))
			return r.Say("%d s; the node timeout is %s", "%d 秒；节点超时是 %s", alone, timeout), err
		}).In(clusterkit.ElectionTimeout)
}
