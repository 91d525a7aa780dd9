package failures

import (
	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

// rackFailureLesson: a master is cut off together with its only replica. Then the learner gives it a replica in
// another rack.
func rackFailureLesson() kit.Exercise {
	const cutRack = "partition " + node1 + "," + node5 + " " + node2 + "," + node3 + "," + node4 + "," + node6
	return clusterkit.WithLessonDefaults(kit.Exercise{
		ID: "failures/racks", Items: []int{309, 310},
		After: []string{"clusterwork/partition", "cluster/create"},
		Needs: []backend.Capability{backend.CanFault},
		Topology: func() lab.Topology { // only the learner may move replicas
			return clusterkit.SixNodes().With(backend.Directive{Name: clusterkit.AllowMigrationDirective, Value: "no"})
		},
		Steps: []kit.Step{
			{
				Name:     "together",
				Answer:   clusterkit.AnswerWhoIsElected,
				Commands: []kit.Cmd{kit.AtLab(cutRack)},
				Look:     []kit.Cmd{kit.At(node2, "CLUSTER NODES"), kit.At(node5, "CLUSTER NODES"), kit.At(node2, "GET "+view.KeyIn(clusterkit.FirstSlot2))},
				Checks: []kit.Check{
					expect.Considers(node2, node1, view.HealthFail).In(clusterkit.ElectionTimeout).For(309),
					clusterkit.NobodyElected(node1).For(309),
					expect.Fails(node2, "CLUSTERDOWN", "GET", view.KeyIn(clusterkit.FirstSlot2)).For(309),
				},
			},
			{
				Name: "apart",
				Do:   clusterkit.DisableFailover(node5), // after the heal it hears that node-1 has failed, and Valkey 9.1 would elect it at once
				Commands: []kit.Cmd{
					kit.AtLab("heal"), kit.At(node6, "CLUSTER REPLICATE {id:node-1}"), kit.At(node5, "CLUSTER REPLICATE {id:node-2}"),
				},
				Look: []kit.Cmd{kit.At(node1, "CLUSTER NODES")},
				Checks: []kit.Check{
					expect.Follows(node6, node1).In(clusterkit.ElectionTimeout), expect.Follows(node5, node2).In(clusterkit.ElectionTimeout),
					expect.ClusterInfo(node2, "cluster_state", "ok").In(clusterkit.ElectionTimeout),
					expect.ClusterInfo(node1, "cluster_state", "ok").In(clusterkit.ElectionTimeout),
				},
				Pitfalls: []kit.Pitfall{{Name: "heal-only", Commands: []kit.Cmd{kit.AtLab("heal")}}},
			},
			{
				Name:     "again",
				Answer:   clusterkit.AnswerWhoIsElected,
				Commands: []kit.Cmd{kit.AtLab(cutRack)},
				Look:     []kit.Cmd{kit.At(node2, "CLUSTER NODES")},
				Checks: []kit.Check{
					clusterkit.SlotTakenOver(clusterkit.FirstSlot1, node6).For(310),
					expect.ClusterInfo(node2, "cluster_state", "ok").In(clusterkit.ElectionTimeout).For(310),
				},
			},
		},
	})
}
