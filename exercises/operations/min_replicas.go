package operations

import (
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
)

// minReplicasLesson: a master refuses writes if too few replicas keep up.
func minReplicasLesson() kit.Exercise {
	return kit.Exercise{
		ID: "operations/min-replicas", Chapter: chapterID, Items: []int{209, 275, 276},
		After: []string{"operations/handshake"}, Needs: []backend.Capability{backend.CanPause},
		Topology: func() lab.Topology { return replkit.With(lab.OneToOne(), replkit.NoReplPings()) }, // so that the master keeps a paused replica
		Steps: []kit.Step{
			{
				Name:     "default",
				Commands: []kit.Cmd{kit.AtLab("kill " + node2), kit.At(node1, "SET alone yes")},
				Checks: []kit.Check{
					expect.Config(node1, "min-replicas-to-write", "0").For(275),
					expect.Config(node1, "min-replicas-max-lag", "10").For(276),
					expect.Replicas(node1, 0),
					expect.Get(node1, "alone", "yes").For(275),
				},
			},
			{
				Name:     "one",
				Do:       restartReplica(),
				Commands: []kit.Cmd{kit.At(node1, "CONFIG SET min-replicas-to-write 1"), kit.AtLab("kill " + node2)},
				Look:     []kit.Cmd{kit.At(node1, "SET name king"), kit.At(node1, "GET alone")},
				Checks: []kit.Check{
					expect.Fails(node1, "NOREPLICAS", "SET", "name", "king").In(expect.SyncWithin).For(209, 275),
					expect.Get(node1, "alone", "yes"),
				},
			},
			{
				Name:     "late",
				Do:       restartReplica(),
				Commands: []kit.Cmd{kit.At(node1, "CONFIG SET min-replicas-max-lag 2"), kit.AtLab("pause " + node2)},
				Look:     []kit.Cmd{kit.At(node1, "INFO replication"), kit.At(node1, "SET name king")},
				Checks: []kit.Check{
					expect.Fails(node1, "NOREPLICAS", "SET", "name", "king").In(expect.SyncWithin).For(209, 276),
					expect.Replicas(node1, 1).For(276),
					expect.Info(node1, "replication", "min_slaves_good_slaves", "0").For(209, 276),
				},
			},
			{
				Name: "resume",
				// The replica reports once a second, and the master counts its good replicas once a second.
				Commands: []kit.Cmd{kit.AtLab("resume " + node2), kit.AtLab("wait 3s"), kit.At(node1, "SET name queen")},
				Checks: []kit.Check{
					expect.Get(node1, "name", "queen"),
					replkit.AcceptsWrites(node1).In(expect.SyncWithin).For(209, 276),
					expect.Follows(node2, node1),
				},
			},
		},
	}
}

// restartReplica returns an action that restarts the replica and waits until the master accepts writes again.
func restartReplica() expect.Action {
	return expect.Sequence(restart(node2), expect.CaughtUp(node1, node2), expect.Await(replkit.AcceptsWrites(node1)))
}
