package clusterwork

import (
	"context"
	"maps"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/event"
)

// noMajority: two of three masters die together, as if they ran on the same machine.
func noMajority() kit.Exercise {
	return lesson(kit.Exercise{
		ID: "clusterwork/no-majority", Items: []int{105, 125, 166, 332},
		After: []string{"clusterwork/failover"},
		Topology: func() lab.Topology { // people read between the steps, and meanwhile the data of node-5 must not get too old for an election
			return classic().With(lab.Directive{Name: validity, Value: "0"})
		},
		Steps: []kit.Step{
			{
				Name:     "two",
				Answer:   whoIsElected,
				Commands: []kit.Cmd{kit.AtLab("kill " + node1 + " " + node2)},
				Look:     []kit.Cmd{kit.At(node3, "CLUSTER INFO"), kit.At(node5, "CLUSTER NODES")},
				Checks: []kit.Check{
					expect.Down(node1), expect.Down(node2),
					expect.Considers(node3, node1, lab.HealthPFail).In(electedWithin).For(166),
					blockedBy(node3, node1, lab.RuleNoMajority).For(105, 125),
					nobodyElected(node1).For(105, 166, 332),
					expect.Fails(node3, "CLUSTERDOWN", "GET", lab.KeyIn(slotsOf3)).For(125),
				},
			},
			{
				Name:     "one-back",
				Commands: []kit.Cmd{kit.AtLab("restart " + node2)},
				Look:     []kit.Cmd{kit.At(node3, "CLUSTER NODES")},
				Checks: []kit.Check{
					replaced(slotsOf1, node5).For(105),
					expect.HasSlot(node2, slotsOf2),
					expect.ClusterInfo(node3, "cluster_state", "ok").For(125),
				},
			},
		},
	})
}

func whoIsElected(ctx context.Context, r *kit.Run) (string, error) {
	elected := map[string]bool{}
	for _, n := range r.Lab.View(ctx).Nodes { // don't use events here: the lab may read the log of a real server a moment later
		if n.Role == lab.Master && r.Lab.MustNode(n.ID).Spec().Role() == lab.Replica {
			elected[n.ID] = true
		}
	}
	for _, e := range events(r, event.ClusterWon, "") {
		elected[e.Node] = true
	}
	maps.DeleteFunc(elected, func(id string, _ bool) bool { return r.Lab.MustNode(id).Spec().Follows == node3 }) // its master lives
	return []string{"nobody", "one", "both"}[min(len(elected), 2)], nil
}
