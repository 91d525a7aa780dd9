package operations

import (
	"redislab/exercises/internal/program"
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
)

// emptyMasterLesson: a master without persistence restarts empty, and its replicas then delete their data
// too.
func emptyMasterLesson() kit.Exercise {
	return kit.Exercise{
		ID: "operations/empty-master", Chapter: chapterID, Items: []int{250},
		After: []string{"replication/backup", "operations/manual-failover"},
		Topology: func() lab.Topology {
			return lab.OneToMany(2).WithNode(node1, backend.Directive{Name: "save", Value: `""`}).
				WithNode(node2, backend.Directive{Name: "appendonly", Value: "yes"})
		},
		Steps: []kit.Step{
			{
				Name: "wipe",
				Answer: expect.Shown(
					expect.If(expect.Reply(node2, "0", "DBSIZE"), "nowhere").And(expect.Reply(node3, "0", "DBSIZE")),
					expect.If(expect.Reply(node2, "100", "DBSIZE"), "first").And(expect.Reply(node3, "0", "DBSIZE")),
					expect.If(expect.Reply(node2, "100", "DBSIZE"), "both").And(expect.Reply(node3, "100", "DBSIZE"))),
				Do:       replkit.WriteHundredKeys(),
				Commands: []kit.Cmd{kit.AtLab("kill " + node1), program.Server(node1)},
				Checks: []kit.Check{
					expect.Follows(node2, node1), expect.Follows(node3, node1),
					expect.Reply(node1, "0", "DBSIZE").For(250),
					expect.Reply(node2, "0", "DBSIZE").In(expect.SyncWithin).For(250),
					expect.Reply(node3, "0", "DBSIZE").In(expect.SyncWithin).For(250),
					expect.Info(node2, "persistence", "aof_rewrite_in_progress", "0"),
				},
			},
			{
				Name:     "file",
				Commands: []kit.Cmd{kit.AtLab("kill " + node1), kit.AtLab("kill " + node2), program.Server(node2)},
				Checks: []kit.Check{
					expect.Down(node1),
					expect.Restarted(node2),
					expect.LinkDown(node2),
					expect.Reply(node2, "0", "DBSIZE").For(250),
				},
			},
			{
				Name: "right-order",
				Do:   expect.Sequence(restart(node1), replkit.WriteHundredKeys()),
				Commands: []kit.Cmd{
					kit.AtLab("kill " + node1),
					kit.At(node2, "REPLICAOF NO ONE"),
					replkit.ReplicaOf(node3, node2),
					program.Server(node1),
					replkit.ReplicaOf(node1, node2),
				},
				Pitfalls: []kit.Pitfall{
					{Name: "restart-first", Fatal: true, Commands: []kit.Cmd{kit.AtLab("kill " + node1), kit.AtLab("restart " + node1), replkit.WaitForSync()}},
				},
				Checks: []kit.Check{
					expect.Keeps(node2, "page:99"),
					expect.Follows(node3, node2),
					expect.Follows(node1, node2).For(250),
					expect.Reply(node2, "100", "DBSIZE").For(250),
					expect.Reply(node1, "100", "DBSIZE").In(expect.SyncWithin).For(250),
				},
			},
		},
	}
}
