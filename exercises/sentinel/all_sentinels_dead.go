package sentinel

import (
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

// allSentinelsDeadLesson: without sentinels there is no failover, but everything else still works.
func allSentinelsDeadLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/all-dead", Items: []int{281},
		After:    []string{"sentinel/one-sentinel"},
		Topology: classicTopology,
		Steps: []kit.Step{
			{
				Name: "no-sentinel",
				Do:   startWriter,
				Commands: []kit.Cmd{
					kit.AtLab("kill " + sentinel1), kit.AtLab("kill " + sentinel2), kit.AtLab("kill " + sentinel3),
					kit.At(node1, "SET city Paris"),
				},
				Look: []kit.Cmd{kit.At(node2, "GET city"), kit.At(node3, "GET city")},
				Checks: []kit.Check{
					expect.Down(sentinel1), expect.Down(sentinel2), expect.Down(sentinel3),
					expect.Get(node2, "city", "Paris").In(expect.SyncWithin).For(281),
					expect.Get(node3, "city", "Paris").In(expect.SyncWithin).For(281),
					expect.LinkUp(node2).For(281), expect.LinkUp(node3).For(281),
					expectWritesWithoutSentinels().For(281),
					expectNewClientFindsNoSentinel(),
				},
			},
			{
				Name:     "master-dies",
				Answer:   answerAnyMaster("replica", "nobody", node2, node3),
				Commands: []kit.Cmd{kit.AtLab("kill " + node1)},
				Look:     []kit.Cmd{kit.At(node2, "ROLE"), kit.At(node2, "GET city"), kit.At(node3, "SET city Rome")},
				Checks: []kit.Check{
					expect.Down(node1), expect.LinkDown(node2),
					expectRoleUnchanged(node2, "slave", node1).For(281),
					expectRoleUnchanged(node3, "slave", node1).For(281),
					expect.Fails(node2, "READONLY", "SET", "city", "Rome").For(281),
					expect.Get(node2, "city", "Paris").For(281),
				},
			},
		},
	})
}
