package replication

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/redis/confline"
)

// startAllLesson: the learner configures and starts one master and two replicas.
func startAllLesson() kit.Exercise {
	const replicaOf = "replicaof {host:node-1} {port:node-1}"
	return kit.Exercise{
		ID: "replication/start-all", Chapter: chapterID, Items: []int{2, 5, 8, 9},
		After:    []string{"single/first-node"},
		Topology: func() lab.Topology { return lab.OneToMany(2) },
		Begin:    program.Unstarted("replicaof", node1, node2, node3),
		Steps: []kit.Step{
			{
				Name:     "master",
				Commands: []kit.Cmd{program.Server(node1)},
				Look:     []kit.Cmd{kit.AtLab("cat node-1/redis.conf"), kit.AtLab("ls node-1"), kit.AtLab("redis-cli -p {port:node-1} ping")},
				Checks:   []kit.Check{expect.Role(node1, "master").Named("node-1 is running as a master", "node-1 已作为主节点运行")},
			},
			{
				Name: "replicas",
				Commands: []kit.Cmd{
					program.Append("node-2/redis.conf", replicaOf), program.Server(node2),
					program.Append("node-3/redis.conf", replicaOf), program.Server(node3),
				},
				Checks: []kit.Check{expect.Follows(node2, node1), expect.Follows(node3, node1), expectReplicaOfInFiles(node2, node3)},
			},
			{
				Name:   "three",
				Answer: answerHowManyMasters,
				Look:   []kit.Cmd{kit.At(node1, "ROLE"), kit.At(node2, "ROLE"), kit.At(node3, "ROLE")},
				Checks: []kit.Check{
					expectListeningNodeCount(3).For(2, 9),
					expectSeparateDirectories().For(2),
					expectInBackground().For(5),
					expect.Role(node1, "master"), expect.Follows(node2, node1), expect.Follows(node3, node1),
				},
			},
			{
				Name:     "missing",
				Commands: []kit.Cmd{kit.AtLab("kill " + node3)},
				Checks:   []kit.Check{expectListeningNodeCount(2).For(9), expectNotReady().For(8)},
			},
			{
				Name:     "again",
				Commands: []kit.Cmd{program.Server(node3)},
				Checks: []kit.Check{
					expectListeningNodeCount(3).For(9),
					expectAllAnswer().For(8),
					expect.Replicas(node1, 2),
				},
			},
		},
	}
}

func answerHowManyMasters(ctx context.Context, r *kit.Run) (string, error) {
	n := 0
	for _, id := range []string{node1, node2, node3} {
		role, err := expect.Field(ctx, r, id, "replication", "role")
		if err != nil {
			return "", err
		}
		if role == "master" {
			n++
		}
	}
	if key := map[int]string{0: "none", 1: "one", 3: "three"}[n]; key != "" {
		return key, nil
	}
	return "", r.Errorf("%d nodes call themselves master", "%d 个节点自称主节点", n)
}

func isReplicaOf(line confline.Line) bool {
	return line.Name() == "replicaof" || line.Name() == "slaveof"
}

// expectReplicaOfInFiles expects that nodes will be replicas after a restart too, which the command REPLICAOF doesn't achieve.
func expectReplicaOfInFiles(ids ...string) kit.Check {
	return expect.That("both files have a replicaof line", "两个配置文件里都有 replicaof 行", func(_ context.Context, r *kit.Run) (string, error) {
		r.CiteSource(kit.FromFiles)
		var lines []string
		for _, id := range ids {
			file := slices.Collect(confline.All(r.Lab.MustNode(id).Part().SavedConfig()))
			i := slices.IndexFunc(file, isReplicaOf)
			if i < 0 {
				return "", r.Errorf("%s/redis.conf has none, so a restart would make it a master", "%s/redis.conf 里没有，节点重启后会变成主节点", id)
			}
			lines = append(lines, id+": "+file[i].Name())
		}
		return strings.Join(lines, "; "), nil
	})
}

