package sentinel

import (
	"cmp"
	"context"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

// blockedPromotionLesson: a replica does not know the command for its promotion. The sentinel gives up after a time and tries
// again later.
func blockedPromotionLesson() kit.Exercise {
	return withFastRetry(withLessonDefaults(kit.Exercise{
		ID: "sentinel/failover-timeout", Items: []int{292},
		After:    []string{"sentinel/votes"},
		Topology: renamedCommandTopology,
		Steps: []kit.Step{
			{
				Name:     "blocked",
				Answer:   answerWhatIfTheReplicaIgnoresIt,
				Commands: []kit.Cmd{kit.AtLab("kill " + node1)},
				Look:     []kit.Cmd{kit.At(sentinel1, "SENTINEL MASTER mymaster"), kit.At(node2, "SLAVEOF NO ONE")},
				Checks: []kit.Check{
					expectMasterFlagged(sentinel1, "o_down"),
					expectEventReported(sentinel1, "+failover-state-wait-promotion").For(292),
					expectEventReported(sentinel1, "-failover-abort-slave-timeout").In(electionRetryTimeout).For(292),
					expectAbortedAfterTimeout().For(292),
					expectFailoverBlockedBy(sentinel1, view.RuleCooldown).For(292),
					expect.Role(node2, "slave"),
				},
			},
			{
				Name:     "renamed",
				Commands: []kit.Cmd{kit.At(sentinel1, "SENTINEL SET mymaster rename-command SLAVEOF "+renamedSlaveof)},
				Checks: []kit.Check{
					expectEventReported(sentinel1, "+promoted-slave").In(electionRetryTimeout).For(292),
					expectTriedAgainLater().For(292),
					expectNewMasterAgreed(node1),
				},
			},
		},
	}))
}

// renamedSlaveof is the replica's new name for SLAVEOF, chosen so that nobody uses the command by mistake.
const renamedSlaveof = "GUARDED"

// renamedCommandTopology returns the smallest topology with a sentinel. Its replica has renamed the command that sentinels send.
func renamedCommandTopology() lab.Topology {
	return watchedTopology(1, 1).WithNode(node2, backend.Directive{Name: "rename-command", Value: "SLAVEOF " + renamedSlaveof})
}

// promotionWaitTime returns how long sentinel-1 waited for the promotion before it gave up.
func promotionWaitTime(r *kit.Run) (took time.Duration, gaveUp bool, err error) {
	waits, aborts := eventTimes(r, matchEvent(sentinel1, "+failover-state-wait-promotion")), eventTimes(r, matchEvent(sentinel1, "-failover-abort-slave-timeout"))
	if len(waits) == 0 || len(aborts) == 0 {
		return 0, false, expect.ErrorIf(r, len(waits) == 0, "%s has not ordered a promotion", "%s 还没有要求提升", sentinel1)
	}
	return aborts[0].Sub(waits[0]), true, nil
}

func expectAbortedAfterTimeout() kit.Check {
	return expect.That("it waited for the promotion until failover-timeout had passed", "它一直等待提升，直到过了 failover-timeout",
		func(_ context.Context, r *kit.Run) (string, error) {
			took, gaveUp, err := promotionWaitTime(r)
			if err != nil || !gaveUp {
				return "", cmp.Or(err, r.Errorf("%s still waits for the promotion", "%s 还在等待提升", sentinel1))
			}
			limit := failoverTimeoutVal.Or(r, 0)
			seen, err := measureDuration(r, "promotion-wait", "waited for the promotion", "等待提升的时间",
				took, limit-eventTimeTolerance, limit+time.Second)
			return r.Say("it gave up after %s; failover-timeout is %s", "它在 %s 后放弃；failover-timeout 是 %s",
				seen, kit.Seconds(limit)), err
		})
}

func answerWhatIfTheReplicaIgnoresIt(_ context.Context, r *kit.Run) (string, error) {
	took, gaveUp, err := promotionWaitTime(r)
	switch {
	case err != nil:
		return "", err
	case !gaveUp:
		return "for-ever", nil
	case took < failoverTimeoutVal.Or(r, 0)-eventTimeTolerance:
		return "other-way", nil
	}
	return "waits", nil
}
