package cluster

import (
	"fmt"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/redis/version"
)

// manualSixNodesLesson: the learner does by hand what the tool does, command by command. Old instructions contain mistakes, and the
// learner makes them too.
func manualSixNodesLesson() kit.Exercise {
	ex := kit.Exercise{
		ID: "cluster/six-by-hand", Chapter: chapterID, Items: []int{139, 295, 296, 297, 298, 299},
		Since:    version.Redis70,
		After:    []string{"cluster/by-hand", "cluster/replicas"},
		Topology: func() lab.Topology { return lab.Cluster(3, 1).Unassembled().WithPorts(clusterkit.FirstPort) }, Short: clusterkit.WithGossipTimeout,
		Steps: []kit.Step{
			{
				Name:   "typos",
				Answer: answerByReply(node1, "CLUSTER ADDSLOTS {0...5461}", "OK", "range", "", "refused"),
				Commands: []kit.Cmd{
					kit.At(node1, "CLUSTER MET {host:node-2} {port:node-2}"), kit.At(node1, "CLUSTER ADDSLOTS {0...5461}"),
				},
				Look: []kit.Cmd{kit.At(node1, "CLUSTER HELP")},
				Checks: []kit.Check{
					expect.RefusedTimes(node1, "ERR", 2).For(296, 297),
					expect.ClusterInfo(node1, "cluster_known_nodes", "1").For(297),
					expect.ClusterInfo(node1, "cluster_slots_assigned", "0").For(296),
				},
			},
			{
				Name: "chain",
				Look: []kit.Cmd{kit.At(node1, "CLUSTER NODES")},
				Checks: []kit.Check{
					expectInClusterMode().For(295), clusterkit.AllReport("cluster_known_nodes", "6").For(139, 295),
				},
			},
			{
				Name:   "ranges",
				Answer: answerByInfo(node4, "cluster_state", "ok", "fine", "", "wrong"),
				Commands: []kit.Cmd{
					kit.At(node1, "CLUSTER ADDSLOTSRANGE 0 5461"), kit.At(node2, "CLUSTER ADDSLOTSRANGE 5462 10922"),
					kit.At(node3, "CLUSTER ADDSLOTSRANGE 10923 16383"),
				},
				Look: []kit.Cmd{kit.At(node4, "CLUSTER SLOTS")},
				Checks: []kit.Check{
					expect.ClusterInfo(node4, "cluster_state", "ok").For(298),
					expectSlotRanges("0-5461 node-1, 5462-10922 node-2, 10923-16383 node-3").For(296, 298),
				},
			},
			{
				Name:   "replicas",
				Answer: answerByReply(node4, "CLUSTER REPLICATE {addr:node-1}", "OK", "address", "", "id"),
				Commands: []kit.Cmd{
					kit.At(node1, "CLUSTER MYID"), kit.At(node4, "CLUSTER REPLICATE {id:node-1}"),
					kit.At(node5, "CLUSTER REPLICATE {id:node-2}"), kit.At(node6, "CLUSTER REPLICATE {id:node-3}"),
				},
				Look: []kit.Cmd{kit.At(node4, "CLUSTER NODES")},
				Checks: []kit.Check{
					expect.Follows(node4, node1).In(expect.GossipWithin).For(299),
					expect.Follows(node5, node2).In(expect.GossipWithin).For(299),
					expect.Follows(node6, node3).In(expect.GossipWithin).For(299),
					expectReadyConditionMet("nodes agree", "所有节点的记录一致").For(298),
					expectReadyConditionMet("open slots", "没有未迁移完的槽").For(298),
					expectReadyConditionMet("slots served", "16384 个槽都有主节点服务").For(298),
				},
			},
		},
	}
	chain := &ex.Steps[1]
	for i := 1; i < 6; i++ {
		next := fmt.Sprint("node-", i+1)
		chain.Commands = append(chain.Commands, kit.At(fmt.Sprint("node-", i), "CLUSTER MEET {host:"+next+"} {port:"+next+"}"))
	}
	return ex
}
