package trouble

import (
	"context"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
)

// The slot that is half moved, and its keys.
const (
	migratingSlot = "866" // the slot of "hello"
	migratedKey   = "{hello}:1"
	remainingKey  = "{hello}:2"
)

// openSlotChallenge: moving a slot was interrupted halfway.
func openSlotChallenge() kit.Exercise {
	return newChallenge("open-slot", lab.Cluster(3, 0),
		kit.Lines(
			kit.At(node1, "SET "+migratedKey+" a"), kit.At(node1, "SET "+remainingKey+" b"),
			kit.At(node2, "CLUSTER SETSLOT "+migratingSlot+" IMPORTING {id:node-1}"),
			kit.At(node1, "CLUSTER SETSLOT "+migratingSlot+" MIGRATING {id:node-2}"),
			kit.At(node1, "MIGRATE {host:node-2} {port:node-2} "+migratedKey+" 0 5000"),
		),
		kit.Step{
			Look: []kit.Cmd{kit.At(node1, "MGET "+migratedKey+" "+remainingKey), kit.At(node1, "CLUSTER NODES"), kit.At(node2, "CLUSTER NODES")},
			Commands: append([]kit.Cmd{kit.At(node1, "MIGRATE {host:node-2} {port:node-2} "+remainingKey+" 0 5000")},
				commandOnAllNodes("CLUSTER SETSLOT "+migratingSlot+" NODE {id:node-2}", node2, node1)...),
			Checks: []kit.Check{expectBothKeys(), expectNoOpenSlot(node1), expectNoOpenSlot(node2)},
			Pitfalls: []kit.Pitfall{
				{Name: "stable", Commands: commandOnAllNodes("CLUSTER SETSLOT "+migratingSlot+" STABLE", node1, node2)},
				{Name: "owner-only", Commands: append(commandOnAllNodes("CLUSTER SETSLOT "+migratingSlot+" NODE {id:node-2}", node2, node1), kit.AtLab("wait 3s"))},
			},
		})
}

// expectBothKeys expects one node to have both keys of the slot.
func expectBothKeys() kit.Check {
	return expect.That("one command reads both keys", "一条命令能读出两个键", func(ctx context.Context, r *kit.Run) (string, error) {
		var seen []string
		for _, n := range []string{node1, node2} {
			v, err := expect.Send(ctx, r, n, "MGET", migratedKey, remainingKey)
			if err != nil {
				return "", err
			}
			if len(v.Items) == 2 && v.Items[0].Text == "a" && v.Items[1].Text == "b" {
				return n + ": a, b", nil
			}
			seen = append(seen, n+": "+strings.ReplaceAll(v.String(), "\n", " "))
		}
		return strings.Join(seen, "; "), r.Errorf("no node has both keys", "没有节点同时有这两个键")
	}).In(expect.GossipWithin)
}

func expectNoOpenSlot(node string) kit.Check {
	return expect.That(node+" is moving no slot", node+" 没有正在迁移的槽", func(ctx context.Context, r *kit.Run) (string, error) {
		text, err := expect.Ask(ctx, r, node, "CLUSTER", "NODES")
		if _, open, found := strings.Cut(text, "["); found {
			return "[" + strings.TrimSpace(open), r.Errorf("a slot is still moving", "仍有槽在迁移")
		}
		return r.Say("no slot is moving", "没有槽在迁移"), err
	})
}

// noValidityLimitTopology returns a cluster whose replicas can be elected at any time: the learner needs minutes to find the cause, and by default
// a replica's data would be too old after half a minute.
func noValidityLimitTopology(settings ...backend.Directive) lab.Topology {
	return lab.Cluster(3, 1, shortNodeTimeout, lab.Set("cluster-replica-validity-factor", "0")).With(settings...)
}

// shortNodeTimeout makes the nodes of a cluster consider each other down after two seconds.
var shortNodeTimeout = lab.Set("cluster-node-timeout", "2000")