// expectListeningNodeCount counts the nodes that accept connections, and shows their addresses and process IDs.
func expectListeningNodeCount(want int) kit.Check {
	return expect.That(fmt.Sprintf("%d nodes are listening", want), fmt.Sprintf("有 %d 个节点在监听", want),
		func(ctx context.Context, r *kit.Run) (string, error) {
			addrs := map[string]bool{}
			var rows []string
			for _, n := range r.Lab.Nodes() {
				if _, err := expect.Send(ctx, r, n.ID(), "PING"); err != nil {
					continue
				}
				role, err := n.Role(ctx)
				if err != nil {
					return "", err
				}
				addrs[n.Addr()] = true
				rows = append(rows, fmt.Sprint(n.Addr(), " ", role))
			}
			return strings.Join(rows, ", "),
				expect.ErrorIf(r, len(addrs) != want, "%s listening, not %d", "有 %s 个节点在监听，应为 %d 个",
					kit.Count(len(addrs), "node is", "nodes are"), want)
		})
}

// expectSeparateDirectories expects every node to have a directory of its own.
func expectSeparateDirectories() kit.Check {
	return expect.That("each node has its own directory", "每个节点都有自己的目录",
		func(ctx context.Context, r *kit.Run) (string, error) {
			owner := map[string]string{}
			for _, n := range r.Lab.Nodes() {
				dir, err := expect.ConfigValue(ctx, r, n.ID(), "dir")
				if err != nil {
					return "", err
				}
				if o := owner[dir]; o != "" {
					return dir, r.Errorf("%s and %s share this directory", "%s 和 %s 共用这个目录", o, n.ID())
				}
				owner[dir] = n.ID()
			}
			return r.Say("%d directories", "%d 个目录", len(owner)), nil
		})
}

// expectInBackground expects the nodes to serve after the start command has returned. The command has returned, because otherwise this
// check would not run.
func expectInBackground() kit.Check {
	return expect.That("the start has returned and every node still serves", "启动命令已经返回，节点仍在服务",
		func(ctx context.Context, r *kit.Run) (string, error) {
			var up []string
			for _, n := range r.Lab.Nodes() {
				s, err := expect.Field(ctx, r, n.ID(), "server", "uptime_in_seconds")
				if err != nil {
					return "", err
				}
				up = append(up, r.Say("%s up %s s", "%s 已运行 %s 秒", n.ID(), s))
			}
			return strings.Join(up, ", "), nil
		})
}

// expectNotReady expects the lab's readiness conditions to name what is missing.
func expectNotReady() kit.Check {
	return expect.That("the lab says that it is not ready, and why", "实验环境报告尚未就绪，并说明原因",
		func(_ context.Context, r *kit.Run) (string, error) {
			for _, p := range r.Lab.Parts().Launch.Conditions() {
				if !p.OK {
					name, detail := p.In(r.Lang)
					return name + ": " + detail, nil
				}
			}
			return "", r.Errorf("the lab is ready", "实验环境已就绪")
		})
}

func expectAllAnswer() kit.Check {
	return expect.That("every node answers PONG and the lab is ready", "所有节点都返回 PONG，实验环境就绪",
		func(ctx context.Context, r *kit.Run) (string, error) {
			for _, n := range r.Lab.Nodes() {
				if v, err := expect.Ask(ctx, r, n.ID(), "PING"); err != nil || v != "PONG" {
					return v, cmp.Or(err, r.Errorf("%s does not answer PONG", "%s 没有返回 PONG", n.ID()))
				}
			}
			var names []string
			for _, p := range r.Lab.Parts().Launch.Conditions() {
				name, detail := p.In(r.Lang)
				if !p.OK {
					return name, errors.New(detail)
				}
				names = append(names, name)
			}
			return strings.Join(names, ", "), nil
		}).In(expect.SyncWithin)
}
