package sentinel

import (
	"cmp"
	"context"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
)

// sDownLesson: what happens if sentinels miss a replica, and if only one sentinel misses the master.
func sDownLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/s-down", Items: []int{279, 290},
		After: []string{"sentinel/valid-replies"}, Needs: []backend.Capability{backend.CanPause},
		Topology: func() lab.Topology { // the master is paused for as long as the learner reads; replicas that had lost it for too long would not be promoted
			return classicTopology().With(backend.Directive{Name: "repl-timeout", Value: "86400"})
		},
		Steps: []kit.Step{
			{
				Name:     "replica",
				Answer:   answerWhoIsPromotedForAReplica,
				Commands: []kit.Cmd{kit.AtLab("kill " + node2)},
				Look:     []kit.Cmd{kit.At(sentinel1, "SENTINEL REPLICAS mymaster"), kit.At(node1, "INFO replication")},
				Checks: []kit.Check{
					expect.Down(node2),
					expectReplicaDownOnly().For(279),
					expectNoFailover(2*time.Minute, 1500*time.Millisecond, matchEvent(sentinel1, "+sdown")).For(279),
					expectAllReportMaster(node1).For(279),
					expect.Role(node1, "master").For(279), expect.Follows(node3, node1).For(279),
				},
			},
			{
				Name:     "one-limit",
				Answer:   answerWhatDoesTheLimitTrigger,
				Do:       raiseOtherDownAfter,
				Commands: []kit.Cmd{kit.AtLab("pause " + node1)},
				Look:     []kit.Cmd{kit.At(sentinel1, "SENTINEL MASTER mymaster"), kit.At(sentinel2, "SENTINEL MASTER mymaster")},
				Checks: []kit.Check{
					expectMasterFlagged(sentinel1, "s_down").For(290),
					expectMasterNotFlagged(sentinel1, "o_down").For(290),
					expectMasterNotFlagged(sentinel2, "s_down").For(290), expectMasterNotFlagged(sentinel3, "s_down").For(290),
					expectNoFailover(2*time.Minute, 1500*time.Millisecond, matchMasterEvent(sentinel1, "+sdown")).For(290),
				},
			},
			{
				Name:     "quorum",
				Commands: []kit.Cmd{kit.At(sentinel2, "SENTINEL SET mymaster down-after-milliseconds {val:down-after-ms}")},
				Look:     []kit.Cmd{kit.At(sentinel3, "SENTINEL MASTER mymaster")},
				Checks: []kit.Check{
					expectEventReported("", "+odown").For(290),
					expectODownReached("", node1, "#quorum 2/2").For(290),
					expectNewMasterAgreed(node1).For(290),
				},
			},
		},
	})
}

// raiseOtherDownAfter restarts the replica and gives all sentinels except sentinel-1 a very long limit.
func raiseOtherDownAfter(ctx context.Context, r *kit.Run) error {
	if err := r.Lab.MustNode(node2).Restart(ctx); err != nil {
		return err
	}
	for _, s := range []string{sentinel2, sentinel3} {
		if _, err := expect.Ask(ctx, r, s, "SENTINEL", "SET", lab.MyMaster, "down-after-milliseconds", "3600000"); err != nil {
			return err
		}
	}
	return r.Until(ctx, downDetectionTimeout, r.Say("waiting until %s sees %s again", "等待 %s 重新看到 %s", sentinel1, node2), func(ctx context.Context) error {
		all, err := sentinelReplicaFields(ctx, r, sentinel1)
		return cmp.Or(err, expect.ErrorIf(r, expect.HasFlag(all[node2], "s_down"), "it is s_down", "它是 s_down"))
	})
}

func answerWhoIsPromotedForAReplica(ctx context.Context, r *kit.Run) (string, error) {
	all, err := sentinelReplicaFields(ctx, r, sentinel1)
	if err != nil {
		return "", err
	}
	role, err := expect.Field(ctx, r, node3, "replication", "role")
	switch {
	case role == "master":
		return "promotes", err
	case len(all) == 2 && expect.HasFlag(all[node2], "s_down"):
		return "marks", err
	}
	return "removes", err
}

func answerWhatDoesTheLimitTrigger(ctx context.Context, r *kit.Run) (string, error) {
	moved, err := answerFailedOver(ctx, r)
	if err != nil {
		return "", err
	}
	f, err := sentinelMasterFields(ctx, r, sentinel2)
	switch {
	case moved == "yes":
		return "failover", err
	case expect.HasFlag(f, "s_down"):
		return "all-mark", err
	}
	return "one-mark", err
}
