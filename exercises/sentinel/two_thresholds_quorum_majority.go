package sentinel

import (
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

// quorumVersusMajorityLesson: the quorum decides whether the master is down, and the majority decides who may
// replace it.
func quorumVersusMajorityLesson() kit.Exercise {
	setQuorum := func(sentinel, n string) kit.Cmd { return kit.At(sentinel, "SENTINEL SET mymaster quorum "+n) }
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/two-thresholds", Items: []int{223},
		After:    []string{"sentinel/majority"},
		Topology: func() lab.Topology { return quorumTopology(5, 2, 2) },
		Steps: []kit.Step{
			{
				Name:     "quorum-5",
				Answer:   answerFailedOver,
				Do:       kit.Lines(setQuorum(sentinel2, "5"), setQuorum(sentinel3, "5"), setQuorum(sentinel4, "5"), setQuorum(sentinel5, "5")),
				Commands: []kit.Cmd{setQuorum(sentinel1, "5"), kit.AtLab("kill " + sentinel5), kit.AtLab("kill " + node1)},
				Pitfalls: []kit.Pitfall{
					{Name: "quorum-not-set", Fatal: true, Commands: []kit.Cmd{kit.AtLab("kill " + sentinel5), kit.AtLab("kill " + node1), waitForFailover()}},
					{Name: "master-first", Fatal: true, Commands: []kit.Cmd{setQuorum(sentinel1, "5"), kit.AtLab("kill " + node1), waitForFailover()}},
				},
				Look: []kit.Cmd{ckquorumCmd(sentinel1), kit.At(sentinel1, "SENTINEL MASTER mymaster")},
				Checks: []kit.Check{
					expect.Down(sentinel5), expect.Down(node1),
					expectMasterFlagged(sentinel1, "s_down"), expectMasterFlagged(sentinel2, "s_down"), expectMasterFlagged(sentinel3, "s_down"), expectMasterFlagged(sentinel4, "s_down"),
					expectCkquorumFails(sentinel1, lab.MyMaster, 4, noQuorumReply).For(223),
					expect.LostAfter(expectNoFailover(3*time.Minute, 2*time.Second, matchMasterEvent(sentinel4, "+sdown")), matchEvent("", "+elected-leader")).For(223),
					expectMasterNotFlagged(sentinel1, "o_down").For(223),
					expectFailoverBlockedBy(sentinel1, view.RuleNotAgreed).For(223),
				},
			},
			{
				Name:     "three",
				Commands: []kit.Cmd{kit.AtLab("kill " + sentinel4), setQuorum(sentinel1, "2")},
				Checks: []kit.Check{
					expectODownReached(sentinel1, node1, "/2"),
					expectNewMasterAgreed(node1).For(223),
					expectFailoverFinished(node1),
				},
			},
			{
				Name:     "two",
				Answer:   answerFailedOver,
				Commands: []kit.Cmd{setQuorum(sentinel2, "2"), kit.AtLab("kill " + sentinel3), kit.AtLab("kill {val:new-master}")},
				Pitfalls: []kit.Pitfall{{Name: "master-first", Fatal: true, Commands: []kit.Cmd{kit.AtLab("kill {val:new-master}"), waitForFailover()}}},
				Look:     []kit.Cmd{ckquorumCmd(sentinel1), kit.At(sentinel1, "SENTINEL MASTER mymaster")},
				Checks: []kit.Check{
					expectMasterField(sentinel2, "quorum", "2"),
					expectODownReached(sentinel1, "{val:new-master}", "#quorum 2/2").For(223),
					expectEventReported("", "+try-failover").For(223),
					expectNoFailover(2*time.Minute, 2500*time.Millisecond, matchEvent("", "+try-failover")).For(223),
					expectFailoverBlockedBy(sentinel1, view.RuleNoMajority).For(223),
					expectCkquorumFails(sentinel1, lab.MyMaster, 2, noMajorityReply).For(223),
				},
			},
		},
	})
}

// waitForFailover returns a line for pitfalls: it gives the sentinels the time for a failover.
func waitForFailover() kit.Cmd { return kit.AtLab("wait " + downDetectionTimeout.String()) }
