package operations

import (
	"context"
	"strings"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// switchMasterLesson: how a replica leaves its master, and how it changes to another.
func switchMasterLesson() kit.Exercise {
	return kit.Exercise{
		ID: "operations/switching", Chapter: chapterID, Items: []int{258, 259, 260},
		After:    []string{"operations/three-ways"},
		Topology: func() lab.Topology { return replkit.WithMasters(lab.OneToOne(), node3, node4) },
		Steps: []kit.Step{
			{
				Name:     "leave",
				Do:       expect.Sequence(replkit.FillKeys(node1, "old", 10, "x"), replkit.FillKeys(node3, "new", 5, "x"), expect.CaughtUp(node1, node2)),
				Commands: []kit.Cmd{kit.At(node2, "REPLICAOF NO ONE"), kit.At(node1, "SET later write")},
				Look:     []kit.Cmd{kit.At(node2, "DBSIZE"), kit.At(node2, "GET later")},
				Checks: []kit.Check{
					expect.Role(node2, "master").For(258),
					expect.Replicas(node1, 0).For(258),
					expect.Get(node1, "later", "write").For(258),
					expect.Reply(node2, "10", "DBSIZE").For(258),
					expect.NoKey(node2, "later").For(258),
				},
			},
			{
				Name: "change",
				Answer: expect.Shown(expect.If(expect.Reply(node2, "5", "DBSIZE"), "new"),
					expect.If(expect.Reply(node2, "15", "DBSIZE"), "both"), expect.If(expect.Reply(node2, "10", "DBSIZE"), "old")),
				Commands: []kit.Cmd{replkit.ReplicaOf(node2, node3)},
				Checks: []kit.Check{
					expect.Follows(node2, node3).For(259),
					expect.NoKey(node2, "old:0").For(259),
					expect.Get(node2, "new:0", "x").For(259),
					expect.Reply(node2, "5", "DBSIZE").For(259),
				},
			},
			{
				Name:     "steps",
				Commands: []kit.Cmd{replkit.ReplicaOf(node2, node1)},
				Look:     []kit.Cmd{kit.At(node2, "INFO replication")},
				Checks: []kit.Check{
					expect.Follows(node2, node1).For(260),
					expectLoggedInOrder(node2,
						"Connecting to MASTER", "Full resync from master|initialize RDB channel",
						"Flushing old data", loadBeginsLogLine, "Finished with success").For(260),
					expect.Reply(node2, "11", "DBSIZE").For(260),
				},
			},
			{
				Name:     "wrong-target",
				Commands: []kit.Cmd{replkit.ReplicaOf(node3, node4)},
				Checks: []kit.Check{
					expect.Follows(node3, node4).For(259),
					expect.Reply(node3, "0", "DBSIZE").For(259),
				},
			},
		},
	}
}

// expectLoggedInOrder expects these texts in this order in a node's log, as lastLogLines finds them.
func expectLoggedInOrder(node string, parts ...string) kit.Check {
	var names []string
	for _, part := range parts {
		name, _, _ := strings.Cut(part, "|")
		names = append(names, name)
	}
	return expect.That("its log has, in order: "+strings.Join(names, "; "), "它的日志依次有："+strings.Join(names, "；"),
		func(_ context.Context, r *kit.Run) (string, error) {
			lines, err := lastLogLines(r, node, parts...)
			if err == nil && len(lines) < len(parts) {
				err = r.Errorf("the log does not have %q", "日志里没有 %q", names[len(lines)])
			}
			return r.Say("%d of these %d lines, in this order", "按此顺序找到了 %d 行，共 %d 行", len(lines), len(parts)), err
		}).In(expect.SyncWithin)
}
