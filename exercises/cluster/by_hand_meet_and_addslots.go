package cluster

import (
	"context"
	"fmt"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/node/redis/version"
)

// threeAndPlainNodeTopology returns three nodes in cluster mode that don't know each other, and one node
// without cluster mode.
func threeAndPlainNodeTopology() lab.Topology {
	t := clusterkit.ThreeMasters().Unassembled()
	t.Nodes = append(t.Nodes, backend.NodeSpec{ID: node4})
	return t
}

// manualSetupLesson: nodes that are first alone, then meet, and then get slots.
func manualSetupLesson() kit.Exercise {
	return kit.Exercise{
		ID: "cluster/by-hand", Chapter: chapterID, Items: []int{54, 73, 82, 88, 227, 228, 247},
		Since:    version.Redis70,
		After:    []string{"cluster/redirects"},
		Topology: threeAndPlainNodeTopology, Short: clusterkit.WithGossipTimeout,
		Steps: []kit.Step{
			{
				Name:     "alone",
				Answer:   answerByReply(node1, "SET foo bar", "CLUSTERDOWN", "down", "", "ok"),
				Commands: []kit.Cmd{kit.At(node1, "SET foo bar")},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER INFO"), kit.At(node1, "CLUSTER NODES")},
				Checks: []kit.Check{
					expect.Refused(node1, "CLUSTERDOWN").For(73),
					expect.ClusterInfo(node1, "cluster_known_nodes", "1"),
					expect.ClusterInfo(node1, "cluster_slots_assigned", "0"),
				},
			},
			{
				Name:     "meet",
				Answer:   answerByInfo(node2, "cluster_known_nodes", "3", "all", "", "one"),
				Commands: []kit.Cmd{kit.At(node1, "CLUSTER MEET {host:node-2} {port:node-2}"), kit.At(node1, "CLUSTER MEET {host:node-3} {port:node-3}")},
				Look:     []kit.Cmd{kit.At(node2, "CLUSTER NODES"), kit.At(node1, "CLUSTER INFO")},
				Checks: []kit.Check{
					expect.Knows(node1, node2).For(88), expect.Knows(node1, node3).For(88),
					expect.Knows(node2, node3).For(82, 88, 227, 247), expect.Knows(node3, node2).For(82, 88, 227, 247),
					expectSentMeets(node1, 2).For(88),
				},
			},
			{
				Name:     "some-slots",
				Answer:   answerByReply(node1, "SET hello world", "OK", "stored", "", "refused"),
				Commands: []kit.Cmd{kit.At(node1, "CLUSTER ADDSLOTSRANGE 0 5000")},
				Look:     []kit.Cmd{kit.At(node1, "SET hello world"), kit.At(node2, "CLUSTER INFO")},
				Checks: []kit.Check{
					expect.ClusterInfo(node1, "cluster_slots_assigned", "5001").For(73),
					expect.ClusterInfo(node3, "cluster_slots_assigned", "5001").For(73),
					expect.ClusterInfo(node1, "cluster_state", "fail").For(73, 228),
				},
			},
			{
				Name: "all-slots",
				Commands: []kit.Cmd{
					kit.At(node2, "CLUSTER ADDSLOTSRANGE 5001 10922"), kit.At(node3, "CLUSTER ADDSLOTSRANGE 10923 16383"),
				},
				Look: []kit.Cmd{kit.At(node1, "SET hello world"), kit.At(node1, "CLUSTER SLOTS")},
				Checks: []kit.Check{
					expect.ClusterInfo(node1, "cluster_state", "ok").For(73, 228),
					expect.ClusterInfo(node2, "cluster_state", "ok").For(73),
					expect.ClusterInfo(node3, "cluster_state", "ok").For(73),
					expect.Reply(node1, "OK", "SET", "hello", "world").For(73),
				},
			},
			{
				Name:     "outsider",
				Answer:   answerByInfo(node1, "cluster_known_nodes", "3", "never", "", "joins"),
				Commands: []kit.Cmd{kit.At(node1, "CLUSTER MEET {host:node-4} {port:node-4}"), kit.At(node4, "CLUSTER INFO")},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER NODES"), kit.At(node4, "INFO cluster")},
				Checks: []kit.Check{
					expect.Refused(node4, "ERR").Named(node4+" has refused your CLUSTER command", node4+" 拒绝了你的 CLUSTER 命令").For(54),
					expect.Info(node4, "cluster", "cluster_enabled", "0").For(54),
					expect.Called(node1, "cluster|meet", 1).For(54),
					expect.ClusterInfo(node1, "cluster_known_nodes", "3").For(54),
				},
			},
		},
	}
}

// expectSentMeets expects a node to have sent at least this many MEET messages since its start.
func expectSentMeets(node string, want int64) kit.Check {
	return expect.That(fmt.Sprintf("%s has sent %d MEET messages or more", node, want), fmt.Sprintf("%s 至少发出了 %d 条 MEET 消息", node, want),
		func(ctx context.Context, r *kit.Run) (string, error) {
			sent, err := expect.BusMessages(ctx, r, node, "meet_sent")
			if err == nil && sent < want {
				err = r.Errorf("fewer than %d", "少于 %d 条", want)
			}
			return fmt.Sprint(sent), err
		}).In(expect.GossipWithin)
}
