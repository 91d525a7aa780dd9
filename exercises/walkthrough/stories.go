package walkthrough

import (
	"slices"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

const (
	node1, node2, node3, node4 = "node-1", "node-2", "node-3", "node-4"
	node5, node6, node7        = "node-5", "node-6", "node-7"
)

// stories returns the labs that the main routes take besides the hands-on lessons.
func stories(lessons []kit.Exercise) []story {
	onLabOf := func(lessonID, name string) story {
		ex := findLesson(lessons, lessonID)
		return story{name: name, topology: ex.Topology, short: ex.Short}
	}
	return []story{
		insideACluster(),
		onLabOf("clusterwork/coverage", "slots-and-settings"),
		onLabOf("sentinel/failover", "sentinels-at-work"),
		onLabOf("cluster/redirects", "several-masters"),
		replicaProtocol(),
		onLabOf("sentinel/discovery", "sentinel-protocol"),
		clusterProtocol(),
		arrangeReplicas(),
		buildAndSplit(),
		operateACluster(),
	}
}

func insideACluster() story {
	return story{
		name:     "inside-a-cluster",
		topology: func() lab.Topology { return lab.Cluster(3, 1) },
		short:    clusterkit.WithGossipTimeout,
		changes: map[string]func(*kit.Step){
			// The step's writer needs a key that cluster/client-map has used.
			"clusterwork/failover/kill": first(kit.Lines(kit.At(node1, "DEL "+lab.KeyIn(clusterkit.FirstSlot1)))),
		},
	}
}

func replicaProtocol() story {
	return story{
		name: "replica-protocol",
		topology: func() lab.Topology {
			t := lab.OneToMany(2).With(lab.Set("repl-diskless-sync", "no"))
			return replkit.With(t, replkit.SlowLogAll(), replkit.NoReplPings(), replkit.EnableDebug())
		},
		begin: expect.Sequence(replkit.Detach(node2), kit.Lines(kit.At(node1, "SLOWLOG RESET"))),
	}
}

func clusterProtocol() story {
	return story{
		name: "cluster-protocol",
		topology: func() lab.Topology {
			t := lab.Cluster(3, 1)
			t.Nodes = slices.DeleteFunc(t.Nodes, func(n lab.NodeSpec) bool { return n.ID == node4 }) // bus/greeting adds it
			return t
		},
		short: clusterkit.WithGossipTimeout,
		changes: map[string]func(*kit.Step){
			"cluster/six-by-hand/replicas": func(s *kit.Step) {
				s.Do = expect.Await(expect.Knows(node4, node3).In(expect.GossipWithin))
				s.Commands = []kit.Cmd{replicate(node4, node3)}
				s.Checks = []kit.Check{follows(node4, node3), expect.KnowsMaster(node1, node4, node3).In(expect.GossipWithin)}
			},
			"cluster/gossip/silence": first(clusterkit.RecordBus),                   // forget that node-4 was a master
			"cluster/gossip/ping":    func(s *kit.Step) { s.Checks = s.Checks[:1] }, // the other expects slot 866 on node-1
		},
	}
}

func arrangeReplicas() story {
	return story{
		name:     "arrange-replicas",
		topology: func() lab.Topology { return replkit.With(lab.OneToMany(3), replkit.NoReplPings()) },
		changes: map[string]func(*kit.Step){
			"operations/tree/star": first(expect.CaughtUp(node1, node2, node3, node4)),
			"operations/switching/leave": first(replkit.Detach(node4), replkit.Detach(node3),
				kit.Lines(kit.At(node1, "FLUSHALL"), kit.At(node3, "FLUSHALL"))),
			"operations/limits/loop": first(kit.Lines(
				kit.At(node1, "CONFIG SET repl-backlog-size 16kb"),
				kit.At(node1, `CONFIG SET client-output-buffer-limit "replica 64kb 32kb 60"`))),
		},
	}
}

func buildAndSplit() story {
	return story{
		name:     "build-and-split",
		topology: func() lab.Topology { return clusterkit.SixNodes().Unassembled() },
		short:    clusterkit.WithGossipTimeout,
		changes: map[string]func(*kit.Step){
			"cluster/six-by-hand/replicas": func(s *kit.Step) { // the later steps expect the pairs of SixNodes
				s.Commands = []kit.Cmd{replicate(node5, node1), replicate(node6, node2), replicate(node4, node3)}
				s.Checks = []kit.Check{follows(node5, node1), follows(node6, node2), follows(node4, node3)}
			},
		},
	}
}

func operateACluster() story {
	moveSpare := expect.Sequence(kit.Lines(replicate(node7, node3)), expect.Await(follows(node7, node3)))
	return story{
		name: "operate-a-cluster",
		topology: func() lab.Topology {
			return clusterkit.SixNodesPlusReplica().With(lab.Set(clusterkit.ValidityFactorDirective, "0"))
		},
		short: clusterkit.WithRestartTimeout,
		changes: map[string]func(*kit.Step){
			"clusterwork/failover/return":         first(kit.Lines(kit.AtLab("heal"))),
			"clusterwork/manual-failover/planned": failBack,
			"living/skew/uneven":                  first(moveSpare),
			"clusterwork/no-majority/two": func(s *kit.Step) { // the lesson's own answer would count the earlier elections
				first(kit.Lines(kit.At(node2, "SAVE")))(s) // otherwise its restart would empty its replica
				s.Answer = expect.Answer("nobody", expect.If(expect.OneIsMaster(node5, node6), "one"))
			},
			"clusterwork/no-majority/one-back": func(s *kit.Step) { // the rebalancing has changed who has which slots
				s.Checks = []kit.Check{
					expect.Role(node5, "master").In(clusterkit.ElectionTimeout),
					expect.ClusterInfo(node3, "cluster_state", "ok").In(clusterkit.ElectionTimeout),
				}
			},
		},
	}
}

// failBack turns a manual failover around, so that node-1 replaces node-5. The voters must first know its role.
func failBack(s *kit.Step) {
	for _, voter := range []string{node2, node3, node5} {
		first(expect.Await(expect.KnowsMaster(voter, node1, node5).In(expect.GossipWithin)))(s)
	}
	s.Commands = []kit.Cmd{kit.At(node1, "CLUSTER FAILOVER")}
	s.Checks = []kit.Check{
		clusterkit.SlotTakenOver(clusterkit.FirstSlot1, node1),
		follows(node5, node1),
		clusterkit.NoWritesLost().In(expect.GossipWithin),
	}
}

func replicate(replica, master string) kit.Cmd {
	return kit.At(replica, "CLUSTER REPLICATE {id:"+master+"}")
}

func follows(replica, master string) kit.Check {
	return expect.Follows(replica, master).In(expect.GossipWithin)
}
