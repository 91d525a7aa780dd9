package operations

import (
	"context"
	"slices"
	"strings"

	"redislab/exercises/internal/program"
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/redis/confline"
)

const (
	replicaByArgument = "by-argument"
	replicaByCommand  = "by-command"
)

// threeWaysToReplicateLesson: a line in the configuration, an argument or a command makes a replica. Data only flows
// from the master to the replica.
func threeWaysToReplicateLesson() kit.Exercise {
	return kit.Exercise{
		ID: "operations/three-ways", Chapter: chapterID, Items: []int{6, 7, 202, 255, 256, 257, 261},
		After:    []string{"replication/start-all", "replication/read-only"},
		Topology: func() lab.Topology { return replkit.WithMasters(lab.OneToOne(), replicaByArgument, replicaByCommand) },
		Steps: []kit.Step{
			{
				Name:     "file",
				Was:      []kit.FormerStep{{Lesson: "replication/one-line", Step: "difference"}},
				Commands: []kit.Cmd{kit.At(node1, "SET hello redis")},
				Look:     []kit.Cmd{kit.At(node1, "GET hello"), kit.At(node2, "GET hello"), kit.At(replicaByCommand, "GET hello")},
				Checks: []kit.Check{
					expect.Get(node1, "hello", "redis").For(257),
					expect.Get(node2, "hello", "redis").For(257),
					expectDifferByOneLine().For(6),
					expect.Follows(node2, node1).For(6, 202, 256),
					expect.Role(replicaByCommand, "master").For(255),
					expect.NoKey(replicaByCommand, "hello").For(255),
				},
			},
			{
				Name:     "command",
				Was:      []kit.FormerStep{{Lesson: "replication/one-line", Step: "slaveof"}},
				Answer:   expect.Shown(expect.If(expectObeyedSlaveof(), "obeys").And(expect.Follows(replicaByCommand, node1))),
				Commands: []kit.Cmd{kit.At(replicaByCommand, "SLAVEOF {host:node-1} {port:node-1}")},
				Checks: []kit.Check{
					expectObeyedSlaveof().For(7),
					expect.Follows(replicaByCommand, node1).For(7, 256),
					expect.Get(replicaByCommand, "hello", "redis").For(256),
				},
			},
			{
				Name:     "argument",
				Was:      []kit.FormerStep{{Lesson: "replication/one-line", Step: "file"}},
				Do:       kit.Lines(kit.AtLab("kill " + replicaByArgument)),
				Commands: []kit.Cmd{kit.AtLab(program.Server(replicaByArgument).Line + " --slaveof {host:node-1} {port:node-1}")},
				Checks: []kit.Check{
					expect.Follows(replicaByArgument, node1).For(7, 256),
					expect.Get(replicaByArgument, "hello", "redis").For(256),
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
				Commands: []kit.Cmd{replkit.ReplicaOf(replicaByCommand, replicaByArgument)},
				Checks: []kit.Check{
					expect.Follows(replicaByCommand, replicaByArgument).For(202, 255),
					expect.Replicas(replicaByArgument, 1).For(255),
					expect.Replicas(node1, 2).For(255),
				},
			},
		},
	}
}

// expectObeyedSlaveof expects by-command to have executed SLAVEOF in this step, and not only REPLICAOF. Redis doesn't count unknown commands.
func expectObeyedSlaveof() kit.Check { return expect.Called(replicaByCommand, "slaveof", 1) }

// configLines returns the lines of a node's configuration file without those that must differ between nodes.
func configLines(r *kit.Run, node string) (lines []string, err error) {
	n, err := r.Node(node)
	if err != nil {
		return nil, err
	}
	text, err := r.ReadFile(n.ConfigFile())
	for line := range confline.All(string(text)) {
		switch line.Name() {
		case "port", "dir", "bind", "bind-source-addr":
		default:
			lines = append(lines, line.String())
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
			b, err := configLines(r, replicaByCommand)
			extra := strings.Join(linesMissingFrom(a, b), "; ")
			if err == nil && (len(linesMissingFrom(a, b)) != 1 || len(linesMissingFrom(b, a)) != 0 || !strings.HasPrefix(extra, "replicaof ")) {
				err = r.Errorf("the difference should be one line that begins with replicaof", "应该只差以 replicaof 开头的一行")
			}
			if err != nil {
				return extra, err
			}
			return r.Say("only the file of %s has %q; the rest is as in that of %s", "只有 %s 的文件里有 %q，其余与 %s 的相同",
				node2, extra, replicaByCommand), nil
		})
}

// linesMissingFrom returns the lines of a that are not in b.
func linesMissingFrom(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(line string) bool { return slices.Contains(b, line) })
}
