package sentinel

import (
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// knownSentinelsLesson: the majority is counted from all known sentinels, not only from the running ones.
func knownSentinelsLesson() kit.Exercise {
	return withDefaults(kit.Exercise{
		ID: "sentinel/known-sentinels", Items: []int{286},
		After:    []string{"sentinel/two-thresholds"},
		Needs:    []lab.Capability{lab.CanFault},
		Topology: func() lab.Topology { return quorumTopology(4, 2, 2) },
		Steps: []kit.Step{
			{
				Name:   "two-votes",
				Answer: answerFailedOver,
				Commands: []kit.Cmd{
					kit.AtLab("kill " + s4),
					kit.AtLab("partition " + s1 + "," + s2 + " " + s3),
					kit.AtLab("kill " + node1),
				},
				Look: []kit.Cmd{ckquorum(s1), kit.At(s1, "SENTINEL MASTER mymaster")},
				Checks: []kit.Check{
					expect.Down(s4), expect.Down(node1),
					expectFlagged(s3, "s_down"),
					expectEventReported("", "+try-failover").For(286),
					expectNoFailover(2*time.Minute, 2500*time.Millisecond, matchEvent("", "+try-failover")).For(286),
					expectCkquorumFails(s1, lab.MyMaster, 2, majorityError).For(286),
					expectBlockedBy(s1, lab.RuleNoMajority).For(286),
				},
			},
			{
				Name:     "three-votes",
				Commands: []kit.Cmd{kit.AtLab("heal")},
				Look:     []kit.Cmd{ckquorum(s1)},
				Checks: []kit.Check{
					expectNewMasterAgreed(node1).For(286),
					expectCkquorumOK(s1, lab.MyMaster, 3).For(286),
					expectMasterField(s1, "num-other-sentinels", "3").For(286),
				},
			},
		},
	})
}
