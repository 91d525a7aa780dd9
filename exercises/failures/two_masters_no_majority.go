package failures

import (
	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

// In a cluster with two masters: the replica of node-1, and the node that is added.
const (
	node1Successor = node4
	thirdMaster    = node5
)

// twoMastersLesson: with two masters, losing one means losing the majority. A third master with a single slot is
// enough to prevent that.
func twoMastersLesson() kit.Exercise {
	return clusterkit.WithLessonDefaults(kit.Exercise{
		ID: "failures/two-masters", Items: []int{197},
		After: []string{"clusterwork/no-majority", "clusterwork/grow"},
		Topology: func() lab.Topology {
			return lab.Cluster(2, 1, backend.Directive{Name: clusterkit.NodeTimeoutDirective, Value: clusterkit.DefaultNodeTimeoutMs}).WithPorts(clusterkit.FirstPort)
		},
		Begin: clusterkit.StartUnjoined(thirdMaster),
		Steps: []kit.Step{
			{
				Name:     "one-dies",
				Answer:   clusterkit.AnswerWhoIsElected,
				Commands: []kit.Cmd{kit.AtLab("kill " + node1)},
				Look:     []kit.Cmd{kit.At(node2, "CLUSTER NODES"), kit.At(node2, "GET foo")},
				Checks: []kit.Check{
					expect.Considers(node2, node1, view.HealthPFail).In(clusterkit.ElectionTimeout),
					clusterkit.ElectionBlockedBy(node2, node1, view.RuleNoMajority).For(197),
					clusterkit.NobodyElected(node1).For(197),
					expect.Fails(node2, "CLUSTERDOWN", "GET", "foo").For(197),
				},
			},
			{
				Name:     "back",
				Commands: []kit.Cmd{program.Server(node1)},
				Checks: []kit.Check{
					expect.ClusterInfo(node1, "cluster_state", "ok").In(clusterkit.ElectionTimeout),
					expect.ClusterInfo(node2, "cluster_state", "ok").In(clusterkit.ElectionTimeout),
					expect.Follows(node1Successor, node1).In(clusterkit.ElectionTimeout),
				},
			},
			{
				Name:     "join",
				Commands: []kit.Cmd{program.AddNode(thirdMaster, node2)},
				Look:     []kit.Cmd{kit.At(thirdMaster, "CLUSTER NODES")},
				Checks: []kit.Check{
					expect.ClusterInfo(node2, "cluster_known_nodes", "5"), expect.ClusterInfo(thirdMaster, "cluster_known_nodes", "5"),
					program.CheckPasses(thirdMaster),
				},
			},
			{
				Name:     "third",
				Answer:   clusterkit.AnswerWhoIsElected,
				Commands: []kit.Cmd{program.Reshard(1, node2, thirdMaster), kit.AtLab("kill " + node1)},
				Look:     []kit.Cmd{kit.At(node2, "CLUSTER NODES")},
				Checks:   []kit.Check{expect.SlotCount(thirdMaster, 1).For(197), clusterkit.SlotTakenOver(clusterkit.FirstSlot1, node1Successor).For(197)},
				Pitfalls: []kit.Pitfall{{Name: "another-replica", Commands: []kit.Cmd{
					kit.At(thirdMaster, "CLUSTER REPLICATE {id:node-1}"), kit.AtLab("kill " + node1),
				}}},
			},
		},
	})
}
