package versions

import (
	"context"
	"fmt"

	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/redis/confline"
	"redislab/node/redis/version"
)

// waitAOFLesson: WAIT counts copies in memory, and WAITAOF copies on disk. Neither takes a write back.
func waitAOFLesson() kit.Exercise {
	restartBoth := []kit.Cmd{kit.AtLab("kill " + node1 + " " + node2), program.Server(node1), program.Server(node2)}
	ex := kit.Exercise{
		ID: "versions/waitaof", Chapter: chapterID, Since: version.Redis72,
		After: []string{"single/append-only", "sentinel/wait"},
		Topology: func() lab.Topology {
			return lab.OneToOne().With(lab.Set("save", `""`), lab.Set("appendfsync", "always"))
		},
		Steps: []kit.Step{
			{
				Name:     "in-memory",
				Answer:   answerKeySurvives("order:1"),
				Commands: append([]kit.Cmd{kit.At(node1, "SET order:1 paid"), kit.At(node1, "WAIT 1 1000")}, restartBoth...),
				Checks:   []kit.Check{expect.Restarted(node1), expect.Restarted(node2), expect.Follows(node2, node1), expect.NoKey(node1, "order:1")},
			},
			{
				Name: "switch-on",
				Commands: []kit.Cmd{
					kit.At(node1, "CONFIG SET appendonly yes"), kit.At(node1, "CONFIG REWRITE"),
					kit.At(node2, "CONFIG SET appendonly yes"), kit.At(node2, "CONFIG REWRITE"),
				},
				Look:   []kit.Cmd{kit.At(node1, "WAITAOF 1 1 2000")},
				Checks: []kit.Check{expectAofInConfigFile(node1), expectAofInConfigFile(node2), expectWriteFsynced(1)},
			},
			{
				Name:     "on-disk",
				Answer:   answerKeySurvives("order:2"),
				Commands: append([]kit.Cmd{kit.At(node1, "SET order:2 paid"), kit.At(node1, "WAITAOF 1 1 0")}, restartBoth...),
				Checks: []kit.Check{
					expect.Restarted(node1), expect.Restarted(node2), expect.Follows(node2, node1),
					expect.Get(node1, "order:2", "paid"), expect.Get(node2, "order:2", "paid").In(expect.SyncWithin),
				},
			},
			{
				Name:     "no-undo",
				Answer:   answerKeySurvives("order:3"),
				Commands: []kit.Cmd{kit.AtLab("kill " + node2), kit.At(node1, "SET order:3 paid"), kit.At(node1, "WAITAOF 1 1 2000")},
				Checks: []kit.Check{
					expect.Called(node1, "waitaof", 1),
					expect.Down(node2), expect.Get(node1, "order:3", "paid"), expectWriteFsynced(0),
				},
			},
		},
	}
	expect.MarkTurns(ex.Steps)
	return ex
}

// answerKeySurvives answers whether the master has a key.
func answerKeySurvives(key string) func(context.Context, *kit.Run) (string, error) {
	return expect.Shown(expect.If(expect.Get(node1, key, "paid"), "yes"), expect.If(expect.NoKey(node1, key), "no"))
}

// expectAofInConfigFile expects a node's configuration file to turn the append-only file on, so that the node loads it after a restart.
func expectAofInConfigFile(node string) kit.Check {
	return expect.That("the configuration file of "+node+" has appendonly yes", node+" 的配置文件里有 appendonly yes",
		func(_ context.Context, r *kit.Run) (string, error) {
			n, err := r.Node(node)
			if err != nil {
				return "", err
			}
			text, err := r.ReadFile(n.ConfigFile())
			if err != nil {
				return "", err
			}
			for line := range confline.All(string(text)) {
				if line.HasPrefix("appendonly yes") {
					return r.Say("the file of %s has %q", "%s 的文件里有 %q", node, line.Text), nil
				}
			}
			return "", r.Errorf("the file has no such line", "文件里没有这一行")
		})
}

// expectWriteFsynced makes a write of its own, and expects WAITAOF to find it on the disks of the master and of so many replicas.
func expectWriteFsynced(replicas int) kit.Check {
	want := fmt.Sprint([]int{1, replicas})
	return expect.Is("after a write, WAITAOF returns "+want, "写入之后，WAITAOF 返回 "+want, want,
		func(ctx context.Context, r *kit.Run) (string, error) {
			n, err := r.Node(node1)
			if err != nil {
				return "", err
			}
			both := n.Client().Pipeline() // on one connection
			both.Incr(ctx, "checks")
			counts := both.Do(ctx, "WAITAOF", 1, replicas, 1500)
			_, err = both.Exec(ctx)
			return fmt.Sprint(counts.Val()), err
		}).In(expect.SyncWithin)
}
