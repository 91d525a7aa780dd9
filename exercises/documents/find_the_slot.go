package documents

import (
	"fmt"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// findTheSlotLesson: the learner plays a client of a cluster, and sees how its nodes keep in touch.
func findTheSlotLesson() kit.Exercise {
	slot := lab.SlotOf("name")
	owner := clusterkit.OwnerRole("owner", node2, slot)
	entry := clusterkit.OtherMasterRole("entry", node1, owner)
	roles, at, via := []kit.Role{owner, entry}, owner.String(), entry.String()
	notSuspected := expect.ClusterInfo(via, "cluster_slots_ok", fmt.Sprint(lab.SlotCount))
	return kit.Exercise{
		ID: FindTheSlotID, Chapter: ChapterID,
		Topology: func() lab.Topology {
			return replkit.With(lab.Cluster(3, 1, quickNodeTimeout()), replkit.EnableDebug())
		},
		Steps: []kit.Step{
			{
				Name:     "slot",
				Roles:    roles,
				Needs:    healthyCluster(),
				Commands: []kit.Cmd{kit.At(via, "cluster keyslot name"), kit.At(at, "set name king")},
				Look:     []kit.Cmd{kit.At(via, "dbsize"), kit.At(at, "dbsize")},
				Checks:   []kit.Check{clusterkit.Stored("name")},
			},
			{
				Name:     "redirect",
				Roles:    roles,
				Needs:    healthyCluster(clusterkit.HasKey("name", "king")),
				Commands: []kit.Cmd{cli(via, "get name"), clusterCLI(via, "get name")},
				Checks:   []kit.Check{expect.RefusedByAny("MOVED"), expect.CalledOnAny("get")},
			},
			{
				Name:     "gossip",
				Roles:    roles,
				Needs:    healthyCluster(),
				Look:     []kit.Cmd{cli(via, "cluster info | grep ping_sent"), cli(via, "cluster nodes | grep master")},
				Messages: pingAndPong(via),
				Checks:   []kit.Check{expect.BusMessagesRise(via, "ping_sent")},
			},
			{
				Name:   "jitter",
				Roles:  roles,
				Needs:  healthyCluster(),
				Answer: expect.Answer("replaced", expect.If(notSuspected, "stays").And(expect.Role(at, "master"))),
				Commands: []kit.Cmd{
					kit.At(at, "config get cluster-node-timeout"), kit.At(at, "debug sleep 2"), infoLines(at, "replication", "role"),
				},
				Checks: []kit.Check{
					expect.Both(expect.Role(at, "master"), expect.Called(at, "debug", 1)).
						Named(at+" has run your DEBUG, and is still a master", at+" 执行了你的 DEBUG，且仍是主节点"),
				},
			},
		},
	}
}
