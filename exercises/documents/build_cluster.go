package documents

import (
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// The first document's keys. Their hash tag puts both into a slot of node-1.
const taggedKey1, taggedKey2 = "mykey1:{100}", "mykey2:{100}"

// clusterLesson: the learner creates a cluster of six nodes, writes to it, and kills a master.
func clusterLesson() kit.Exercise {
	create := createCommand()
	return kit.Exercise{
		ID: ClusterID, Chapter: ChapterID,
		Topology: func() lab.Topology { return lab.Cluster(6, 0).Unassembled() },
		Begin:    program.Unstarted("cluster-enabled", sixNodes()...),
		Steps: []kit.Step{
			startSixNodesStep(),
			createStep(),
			{
				Name:   "again",
				Answer: expect.Answer("creates", expect.If(program.NotEmpty(create, node1), "refuses")),
				Do:     program.Try(create),
				Checks: []kit.Check{program.NotEmpty(create, node1), expect.ClusterInfo(node1, "cluster_state", "ok")},
			},
			{
				Name:     "tags",
				Commands: []kit.Cmd{clusterCLI(node2, "set "+taggedKey1+" a"), clusterCLI(node2, "set "+taggedKey2+" b")},
				Look:     []kit.Cmd{cli(node2, "cluster keyslot "+taggedKey1), cli(node2, "cluster keyslot "+taggedKey2)},
				Checks:   []kit.Check{expect.Reply(node1, "[a b]", "MGET", taggedKey1, taggedKey2)},
			},
			{
				Name:     "kill",
				Do:       awaitReplicasInSync,
				Commands: []kit.Cmd{kit.AtLab("kill " + node1)},
				Look:     []kit.Cmd{cli(node2, "cluster nodes"), clusterCLI(node2, "get "+taggedKey1)},
				Checks:   []kit.Check{expectReplaced(node1, taggedKey1), expectStored(taggedKey1, "a")},
			},
		},
	}
}
