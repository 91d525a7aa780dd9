package cluster

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

// busPortLesson: cluster nodes talk to each other on a separate port, which firewall rules may forget.
func busPortLesson() kit.Exercise {
	return kit.Exercise{
		ID: "cluster/bus", Chapter: chapterID, Items: []int{84, 85, 133, 335},
		Since: version.Redis70,
		After: []string{"cluster/by-hand"}, Needs: []backend.Capability{backend.CanFault},
		Topology: func() lab.Topology { return clusterkit.ThreeMasters().Unassembled() }, Short: clusterkit.WithGossipTimeout,
		Steps: []kit.Step{
			{
				Name:     "blocked",
				Answer:   answerByInfo(node1, "cluster_known_nodes", "1", "never", "", "joins"),
				Do:       blockBus,
				Commands: []kit.Cmd{kit.At(node1, "CLUSTER MEET {host:node-2} {port:node-2}")},
				Look:     []kit.Cmd{kit.At(node2, "PING"), kit.At(node1, "CLUSTER NODES")},
				Checks: []kit.Check{
					expect.Called(node1, "cluster|meet", 1).For(84),
					expect.ClusterInfo(node1, "cluster_known_nodes", "1").For(84).
						Named(node1+" has given up: it knows itself only", node1+" 已经放弃：它只认识自己"),
					expect.ClusterInfo(node2, "cluster_stats_messages_received", "0").For(84, 335),
				},
			},
			{
				Name:   "open",
				Answer: answerHowManyLinks,
				Commands: []kit.Cmd{
					kit.AtLab("heal"), kit.At(node1, "CLUSTER MEET {host:node-2} {port:node-2}"),
					kit.At(node1, "CLUSTER MEET {host:node-3} {port:node-3}"),
				},
				Look: []kit.Cmd{kit.At(node1, "CLUSTER NODES"), kit.At(node1, "CLUSTER LINKS"), kit.At(node1, "CONFIG GET cluster-port")},
				Checks: []kit.Check{
					expect.Knows(node1, node2).For(84), expect.Knows(node1, node3), expect.Knows(node2, node3),
					expectBusPortsAtOffset(node1).For(84), expect.Config(node1, "cluster-port", "0").For(84),
					expectHasLinks(node1, 4).For(133), expectHasLinks(node2, 4).For(133),
				},
			},
			{
				Name:     "publish",
				Answer:   answerWhoGetsTheMessage,
				Commands: []kit.Cmd{kit.At(node1, "PUBLISH news hello")},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER INFO"), kit.At(node2, "CLUSTER INFO")},
				Checks: []kit.Check{
					expect.BusMessagesRise(node2, "publish_received"), expect.BusMessagesRise(node3, "publish_received"),
					expect.BusMessagesRise(node1, "ping_sent").For(85), expect.BusMessagesRise(node1, "pong_received").For(85),
					expect.BusMessagesRise(node1, "ping_received").For(85), expect.BusMessagesRise(node1, "pong_sent").For(85),
				},
			},
		},
	}
}

// blockBus acts like a firewall that lets clients through but blocks the bus port.
func blockBus(_ context.Context, r *kit.Run) error { return r.Lab.Cut(node1, node2, view.BusLink) }

// expectBusPortsAtOffset expects CLUSTER NODES to show each node's bus port as its client port plus 10000.
func expectBusPortsAtOffset(node string) kit.Check {
	return expect.That("CLUSTER NODES: each bus port is the node's port + 10000", "CLUSTER NODES：每个节点的总线端口都是自身端口加 10000",
		func(ctx context.Context, r *kit.Run) (string, error) {
			all, err := clusterNodes(ctx, r, node)
			var seen []string
			for _, l := range all {
				addr, _, _ := strings.Cut(l.addr, ",") // a host name may follow
				own, bus, _ := strings.Cut(addr[strings.LastIndex(addr, ":")+1:], "@")
				port, _ := strconv.Atoi(own)
				if want := strconv.Itoa(port + busOffset); bus != want {
					return addr, r.Errorf("the bus port is not %s", "总线端口不是 %s", want)
				}
				seen = append(seen, own+"@"+bus)
			}
			return strings.Join(seen, ", "), err
		})
}

// busLinks lists a node's bus connections to other nodes.
func busLinks(ctx context.Context, r *kit.Run, node string) ([]redis.ClusterLink, error) {
	n, err := r.Node(node)
	if err != nil {
		return nil, err
	}
	return n.Client().ClusterLinks(ctx).Result()
}

func expectHasLinks(node string, want int) kit.Check {
	return expect.That(fmt.Sprintf("CLUSTER LINKS on %s lists %d connections", node, want), fmt.Sprintf("%s 的 CLUSTER LINKS 列出 %d 条连接", node, want),
		func(ctx context.Context, r *kit.Run) (string, error) {
			all, err := busLinks(ctx, r, node)
			if err == nil && len(all) != want {
				err = r.Errorf("not %d", "不是 %d 条", want)
			}
			r.Cite(ctx, fmt.Sprint("len ", len(all)), "")
			return strconv.Itoa(len(all)), err
		}).In(expect.GossipWithin)
}

func answerHowManyLinks(ctx context.Context, r *kit.Run) (string, error) {
	all, err := busLinks(ctx, r, node1)
	return fmt.Sprint("links-", len(all)), err
}

func answerWhoGetsTheMessage(ctx context.Context, r *kit.Run) (string, error) {
	n, err := expect.BusMessages(ctx, r, node2, "publish_received")
	return expect.Either(n > 0, "all", "none"), err
}
