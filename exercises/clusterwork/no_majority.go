package clusterwork

import (
	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

// noMajorityLesson: two of three masters die together, as if they ran on the same machine.
func noMajorityLesson() kit.Exercise {
	return clusterkit.WithLessonDefaults(kit.Exercise{
		ID: "clusterwork/no-majority", Items: []int{105, 125, 166, 332},
		After: []string{"clusterwork/failover"},
		Topology: func() lab.Topology { // people read between the steps, and meanwhile the data of node-5 must not get too old for an election
			return clusterkit.SixNodes().With(backend.Directive{Name: clusterkit.ValidityFactorDirective, Value: "0"})
		},
		Steps: []kit.Step{
			{
				Name:     "two",
				Answer:   clusterkit.AnswerWhoIsElected,
				Commands: []kit.Cmd{kit.AtLab("kill " + node1 + " " + node2)},
				Look:     []kit.Cmd{kit.At(node3, "CLUSTER INFO"), kit.At(node5, "CLUSTER NODES")},
				Checks: []kit.Check{
					expect.Down(node1), expect.Down(node2),
					expect.Considers(node3, node1, view.HealthPFail).In(clusterkit.ElectionTimeout).For(166),
					clusterkit.ElectionBlockedBy(node3, node1, view.RuleNoMajority).For(105, 125),
					clusterkit.NobodyElected(node1).For(105, 166, 332),
					expect.Fails(node3, "CLUSTERDOWN", "GET", view.KeyIn(clusterkit.FirstSlot3)).For(125),
				},
			},
			{
				Name:     "one-back",
				Commands: []kit.Cmd{program.Server(node2)},
				Look:     []kit.Cmd{kit.At(node3, "CLUSTER NODES")},
				Checks: []kit.Check{
					clusterkit.SlotTakenOver(clusterkit.FirstSlot1, node5).For(105),
					expect.HasSlot(node2, clusterkit.FirstSlot2),
					expect.ClusterInfo(node3, "cluster_state", "ok").For(125),
				},
			},
		},
	})
}
