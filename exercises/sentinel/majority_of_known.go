package sentinel

import (
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

// knownSentinelsLesson: the majority is counted from all known sentinels, not only from the running ones.
func knownSentinelsLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/known-sentinels", Items: []int{286},
		After:    []string{"sentinel/two-thresholds"},
		Needs:    []backend.Capability{backend.CanFault},
		Topology: func() lab.Topology { return quorumTopology(4, 2, 2) },
		Steps: []kit.Step{
			{
				Name:   "two-votes",
				Answer: answerFailedOver,
				Commands: []kit.Cmd{
					kit.AtLab("kill " + sentinel4),
					kit.AtLab("partition " + sentinel1 + "," + sentinel2 + " " + sentinel3),
					kit.AtLab("kill " + node1),
				},
				Look: []kit.Cmd{ckquorumCmd(sentinel1), kit.At(sentinel1, "SENTINEL MASTER mymaster")},
				Checks: []kit.Check{
					expect.Down(sentinel4), expect.Down(node1),
					expectMasterFlagged(sentinel3, "s_down"),
					expectEventReported("", "+try-failover").For(286),
					expectNoFailover(2*time.Minute, 2500*time.Millisecond, matchEvent("", "+try-failover")).For(286),
					expectCkquorumFails(sentinel1, lab.MyMaster, 2, noMajorityReply).For(286),
					expectFailoverBlockedBy(sentinel1, view.RuleNoMajority).For(286),
				},
			},
			{
				Name:     "three-votes",
				Commands: []kit.Cmd{kit.AtLab("heal")},
				Look:     []kit.Cmd{ckquorumCmd(sentinel1)},
				Checks: []kit.Check{
					expectNewMasterAgreed(node1).For(286),
					expectCkquorumOK(sentinel1, lab.MyMaster, 3).For(286),
					expectMasterField(sentinel1, "num-other-sentinels", "3").For(286),
				},
			},
		},
	})
}
