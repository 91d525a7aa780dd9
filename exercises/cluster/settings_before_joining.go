package cluster

import (
	"context"
	"net"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/redis/version"
)

// busOffset is the distance from a node's client port to its bus port.
const busOffset = 10_000

// nodeSettingsLesson: what belongs to each node before it meets another.
func nodeSettingsLesson() kit.Exercise {
	return kit.Exercise{
		ID: "cluster/settings", Chapter: chapterID, Items: []int{57, 118, 128, 129, 130},
		Since:    version.Redis70,
		After:    []string{"cluster/redirects"},
		Topology: func() lab.Topology { return lab.Cluster(6, 0).Unassembled().WithPorts(clusterkit.FirstPort) },
		Begin:    program.Unstarted("cluster-enabled", sixNodeIDs()...),
		Steps: []kit.Step{
			{
				Name: "start",
				Commands: []kit.Cmd{
					program.Each(6, program.Append("node-$i/redis.conf", "cluster-enabled yes")), program.Each(6, program.Server("node-$i")),
				},
				Look:   []kit.Cmd{kit.AtLab("cat node-1/redis.conf"), kit.AtLab("ls node-1")},
				Checks: []kit.Check{expectInClusterMode()},
			},
			{
				Name:   "ports",
				Answer: answerByCheck(expectListensOnBothPorts(node1), "two", "one"),
				Look:   []kit.Cmd{kit.At(node1, "CLUSTER NODES"), kit.At(node1, "CONFIG GET dir"), kit.At(node2, "CONFIG GET dir")},
				Checks: []kit.Check{expect.EachNode(expectListensOnBothPorts).For(129), expectSeparateFiles().For(126)},
			},
			{
				Name:   "fresh",
				Answer: answerWhetherItHasAnID,
				Look:   []kit.Cmd{kit.AtLab("cat node-1/nodes.conf"), kit.At(node1, "CLUSTER MYID"), kit.At(node1, "CLUSTER NODES")},
				Checks: []kit.Check{expectFreshNodesConf(node1).For(130), expectFreshNodesConf(node2).For(130)},
			},
			{
				Name:   "change",
				Answer: answerWhatCanBeChanged,
				Commands: []kit.Cmd{
					kit.At(node1, "CONFIG SET cluster-enabled no"), kit.At(node1, "CONFIG SET cluster-node-timeout 5000"),
				},
				Look: []kit.Cmd{kit.At(node1, "CONFIG GET cluster-node-timeout"), kit.At(node2, "CONFIG GET cluster-node-timeout"), kit.At(node2, "CONFIG GET tcp-backlog")},
				Checks: []kit.Check{
					expect.Refused(node1, "ERR").For(118),
					expect.Info(node1, "cluster", "cluster_enabled", "1").For(118),
					expect.Config(node1, "cluster-node-timeout", "5000").For(128),
					expect.Config(node2, "cluster-node-timeout", "15000").For(128),
					expect.Config(node2, "tcp-backlog", "511").For(57), expect.Config(node2, "lua-time-limit", "5000").For(57),
				},
			},
		},
	}
}

// busAddr returns the address at which other nodes reach a node.
func busAddr(n *lab.Node) string { return net.JoinHostPort(n.Host(), strconv.Itoa(n.Port()+busOffset)) }

// expectListensOnBothPorts expects a node to accept connections on both of its ports.
func expectListensOnBothPorts(node string) kit.Check {
	return expect.That(node+" listens on two ports", node+" 在两个端口上监听",
		func(ctx context.Context, r *kit.Run) (string, error) {
			n, err := r.Node(node)
			if err != nil {
				return "", err
			}
			for _, addr := range []string{n.Addr(), busAddr(n)} {
				c, err := r.WireAddr(ctx, addr)
				if err != nil {
					return "", err
				}
				_ = c.Close() // all that matters is that the node accepted it
			}
			return r.Say("%s and %s", "%s 和 %s", n.Addr(), busAddr(n)), nil
		})
}

// expectSeparateFiles expects that no two nodes write to the same file.
func expectSeparateFiles() kit.Check {
	return expect.That("no two nodes share a log, a snapshot, an append-only file or a nodes file", "没有两个节点共用日志、快照、AOF 或节点文件",
		func(ctx context.Context, r *kit.Run) (string, error) {
			user := map[string]string{}
			for _, n := range r.Lab.Nodes() {
				config, err := n.Client().ConfigGet(ctx, "*").Result()
				if err != nil {
					return "", err
				}
				for _, name := range []string{"logfile", "dbfilename", "appenddirname", "cluster-config-file"} {
					file := config[name]
					if !filepath.IsAbs(file) {
						file = filepath.Join(config["dir"], file)
					}
					if user[file] != "" {
						return file, r.Errorf("%s and %s share this file", "%s 与 %s 共用这个文件", user[file], n.ID())
					}
					user[file] = n.ID()
				}
			}
			return r.Say("%d files, each of one node", "%d 个文件，各属一个节点", len(user)), nil
		})
}

// A nodes.conf from a node's first start: it has an ID, but no address, master, epoch or slots yet.
var freshNodesConfPattern = regexp.MustCompile(`^[0-9a-f]{40} \S+ myself,master - 0 0 0 connected\nvars currentEpoch 0 lastVoteEpoch 0\n$`)

func expectFreshNodesConf(node string) kit.Check {
	return expect.That("nodes.conf of "+node+" lists one node: itself, a master without slots, in epoch 0", node+" 的 nodes.conf 只列出它自己：没有槽的主节点，纪元为 0",
		func(_ context.Context, r *kit.Run) (string, error) {
			text, err := readNodesConf(r, node)
			if err == nil && !freshNodesConfPattern.MatchString(text) {
				err = r.Errorf("it says something else", "内容与此不同")
			}
			return strings.TrimSpace(text), err
		})
}

func answerWhetherItHasAnID(ctx context.Context, r *kit.Run) (string, error) {
	id, err := expect.Ask(ctx, r, node1, "CLUSTER", "MYID")
	return expect.Either(len(id) == 40, "own", "none"), err
}

func answerWhatCanBeChanged(ctx context.Context, r *kit.Run) (string, error) {
	enabled, err := expect.Field(ctx, r, node1, "cluster", "cluster_enabled")
	if err != nil {
		return "", err
	}
	timeout, err := expect.ConfigValue(ctx, r, node1, "cluster-node-timeout")
	switch {
	case enabled == "0":
		return "both", err
	case timeout == "5000":
		return "timeout", err
	}
	return "none", err
}
