package operations

import (
	"context"
	"os"
	"slices"
	"strings"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

const (
	byArgument = "by-argument"
	byCommand  = "by-command"
)

// threeWaysLesson: a line in the configuration, an argument or a command makes a replica. Data only flows
// from the master to the replica.
func threeWaysLesson() kit.Exercise {
	return kit.Exercise{
		ID: "operations/three-ways", Chapter: chapter, Items: []int{6, 7, 202, 255, 256, 257, 261},
		After:    []string{"replication/start-all", "replication/read-only"},
		Topology: func() lab.Topology { return replkit.WithMasters(lab.OneToOne(), byArgument, byCommand) },
		Steps: []kit.Step{
			{
				Name:     "file",
				Was:      []kit.FormerStep{{Lesson: "replication/one-line", Step: "difference"}},
				Commands: []kit.Cmd{kit.At(node1, "SET hello redis")},
				Look:     []kit.Cmd{kit.At(node1, "GET hello"), kit.At(node2, "GET hello"), kit.At(byCommand, "GET hello")},
				Checks: []kit.Check{
					expect.Get(node1, "hello", "redis").For(257),
					expect.Get(node2, "hello", "redis").For(257),
					expectDifferByOneLine().For(6),
					expect.Follows(node2, node1).For(6, 202, 256),
					expect.Role(byCommand, "master").For(255),
					expect.NoKey(byCommand, "hello").For(255),
				},
			},
			{
				Name:     "command",
				Was:      []kit.FormerStep{{Lesson: "replication/one-line", Step: "slaveof"}},
				Answer:   expect.Shown(expect.If(expectObeyedSlaveof(), "obeys").And(expect.Follows(byCommand, node1))),
				Commands: []kit.Cmd{kit.At(byCommand, "SLAVEOF {host:node-1} {port:node-1}")},
				Checks: []kit.Check{
					expectObeyedSlaveof().For(7),
					expect.Follows(byCommand, node1).For(7, 256),
					expect.Get(byCommand, "hello", "redis").For(256),
				},
			},
			{
				Name:     "argument",
				Was:      []kit.FormerStep{{Lesson: "replication/one-line", Step: "file"}},
				Do:       editConfig(byArgument, appendArgument),
				Commands: []kit.Cmd{kit.AtLab("restart " + byArgument)},
				Checks: []kit.Check{
					expect.Follows(byArgument, node1).For(7, 256),
					expect.Get(byArgument, "hello", "redis").For(256),
				},
			},
			{
				Name:     "one-way",
				Commands: []kit.Cmd{kit.At(node2, "SET hello back")},
				Checks: []kit.Check{
					expect.Refused(node2, "READONLY").For(255, 261),
					expect.Config(node2, "replica-read-only", "yes").For(261),
					expect.Get(node1, "hello", "redis").For(255),
				},
			},
			{
				Name:     "one-master",
				Was:      []kit.FormerStep{{Lesson: "replication/one-line", Step: "replicaof"}},
				Commands: []kit.Cmd{replkit.ReplicaOf(byCommand, byArgument)},
				Checks: []kit.Check{
					expect.Follows(byCommand, byArgument).For(202, 255),
					expect.Replicas(byArgument, 1).For(255),
					expect.Replicas(node1, 2).For(255),
				},
			},
		},
	}
}

// appendArgument adds a line to a configuration, under its old name. That is what redis-server does with the argument "--slaveof host port".
func appendArgument(r *kit.Run, text string) string {
	return text + r.Expand("\nslaveof {host:node-1} {port:node-1}\n")
}

// expectObeyedSlaveof expects by-command to have executed SLAVEOF in this step, and not only REPLICAOF. Redis doesn't count unknown commands.
func expectObeyedSlaveof() kit.Check { return expect.Called(byCommand, "slaveof", 1) }

// configLines returns the lines of a node's configuration file without those that must differ between nodes.
func configLines(r *kit.Run, node string) (lines []string, err error) {
	n, err := r.Node(node)
	if err != nil {
		return nil, err
	}
	text, err := os.ReadFile(n.ConfigFile())
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSpace(line)
		switch name, _, _ := strings.Cut(line, " "); name {
		case "", "#", "port", "dir", "bind", "bind-source-addr":
		default:
			lines = append(lines, line)
		}
	}
	return lines, err
}

func expectDifferByOneLine() kit.Check {
	return expect.That("beside addresses and directory, one line tells the two files apart", "除地址和目录外，两个配置文件只差一行",
		func(_ context.Context, r *kit.Run) (string, error) {
			a, err := configLines(r, node2)
			if err != nil {
				return "", err
			}
			b, err := configLines(r, byCommand)
			extra := strings.Join(difference(a, b), "; ")
			if err == nil && (len(difference(a, b)) != 1 || len(difference(b, a)) != 0 || !strings.HasPrefix(extra, "replicaof ")) {
				err = r.Errorf("the difference should be one line that begins with replicaof", "应该只差以 replicaof 开头的一行")
			}
			return extra, err
		})
}

// difference returns the lines of a that are not in b.
func difference(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(line string) bool { return slices.Contains(b, line) })
}
