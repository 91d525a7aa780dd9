package documents

import (
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// replicasLesson: the learner starts a master with two replicas, and stops one of each.
func replicasLesson() kit.Exercise {
	return kit.Exercise{
		ID: ReplicasID, Chapter: ChapterID,
		Topology: func() lab.Topology { return lab.OneToMany(2) },
		Begin:    program.Unstarted("replicaof", node1, node2, node3),
		Steps:    append(replicationSteps(), failureSteps()...),
	}
}

func replicationSteps() []kit.Step {
	const slaveOf = "slaveof {host:node-1} {port:node-1}"
	return []kit.Step{
		{
			Name:   "start",
			Answer: expect.Answer("refuses", expect.If(expect.Follows(node2, node1), "works")),
			Commands: []kit.Cmd{
				program.Append("node-2/redis.conf", slaveOf),
				program.Append("node-3/redis.conf", slaveOf),
				program.Each(3, program.Server("node-$i")),
			},
			Look:   []kit.Cmd{cli(node1, "info replication")},
			Checks: []kit.Check{expect.Follows(node2, node1), expect.Follows(node3, node1)},
		},
		{
			Name:     "write",
			Commands: []kit.Cmd{cli(node1, "set name king")},
			Look:     []kit.Cmd{cli(node2, "get name"), cli(node3, "get name")},
			Checks:   []kit.Check{expect.Get(node2, "name", "king"), expect.Get(node3, "name", "king")},
		},
		{
			Name: "read-only",
			Answer: expect.Shown(
				expect.If(expect.Get(node2, "name", "king"), "refuses"),
				expect.If(expect.Get(node1, "name", "queen"), "forwards"),
				expect.If(expect.Get(node2, "name", "queen"), "stores"),
			),
			Commands: []kit.Cmd{cli(node2, "set name queen")},
			Checks:   []kit.Check{expect.Refused(node2, "READONLY"), expect.Get(node2, "name", "king")},
		},
	}
}

func failureSteps() []kit.Step {
	return []kit.Step{
		{
			Name:     "replica-dies",
			Commands: []kit.Cmd{kit.AtLab("kill " + node3), cli(node1, "set city paris")},
			Checks:   []kit.Check{expect.Down(node3), expect.Get(node2, "city", "paris")},
		},
		{
			Name:     "replica-back",
			Answer:   expect.Answer("missing", expect.If(expect.Get(node3, "city", "paris"), "copied")),
			Commands: []kit.Cmd{program.Server(node3)},
			Look:     []kit.Cmd{cli(node3, "get city")},
			Checks:   []kit.Check{expect.Follows(node3, node1), expect.Get(node3, "city", "paris")},
		},
		{
			Name:     "master-stops",
			Answer:   expect.Answer("nobody", expect.If(expect.OneIsMaster(node2, node3), "replica")),
			Commands: []kit.Cmd{kit.AtLab("stop " + node1)},
			Look:     []kit.Cmd{cli(node2, "get name"), cli(node2, "set name queen")},
			Checks: []kit.Check{
				expect.Down(node1), expect.LinkDown(node2), expect.LinkDown(node3),
				expect.Get(node2, "name", "king"),
			},
		},
		{
			Name:     "master-back",
			Commands: []kit.Cmd{program.Server(node1), cli(node1, "set city rome")},
			Look:     []kit.Cmd{cli(node3, "get name")},
			Checks: []kit.Check{
				expect.Get(node3, "city", "rome").In(expect.SyncWithin), expect.Get(node3, "name", "king"),
			},
		},
	}
}
