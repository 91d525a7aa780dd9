package replication

import (
	"context"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// readOnlyLesson: replicas refuse writes.
func readOnlyLesson() kit.Exercise {
	return kit.Exercise{
		ID: "replication/read-only", Chapter: chapterID, Items: []int{16, 17},
		After:    []string{"replication/first-write"},
		Topology: lab.OneToOne,
		Steps: []kit.Step{
			{
				Name: "refused",
				Answer: expect.Shown( // the first check writes
					expect.If(expect.Fails(node2, "READONLY", "SET", "city:probe", "x"), "refuses"),
					expect.If(expect.Get(node1, "city:probe", "x"), "forwards"),
					expect.If(expect.Get(node2, "city:probe", "x"), "stores")),
				Commands: []kit.Cmd{kit.At(node2, "SET city Paris")},
				Look:     []kit.Cmd{kit.At(node2, "CONFIG GET replica-read-only")},
				Checks: []kit.Check{
					expect.Refused(node2, "READONLY").For(16),
					expect.NoKey(node2, "city").For(16),
					expect.NoKey(node1, "city").For(16),
					expect.Config(node2, "replica-read-only", "yes").For(16),
				},
			},
			{
				Name:     "master-both",
				Commands: []kit.Cmd{kit.At(node1, "SET city Paris"), kit.At(node1, "STRLEN city")},
				Checks: []kit.Check{
					expect.Get(node1, "city", "Paris").For(17),
					expect.Called(node1, "strlen", 1).For(17).Named(
						"the master has served your read too", "主节点也为你执行了读命令"),
					expect.Get(node2, "city", "Paris"),
				},
			},
			{
				Name:   "which",
				Answer: expect.Shown(expect.If(expectReadsServed(), "allowed"), expect.If(expectConfigRefused(), "refused")),
				Look:   []kit.Cmd{kit.At(node2, "DEL city"), kit.At(node2, "EXPIRE city 100"), kit.At(node2, "FLUSHALL")},
				Checks: []kit.Check{expectWritesRefused().For(16), expectReadsServed().For(16)},
			},
		},
	}
}

// expectWritesRefused tries one write command of each kind.
func expectWritesRefused() kit.Check {
	return expectReplicaReplies("the replica refuses every kind of write", "从节点拒绝各种写命令", true,
		"SET city Rome", "DEL city", "EXPIRE city 100", "INCR n", "LPUSH l x", "RENAME city town", "FLUSHALL")
}

func expectReadsServed() kit.Check {
	return expectReplicaReplies("it serves reads and commands about itself", "从节点执行读命令和管理自身的命令", false,
		"GET city", "TTL city", "DBSIZE", "TYPE city", "CONFIG SET maxclients 9000")
}

func expectConfigRefused() kit.Check {
	return expectReplicaReplies("it refuses CONFIG SET as well", "从节点也拒绝 CONFIG SET", true, "CONFIG SET maxclients 9000")
}

// expectReplicaReplies expects the replica to refuse every one of these commands as a write, or to execute every one.
func expectReplicaReplies(en, zh string, refuses bool, commands ...string) kit.Check {
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		var names []string
		for _, c := range commands {
			words := strings.Fields(c)
			v, err := expect.Send(ctx, r, node2, words...)
			switch {
			case err != nil:
				return "", err
			case refuses && !strings.HasPrefix(v.Text, "READONLY"):
				return v.String(), r.Errorf("%s was not refused", "%s 没有被拒绝", words[0])
			case !refuses && v.Err() != nil:
				return v.String(), r.Errorf("%s was refused", "%s 被拒绝了", words[0])
			}
			names = append(names, words[0])
		}
		return strings.Join(names, ", "), nil
	})
}