// noElectionChallenge: a replica is configured not to take over.
func noElectionChallenge() kit.Exercise {
	const forbidden = "cluster-replica-no-failover"
	fault := expect.Sequence(
		kit.Lines(kit.At(node5, "CONFIG SET "+forbidden+" yes"), kit.AtLab("kill node-1")),
		awaitChecks(expect.ClusterInfo(node2, "cluster_state", "fail")),
	)
	return newChallenge("no-election", noValidityLimitTopology(), fault, kit.Step{
		Look:     []kit.Cmd{kit.At(node2, "CLUSTER INFO"), kit.At(node2, "CLUSTER NODES"), kit.At(node5, "ROLE")},
		Commands: commandOnAllNodes("CONFIG SET "+forbidden+" no", node5),
		Checks:   []kit.Check{expect.ClusterInfo(node2, "cluster_state", "ok").In(recoveryTimeout), expect.Role(node5, "master").In(recoveryTimeout)},
		Pitfalls: []kit.Pitfall{{Name: "politely", Commands: commandOnAllNodes("CLUSTER FAILOVER", node5)}},
	})
}

// uncoveredSlotsChallenge: a master without a replica is gone for good, and the others refuse to work.
func uncoveredSlotsChallenge() kit.Exercise {
	const coverage = "cluster-require-full-coverage"
	fault := expect.Sequence(
		kit.Lines(kit.At(node1, "SET "+migratedKey+" a"), kit.AtLab("kill node-3")),
		awaitChecks(expect.ClusterInfo(node1, "cluster_state", "fail"), expect.ClusterInfo(node2, "cluster_state", "fail")),
	)
	return newChallenge("one-third", lab.Cluster(3, 0, shortNodeTimeout), fault, kit.Step{
		Look:     []kit.Cmd{kit.At(node1, "GET "+migratedKey), kit.At(node1, "CLUSTER INFO"), kit.At(node1, "CLUSTER SHARDS")},
		Commands: commandOnAllNodes("CONFIG SET "+coverage+" no", node1, node2),
		Checks: []kit.Check{
			expect.Get(node1, migratedKey, "a").In(expect.GossipWithin),
			expect.ClusterInfo(node1, "cluster_state", "ok"), expect.ClusterInfo(node2, "cluster_state", "ok"),
			expect.Down(node3),
		},
		Pitfalls: []kit.Pitfall{{Name: "forget", Commands: commandOnAllNodes("CLUSTER FORGET {id:node-3}", node1, node2)}},
	})
}

// fixedReplicasTopology returns a cluster whose replicas stay with their masters.
func fixedReplicasTopology() lab.Topology {
	return lab.Cluster(3, 1, lab.Set("cluster-allow-replica-migration", "no"))
}

// masterWithoutReplicaChallenge: two replicas follow the same master, and another master has none.
func masterWithoutReplicaChallenge() kit.Exercise {
	fault := expect.Sequence(
		kit.Lines(kit.At(node5, "CLUSTER REPLICATE {id:node-2}")),
		awaitChecks(expect.Replicas(node1, 0), expect.Replicas(node2, 2)),
	)
	return newChallenge("no-spare", fixedReplicasTopology(), fault, kit.Step{
		Look:     []kit.Cmd{kit.At(node1, "CLUSTER NODES"), kit.At(node1, "INFO replication")},
		Commands: commandOnAllNodes("CLUSTER REPLICATE {id:node-1}", node5),
		Checks:   checkOnEachNode(func(node string) kit.Check { return expect.Replicas(node, 1).In(recoveryTimeout) }, node1, node2, node3),
		Pitfalls: []kit.Pitfall{{Name: "the-third", Commands: commandOnAllNodes("CLUSTER REPLICATE {id:node-1}", "node-4")}},
	})
}

// forgottenClusterChallenge: a replica has forgotten the cluster.
func forgottenClusterChallenge() kit.Exercise {
	fault := expect.Sequence(kit.Lines(kit.At(node5, "CLUSTER RESET")), awaitChecks(expect.Replicas(node1, 0)))
	return newChallenge("strayed", fixedReplicasTopology(), fault, kit.Step{
		Look: []kit.Cmd{kit.At(node5, "CLUSTER NODES"), kit.At(node1, "CLUSTER NODES")},
		Commands: []kit.Cmd{
			kit.At(node1, "CLUSTER MEET {host:node-5} {port:node-5}"), kit.AtLab("wait 3s"),
			kit.At(node5, "CLUSTER REPLICATE {id:node-1}"),
		},
		Checks:   []kit.Check{expect.Replicas(node1, 1).In(recoveryTimeout), expect.ClusterInfo(node5, "cluster_known_nodes", "6")},
		Pitfalls: []kit.Pitfall{{Name: "a-stranger", Commands: commandOnAllNodes("CLUSTER REPLICATE {id:node-1}", node5)}},
	})
}

