package documents

import (
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// singleLesson: the learner starts one server, and stores a key in it.
func singleLesson() kit.Exercise {
	return kit.Exercise{
		ID: SingleID, Chapter: ChapterID,
		Topology: lab.Single,
		Begin:    program.Unstarted("", node1),
		Steps: []kit.Step{
			{
				Name:     "start",
				Needs:    []kit.Need{expect.NoFaults},
				Commands: []kit.Cmd{program.Server(node1)},
				Look:     []kit.Cmd{kit.AtLab("cat node-1/redis.conf")},
				Checks:   []kit.Check{expect.Provided(expect.Role(node1, "master"), expectFilesOfStart(node1))},
			},
			{
				Name:     "write",
				Needs:    []kit.Need{expect.NoFaults, expect.Running(node1)},
				Commands: []kit.Cmd{cli(node1, "set name king"), cli(node1, "get name")},
				Checks:   []kit.Check{expect.Provided(expectAnyKey(node1), storeAndReadBack(node1).beforeTurn())},
			},
		},
	}
}
