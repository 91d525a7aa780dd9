package sentinel

import (
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// twoThresholds: the quorum decides whether the master is down, and the majority decides who may
// replace it.
func twoThresholds() kit.Exercise {
	setQuorum := func(sentinel, n string) kit.Cmd { return kit.At(sentinel, "SENTINEL SET mymaster quorum "+n) }
	return lesson(kit.Exercise{
		ID: "sentinel/two-thresholds", Items: []int{223},
		After:    []string{"sentinel/majority"},
		Topology: func() lab.Topology { return voting(5, 2, 2) },
		Steps: []kit.Step{
			{
				Name:     "quorum-5",
				Answer:   failedOver,
				Do:       kit.Lines(setQuorum(s2, "5"), setQuorum(s3, "5"), setQuorum(s4, "5"), setQuorum(s5, "5")),
				Commands: []kit.Cmd{setQuorum(s1, "5"), kit.AtLab("kill " + s5), kit.AtLab("kill " + node1)},
				Pitfalls: []kit.Pitfall{
					{Name: "quorum-not-set", Fatal: true, Commands: []kit.Cmd{kit.AtLab("kill " + s5), kit.AtLab("kill " + node1), untilReplaced()}},
					{Name: "master-first", Fatal: true, Commands: []kit.Cmd{setQuorum(s1, "5"), kit.AtLab("kill " + node1), untilReplaced()}},
				},
				Look: []kit.Cmd{ckquorum(s1), kit.At(s1, "SENTINEL MASTER mymaster")},
				Checks: []kit.Check{
					expect.Down(s5), expect.Down(node1),
					flagged(s1, "s_down"), flagged(s2, "s_down"), flagged(s3, "s_down"), flagged(s4, "s_down"),
					tooFew(s1, lab.MyMaster, 4, forQuorum).For(223),
					expect.LostAfter(noFailover(3*time.Minute, 2*time.Second, saidOfMaster(s4, "+sdown")), said("", "+elected-leader")).For(223),
					notFlagged(s1, "o_down").For(223),
					blockedBy(s1, lab.RuleNotAgreed).For(223),
				},
			},
			{
				Name:     "three",
				Commands: []kit.Cmd{kit.AtLab("kill " + s4), setQuorum(s1, "2")},
				Checks: []kit.Check{
					agreed(s1, node1, "/2"),
					takenOver(node1).For(223),
					settled(node1),
				},
			},
			{
				Name:     "two",
				Answer:   failedOver,
				Commands: []kit.Cmd{setQuorum(s2, "2"), kit.AtLab("kill " + s3), kit.AtLab("kill {val:new-master}")},
				Pitfalls: []kit.Pitfall{{Name: "master-first", Fatal: true, Commands: []kit.Cmd{kit.AtLab("kill {val:new-master}"), untilReplaced()}}},
				Look:     []kit.Cmd{ckquorum(s1), kit.At(s1, "SENTINEL MASTER mymaster")},
				Checks: []kit.Check{
					agreed(s1, "{val:new-master}", "#quorum 2/2").For(223),
					told("", "+try-failover").For(223),
					noFailover(2*time.Minute, 2500*time.Millisecond, said("", "+try-failover")).For(223),
					blockedBy(s1, lab.RuleNoMajority).For(223),
					tooFew(s1, lab.MyMaster, 2, forMajority).For(223),
				},
			},
		},
	})
}

// untilReplaced returns a line for pitfalls: it gives the sentinels the time for a failover.
func untilReplaced() kit.Cmd { return kit.AtLab("wait " + downWithin.String()) }
