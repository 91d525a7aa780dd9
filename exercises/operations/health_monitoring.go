package operations

import (
	"context"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
)

// lagAlertBytes is the lag, in bytes, above which the lesson's alert rule fires.
const lagAlertBytes = 10_000

// healthLesson: what to monitor, and which values are healthy.
func healthLesson() kit.Exercise {
	return kit.Exercise{
		ID: "operations/health", Chapter: chapterID, Items: []int{263, 264, 265, 266},
		After: []string{"replication/offsets", "replication/backlog"}, Needs: []backend.Capability{backend.CanFault},
		Topology: func() lab.Topology {
			return replkit.With(replkit.WithMasters(lab.OneToOne(), node3), replkit.EnableDebug(), replkit.NoReplPings()) // so that the master keeps the replica while the link is cut
		},
		Steps: []kit.Step{
			{
				Name:     "alert",
				Commands: []kit.Cmd{kit.AtLab("cut " + node1 + " " + node2), kit.AtLab("write " + node1 + " 50000")},
				Look:     []kit.Cmd{kit.At(node1, "INFO replication")},
				Checks: []kit.Check{
					expectLinkWasCut(),
					expectLagAlert(true).For(263),
				},
			},
			{
				Name:     "calm",
				Commands: []kit.Cmd{kit.AtLab("heal")},
				Checks:   []kit.Check{expectLagAlert(false).For(263), expect.Follows(node2, node1)},
			},
			{
				Name: "identity",
				Look: []kit.Cmd{kit.At(node1, "INFO server"), kit.At(node1, "CONFIG GET repl-backlog*"), kit.At(node3, "INFO replication")},
				Checks: []kit.Check{
					replkit.ValidRunID(node1).For(265),
					replkit.BacklogHasDefaultSize().For(264),
					expect.Info(node1, "replication", "repl_backlog_active", "1").For(264),
					expect.Info(node3, "replication", "repl_backlog_active", "0").For(264),
					expect.Config(node1, "repl-backlog-ttl", "3600").For(264),
				},
			},
			{
				Name:     "reload",
				Do:       expect.Sequence(replkit.StoreRunAndReplID(node1), expect.StoreSyncs(node1)),
				Commands: []kit.Cmd{kit.At(node1, "DEBUG RELOAD")},
				Checks: []kit.Check{
					expect.Called(node1, "debug", 1).For(266),
					replkit.RunIDChanged(node1, false).For(266),
					expect.Resynced(node1, 0, 0).For(266),
					expect.Follows(node2, node1).For(266),
				},
			},
		},
	}
}

// expectLagAlert applies the alert rule and expects the alarm to be on or off.
func expectLagAlert(alarm bool) kit.Check {
	en, zh := "the alarm is off: the replica has caught up", "告警解除：从节点已追上"
	if alarm {
		en, zh = "the alarm is on: the replica is more than 10 000 bytes behind", "触发告警：从节点落后超过 10000 字节"
	}
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		_, offset, end, err := replkit.FirstReplicaInfo(ctx, r)
		if err == nil && (end-offset > lagAlertBytes) != alarm {
			err = r.Errorf("the alarm's threshold is %d bytes", "告警的阈值是 %d 字节", lagAlertBytes)
		}
		return r.Say("offset %d of %d: %d behind", "偏移量 %d，主节点为 %d：落后 %d", offset, end, end-offset), err
	}).In(expect.SyncWithin)
}
