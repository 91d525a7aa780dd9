package sentinel

import (
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

// majorityLesson: of three sentinels one may fail, but not two.
func majorityLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/majority", Items: []int{51},
		After:    []string{"sentinel/failover", "sentinel/one-sentinel"},
		Topology: func() lab.Topology { return quorumTopology(3, 2, 2) },
		Steps: []kit.Step{
			{
				Name:     "one-dead",
				Commands: []kit.Cmd{kit.AtLab("kill " + sentinel3), kit.AtLab("kill " + node1)},
				Look:     []kit.Cmd{ckquorumCmd(sentinel1)},
				Checks: []kit.Check{
					expect.Down(sentinel3), expect.Down(node1),
					expectNewMasterAgreed(node1).For(51),
					expectFailoverFinished(node1),
					expectCkquorumOK(sentinel1, lab.MyMaster, 2).For(51),
				},
			},
			{
				Name:     "two-dead",
				Answer:   answerFailedOver,
				Commands: []kit.Cmd{kit.AtLab("kill " + sentinel2), kit.AtLab("kill {val:new-master}")},
				Look:     []kit.Cmd{ckquorumCmd(sentinel1), kit.At(sentinel1, "SENTINEL MASTER mymaster")},
				Checks: []kit.Check{
					expect.Down(sentinel2),
					expectMasterFlagged(sentinel1, "s_down").For(51),
					expectNoFailover(5*time.Minute, 2500*time.Millisecond, matchMasterEvent(sentinel1, "+sdown")).For(51),
					expectMasterNotFlagged(sentinel1, "o_down").For(51),
					expectFailoverBlockedBy(sentinel1, view.RuleNotAgreed).For(51),
					expectCkquorumFails(sentinel1, lab.MyMaster, 1, noQuorumReply, noMajorityReply).For(51),
				},
			},
		},
	})
}
