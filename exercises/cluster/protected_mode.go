package cluster

import (
	"context"
	"fmt"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/exercises/kit/wire"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/backend/netfault"
	"redislab/node/redis/version"
)

const clusterPassword = "secret"

// protectedModeLesson: to a node, the nodes on other machines are strangers, and protected mode refuses strangers.
func protectedModeLesson() kit.Exercise {
	return kit.Exercise{
		ID: "cluster/protected", Chapter: chapterID, Items: []int{56},
		After:    []string{"cluster/by-hand", "cluster/bus"},
		Topology: loopbackAnnouncedTopology, Short: clusterkit.WithGossipTimeout, Needs: []backend.Capability{backend.CanHosts},
		Since: version.Redis70, Before: version.Redis72,
		Because: kit.T("older servers let a bind line end protected mode, and newer ones treat all loopback addresses as local, so the lab can't play another machine",
			"更早的版本设了 bind 就不再保护；更新的版本把所有回环地址都当作本机，实验环境无法模拟另一台机器"),
		Steps: []kit.Step{
			{
				Name:   "stranger",
				Answer: answerWhatRemotePingGets,
				Look:   []kit.Cmd{kit.At(node1, "CONFIG GET bind"), kit.At(node1, "CONFIG GET protected-mode")},
				Checks: []kit.Check{
					expectRepliesRemotely(node1, "DENIED", "PING").For(56),
					expect.Reply(node1, "PONG", "PING").Named("a client on the same machine is served", "同一台机器上的客户端能正常使用").For(56),
				},
			},
			{
				Name:   "meet",
				Answer: answerByCheck(expect.Knows(node1, node2), "meet", "denied"),
				Commands: []kit.Cmd{
					kit.At(node1, "CLUSTER ADDSLOTSRANGE 0 16383"), kit.At(node2, "CONFIG SET bind-source-addr 127.0.0.2"),
					kit.At(node2, "CLUSTER MEET {host:node-1} {port:node-1}"),
				},
				Look: []kit.Cmd{kit.At(node1, "CLUSTER NODES"), kit.At(node2, "CLUSTER INFO")},
				Checks: []kit.Check{
					expect.Config(node2, "bind-source-addr", "127.0.0.2"),
					expect.Knows(node1, node2), expect.Knows(node2, node1),
					expect.ClusterInfo(node2, "cluster_state", "ok"),
				},
			},
			{
				Name:     "follow",
				Answer:   answerIsDataCopied,
				Commands: []kit.Cmd{kit.At(node2, "CLUSTER REPLICATE {id:node-1}")},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER NODES"), kit.At(node2, "CLUSTER INFO"), kit.At(node2, "INFO replication")},
				Checks: []kit.Check{
					expect.Role(node2, "slave"), expect.Logged(node2, "DENIED").For(56), expect.LinkDown(node2).For(56),
					expect.ClusterInfo(node2, "cluster_state", "ok"),
				},
			},
			{
				Name: "password",
				Commands: []kit.Cmd{
					kit.At(node1, "CONFIG SET requirepass "+clusterPassword), kit.At(node2, "CONFIG SET masterauth "+clusterPassword),
				},
				Look: []kit.Cmd{kit.At(node2, "INFO replication")},
				Checks: []kit.Check{
					expect.LinkUp(node2).For(56),
					expectRepliesRemotely(node1, "NOAUTH", "PING").For(56),
					expectRepliesRemotely(node1, "OK", "AUTH", clusterPassword).For(56),
				},
			},
		},
	}
}

// loopbackAnnouncedTopology returns two nodes that announce 127.0.0.1, because their own connections may come from
// another address.
func loopbackAnnouncedTopology() lab.Topology {
	return lab.Cluster(1, 1, lab.Set("cluster-announce-ip", "127.0.0.1")).Unassembled()
}

// sendAsRemoteClient sends a command that seems to come from another machine, and returns the reply.
func sendAsRemoteClient(ctx context.Context, r *kit.Run, node string, args ...string) (string, error) {
	n, err := r.Node(node)
	if err != nil {
		return "", err
	}
	c, err := wire.Dial(ctx, r.Lab.Dialer(netfault.RemoteEnd), n.Addr())
	if err != nil {
		return "", err
	}
	defer func() { _ = c.Close() }()
	v, err := c.Do(args...)
	return v.Text, err
}

// expectRepliesRemotely expects a client on another machine to get a reply with this prefix.
func expectRepliesRemotely(node, prefix string, args ...string) kit.Check {
	line := strings.Join(args, " ")
	return expect.That(fmt.Sprintf("from another machine, %s on %s returns %s", line, node, prefix),
		fmt.Sprintf("从另一台机器在 %s 上执行 %s，得到 %s", node, line, prefix),
		func(ctx context.Context, r *kit.Run) (string, error) {
			reply, err := sendAsRemoteClient(ctx, r, node, args...)
			if err == nil && !strings.HasPrefix(reply, prefix) {
				err = r.Errorf("not %s", "不是 %s", prefix)
			}
			first, _, _ := strings.Cut(reply, " because") // the rest is a page of advice
			return first, err
		})
}

func answerWhatRemotePingGets(ctx context.Context, r *kit.Run) (string, error) {
	reply, err := sendAsRemoteClient(ctx, r, node1, "PING")
	if err != nil {
		return "no-connection", ctx.Err()
	}
	return expect.Either(strings.HasPrefix(reply, "DENIED"), "denied", "served"), nil
}

func answerIsDataCopied(ctx context.Context, r *kit.Run) (string, error) {
	status, err := expect.Field(ctx, r, node2, "replication", "master_link_status")
	return expect.Either(status == "up", "data", "nothing"), err
}
