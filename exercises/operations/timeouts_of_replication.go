package operations

import (
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
)

// replicationTimeoutsLesson: when nodes give up a silent link, and when they do so by mistake.
func replicationTimeoutsLesson() kit.Exercise {
	return kit.Exercise{
		ID: "operations/timeouts", Chapter: chapterID, Items: []int{267, 272},
		After: []string{"operations/live-link"}, Needs: []backend.Capability{backend.CanPause},
		Topology: func() lab.Topology {
			return lab.OneToOne().WithNode(node1, backend.Directive{Name: "repl-ping-replica-period", Value: "1"})
		},
		Steps: []kit.Step{
			{
				Name:     "frozen",
				Commands: []kit.Cmd{kit.At(node2, "CONFIG SET repl-timeout 3"), kit.AtLab("pause " + node1)},
				Look:     []kit.Cmd{kit.At(node2, "INFO replication")},
				Checks: []kit.Check{
					expect.LinkDown(node2).For(267),
					expect.Logged(node2, "MASTER timeout: no data nor PING received").For(267),
					expect.Config(node2, "repl-ping-replica-period", "10").For(267),
				},
			},
			{
				Name:     "thawed",
				Commands: []kit.Cmd{kit.AtLab("resume " + node1)},
				Checks: []kit.Check{
					expect.Follows(node2, node1).For(267),
					expect.Config(node1, "repl-timeout", "60").For(267),
				},
			},
			{
				Name:     "rule-of-thumb",
				Answer:   expect.Shown(expect.If(expect.Resynced(node1, 0, 1), "breaks"), expect.If(expect.Resynced(node1, 0, 0), "nothing")),
				Do:       expect.Sequence(kit.Lines(kit.At(node1, "CONFIG SET repl-ping-replica-period 10")), expect.StoreSyncs(node1)),
				Commands: []kit.Cmd{kit.At(node2, "CONFIG SET repl-timeout 1"), kit.AtLab("wait 3s")},
				Checks: []kit.Check{
					expect.Config(node2, "repl-timeout", "1"),
					expect.Resynced(node1, 0, 1).For(272),
				},
			},
			{
				Name:     "right",
				Commands: []kit.Cmd{kit.At(node2, "CONFIG SET repl-timeout 60")},
				Checks: []kit.Check{
					expect.Config(node2, "repl-timeout", "60").For(272),
					expect.Config(node1, "repl-ping-replica-period", "10").For(272),
					expect.Follows(node2, node1).For(272),
				},
			},
		},
	}
}
