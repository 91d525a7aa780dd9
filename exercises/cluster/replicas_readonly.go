package cluster

import (
	"context"
	"errors"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// replicaReadsLesson: in a cluster, a replica redirects clients to its master unless they ask for reads from replicas.
func replicaReadsLesson() kit.Exercise {
	return kit.Exercise{
		ID: "cluster/replicas", Chapter: chapterID, Items: []int{79, 80, 238},
		After:    []string{"cluster/redirects", "replication/reads"},
		Topology: func() lab.Topology { return lab.Cluster(1, 1) }, Short: clusterkit.WithGossipTimeout,
		Steps: []kit.Step{
			{
				Name:     "sent-away",
				Answer:   answerByReply(node2, "GET foo", "MOVED", "moved", "bar", "value", "", "nil"),
				Commands: []kit.Cmd{kit.At(node1, "SET foo bar"), kit.At(node2, "GET foo")},
				Look:     []kit.Cmd{kit.At(node2, "DBSIZE"), kit.At(node2, "CLUSTER NODES")},
				Checks: []kit.Check{
					expect.Refused(node2, "MOVED").For(79),
					expect.Get(node1, "foo", "bar"),
					expect.Reply(node2, "1", "DBSIZE").In(expect.SyncWithin).For(79),
				},
			},
			{
				Name:     "readonly",
				Answer:   answerWhatAWriteGets,
				Commands: []kit.Cmd{kit.At(node2, "READONLY"), kit.At(node2, "GET foo"), kit.At(node2, "SET foo other")},
				Checks: []kit.Check{
					expect.Called(node2, "get", 1).Named(node2+" has executed your GET", node2+" 执行了你的 GET").For(79, 238),
					expect.Refused(node2, "MOVED").For(79),
					expect.Get(node1, "foo", "bar").For(79),
				},
			},
			{
				Name:   "client",
				Answer: answerWhoServesReads,
				Do:     readWithAndWithoutReplicas,
				Look:   []kit.Cmd{kit.At(node1, "INFO commandstats"), kit.At(node2, "INFO commandstats")},
				Checks: []kit.Check{
					expectReadsServed("master-only", 0, 0, "by default the client reads from the master only", "默认的客户端只从主节点读").For(80),
					expectReadsServed("any-node", 1, readCount, "the client with RouteRandomly reads from both", "设了 RouteRandomly 的客户端两边都读").For(80),
				},
			},
		},
	}
}

func answerWhatAWriteGets(ctx context.Context, r *kit.Run) (string, error) {
	c, err := r.Wire(ctx, node2)
	if err != nil {
		return "", err
	}
	defer func() { _ = c.Close() }()
	if v, err := c.Do("READONLY"); err != nil || v.Err() != nil {
		return "", errors.Join(err, v.Err())
	}
	v, err := c.Do("SET", "foo", "other")
	word, _, _ := strings.Cut(v.Text, " ")
	return strings.ToLower(word), err
}

const readCount = 100

// getCounts is how many GETs of a client each node has executed: first the master's number, then the replica's.
type getCounts [2]int64

// readWithAndWithoutReplicas reads with two cluster clients: one with default settings and one that may use replicas.
func readWithAndWithoutReplicas(ctx context.Context, r *kit.Run) error {
	if err := awaitReplicaListed(ctx, r); err != nil {
		return err
	}
	for _, c := range []struct {
		name string
		any  bool
	}{{"master-only", false}, {"any-node", true}} {
		before, err := countGetCalls(ctx, r)
		if err != nil {
			return err
		}
		client := r.Lab.ClusterClient(func(o *redis.ClusterOptions) { o.RouteRandomly = c.any })
		for range readCount {
			if err := client.Get(ctx, "foo").Err(); err != nil {
				return err
			}
		}
		after, err := countGetCalls(ctx, r)
		if err != nil {
			return err
		}
		kit.Key[getCounts](c.name).Set(r, getCounts{after[0] - before[0], after[1] - before[1]})
	}
	return nil
}

// awaitReplicaListed waits until clients can see the replica. CLUSTER SLOTS leaves it out until one of its pings has said how much data it
// has.
func awaitReplicaListed(ctx context.Context, r *kit.Run) error {
	return r.Until(ctx, expect.GossipWithin, r.Say("waiting until CLUSTER SLOTS lists the replica", "等待 CLUSTER SLOTS 列出从节点"), func(ctx context.Context) error {
		for _, n := range r.Lab.Nodes() {
			//nolint:staticcheck // clients use this command, and the lesson is about it
			slots, err := n.Client().ClusterSlots(ctx).Result()
			if err == nil && (len(slots) != 1 || len(slots[0].Nodes) != 2) {
				err = r.Errorf("%s lists %v", "%s 列出的是 %v", n.ID(), slots)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

func countGetCalls(ctx context.Context, r *kit.Run) (n getCounts, err error) {
	for i, node := range []string{node1, node2} {
		if n[i], err = expect.Calls(ctx, r, node, "get"); err != nil {
			return n, err
		}
	}
	return n, nil
}

// expectReadsServed expects the replica to have served this many of a client's reads.
func expectReadsServed(client string, minimum, maximum int64, en, zh string) kit.Check {
	return expect.Stored(kit.Key[getCounts](client), en, zh, func(r *kit.Run, n getCounts) (string, error) {
		return r.Say("GETs: %s %d, %s %d", "GET：%s %d 次，%s %d 次", node1, n[0], node2, n[1]),
			expect.ErrorIf(r, n[0]+n[1] != readCount || n[1] < minimum || n[1] > maximum, "%s should have %d to %d of %d", "%s 应有 %d 到 %d 次（共 %d 次）", node2, minimum, maximum, readCount)
	})
}

func answerWhoServesReads(_ context.Context, r *kit.Run) (string, error) {
	n, err := kit.Key[getCounts]("master-only").Get(r)
	switch {
	case n[1] == 0:
		return "master", err
	case n[0] == 0:
		return "replica", err
	}
	return "both", err
}