// deadRedirectChallenge: a node redirects clients to an address where no node is.
func deadRedirectChallenge() kit.Exercise {
	const port = "{port:nobody}"
	mistaken := expect.That("node-2 redirects clients to the announced port", "node-2 把客户端重定向到通告的端口", func(ctx context.Context, r *kit.Run) (string, error) {
		v, err := expect.Send(ctx, r, node2, "GET", migratedKey)
		if err == nil && !strings.HasSuffix(v.Text, ":"+r.Expand(port)) {
			err = r.Errorf("it answers %s", "它返回的是 %s", v.Text)
		}
		return v.Text, err
	})
	fault := expect.Sequence(
		kit.Lines(kit.At(node1, "SET "+migratedKey+" a"), kit.At(node1, "CONFIG SET cluster-announce-port "+port)),
		awaitChecks(mistaken),
	)
	ex := newChallenge("moved-nowhere", lab.Cluster(3, 0), fault, kit.Step{
		Look:     []kit.Cmd{kit.At(node2, "GET "+migratedKey), kit.At(node2, "CLUSTER NODES"), kit.At(node1, "CONFIG GET cluster-announce-*")},
		Commands: commandOnAllNodes("CONFIG SET cluster-announce-port 0", node1),
		Checks:   []kit.Check{expect.Moved(node2, node1, "GET", migratedKey).In(recoveryTimeout).For(334), expect.Moved(node3, node1, "GET", migratedKey).In(recoveryTimeout)},
		Pitfalls: []kit.Pitfall{{Name: "meet-again", Commands: commandOnAllNodes("CLUSTER MEET {host:node-1} {port:node-1}", node2, node3)}},
	})
	ex.Items = []int{334}
	return ex
}

// ignoredVoteRequestsChallenge: a master has a bug. It ignores requests for its vote and handles all other messages on the cluster
// bus.
func ignoredVoteRequestsChallenge() kit.Exercise {
	const authRequest = "5" // the type of these packets
	fault := expect.Sequence(
		kit.Lines(kit.At(node2, "DEBUG DROP-CLUSTER-PACKET-FILTER "+authRequest), kit.AtLab("kill node-1")),
		awaitChecks(expectHasVoted(node3)),
	)
	return newChallenge("deaf", noValidityLimitTopology(lab.Set(expect.DebugOn, "yes")), fault, kit.Step{
		Look:     commandOnAllNodes("CLUSTER INFO", node5, node2, node3),
		Commands: []kit.Cmd{kit.AtLab("restart node-2")},
		Checks: []kit.Check{
			expect.Role(node5, "master").In(recoveryTimeout), expect.ClusterInfo(node3, "cluster_state", "ok").In(recoveryTimeout),
			expectHasVoted(node2).In(recoveryTimeout),
		},
		Pitfalls: []kit.Pitfall{
			{Name: "by-force", Commands: commandOnAllNodes("CLUSTER FAILOVER FORCE", node5)},
			{Name: "without-votes", Commands: commandOnAllNodes("CLUSTER FAILOVER TAKEOVER", node5)},
		},
	})
}

func expectHasVoted(node string) kit.Check {
	return expect.That(node+" votes", node+" 会投票", func(ctx context.Context, r *kit.Run) (string, error) {
		count, err := expect.ClusterField(ctx, r, node, "cluster_stats_messages_auth-ack_sent")
		if err != nil { // the field does not exist before the first vote
			return "", r.Errorf("%s has not voted", "%s 没有投过票", node)
		}
		return r.Say("votes: %s", "投票 %s 次", count), nil
	})
}
