package sentinel

import (
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// twoThresholdsLesson: the quorum decides whether the master is down, and the majority decides who may
// replace it.
func twoThresholdsLesson() kit.Exercise {
	setQuorum := func(sentinel, n string) kit.Cmd { return kit.At(sentinel, "SENTINEL SET mymaster quorum "+n) }
	return withDefaults(kit.Exercise{
		ID: "sentinel/two-thresholds", Items: []int{223},
		After:    []string{"sentinel/majority"},
		Topology: func() lab.Topology { return quorumTopology(5, 2, 2) },
		Steps: []kit.Step{
			{
				Name:     "quorum-5",
				Answer:   answerFailedOver,
				Do:       kit.Lines(setQuorum(s2, "5"), setQuorum(s3, "5"), setQuorum(s4, "5"), setQuorum(s5, "5")),
				Commands: []kit.Cmd{setQuorum(s1, "5"), kit.AtLab("kill " + s5), kit.AtLab("kill " + node1)},
				Pitfalls: []kit.Pitfall{
					{Name: "quorum-not-set", Fatal: true, Commands: []kit.Cmd{kit.AtLab("kill " + s5), kit.AtLab("kill " + node1), waitForFailover()}},
					{Name: "master-first", Fatal: true, Commands: []kit.Cmd{setQuorum(s1, "5"), kit.AtLab("kill " + node1), waitForFailover()}},
				},
				Look: []kit.Cmd{ckquorum(s1), kit.At(s1, "SENTINEL MASTER mymaster")},
				Checks: []kit.Check{
					expect.Down(s5), expect.Down(node1),
					expectFlagged(s1, "s_down"), expectFlagged(s2, "s_down"), expectFlagged(s3, "s_down"), expectFlagged(s4, "s_down"),
					expectCkquorumFails(s1, lab.MyMaster, 4, quorumError).For(223),
					expect.LostAfter(expectNoFailover(3*time.Minute, 2*time.Second, matchMasterEvent(s4, "+sdown")), matchEvent("", "+elected-leader")).For(223),
					expectNotFlagged(s1, "o_down").For(223),
					expectBlockedBy(s1, lab.RuleNotAgreed).For(223),
				},
			},
			{
				Name:     "three",
				Commands: []kit.Cmd{kit.AtLab("kill " + s4), setQuorum(s1, "2")},
				Checks: []kit.Check{
					expectODownReached(s1, node1, "/2"),
					expectNewMasterAgreed(node1).For(223),
					expectFailoverFinished(node1),
				},
			},
			{
				Name:     "two",
				Answer:   answerFailedOver,
				Commands: []kit.Cmd{setQuorum(s2, "2"), kit.AtLab("kill " + s3), kit.AtLab("kill {val:new-master}")},
				Pitfalls: []kit.Pitfall{{Name: "master-first", Fatal: true, Commands: []kit.Cmd{kit.AtLab("kill {val:new-master}"), waitForFailover()}}},
				Look:     []kit.Cmd{ckquorum(s1), kit.At(s1, "SENTINEL MASTER mymaster")},
				Checks: []kit.Check{
					expectODownReached(s1, "{val:new-master}", "#quorum 2/2").For(223),
					expectEventReported("", "+try-failover").For(223),
					expectNoFailover(2*time.Minute, 2500*time.Millisecond, matchEvent("", "+try-failover")).For(223),
					expectBlockedBy(s1, lab.RuleNoMajority).For(223),
					expectCkquorumFails(s1, lab.MyMaster, 2, majorityError).For(223),
				},
			},
		},
	})
}

// waitForFailover returns a line for pitfalls: it gives the sentinels the time for a failover.
func waitForFailover() kit.Cmd { return kit.AtLab("wait " + downWithin.String()) }
