package versions

import (
	"context"
	"fmt"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/redis/version"
)

// initialShardIDVal is the ID of the shard of node-1 when the lesson begins.
const initialShardIDVal kit.Key[string] = "first-shard"

// shardIDLesson: a shard keeps its ID through a failover, and a replica takes the ID of the master that it follows.
func shardIDLesson() kit.Exercise {
	return kit.Exercise{
		ID: "versions/shard-id", Chapter: chapterID, Since: version.Redis72,
		After:    []string{"clusterwork/manual-failover"},
		Topology: func() lab.Topology { return lab.Cluster(3, 1, lab.Set("cluster-allow-replica-migration", "no")) },
		Begin: expect.StoreBaseline(initialShardIDVal, func(ctx context.Context, r *kit.Run) (string, error) {
			return shardIDOf(ctx, r, node1)
		}),
		Steps: []kit.Step{
			{
				Name:     "ask",
				Commands: []kit.Cmd{kit.At(node5, "CLUSTER MYSHARDID")},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER MYSHARDID"), kit.At(node2, "CLUSTER MYSHARDID")},
				Checks:   []kit.Check{expect.Called(node5, "cluster|myshardid", 1), expectInFirstShard(node1, true), expectInFirstShard(node2, false)},
			},
			{
				Name:     "failover",
				Answer:   expect.Answer("new", expect.If(expectInFirstShard(node5, true), "same")),
				Commands: []kit.Cmd{kit.At(node5, "CLUSTER FAILOVER")},
				Look:     []kit.Cmd{kit.At(node5, "CLUSTER MYSHARDID")},
				Checks:   []kit.Check{expect.HasSlot(node5, 0).In(expect.GossipWithin), expect.Follows(node1, node5), expectInFirstShard(node5, true)},
			},
			{
				Name:     "move",
				Answer:   expect.Answer("own", expect.If(expectSameShard(node1, node2), "master")),
				Commands: []kit.Cmd{kit.At(node1, "CLUSTER REPLICATE {id:"+node2+"}")},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER MYSHARDID")},
				Checks:   []kit.Check{expect.Follows(node1, node2), expectSameShard(node1, node2), expectInFirstShard(node5, true)},
			},
		},
	}
}

func shardIDOf(ctx context.Context, r *kit.Run, node string) (string, error) {
	return expect.Ask(ctx, r, node, "CLUSTER", "MYSHARDID")
}

// expectInFirstShard expects a node to have the ID that node-1 had at first, or another one.
func expectInFirstShard(node string, want bool) kit.Check {
	en, zh := "%s has the shard ID that node-1 began with", "%s 的分片 ID 就是 node-1 最初的那个"
	if !want {
		en, zh = "%s has another shard ID", "%s 的分片 ID 不同"
	}
	return expect.That(fmt.Sprintf(en, node), fmt.Sprintf(zh, node),
		func(ctx context.Context, r *kit.Run) (string, error) {
			first, err := expect.Baseline(r, initialShardIDVal)
			if err != nil {
				return "", err
			}
			id, err := shardIDOf(ctx, r, node)
			if err != nil {
				return "", err
			}
			return id, expect.ErrorIf(r, (id == first) != want, "node-1 began with %s", "node-1 最初是 %s", first)
		}).In(expect.GossipWithin)
}

func expectSameShard(a, b string) kit.Check {
	return expect.That(a+" has the shard ID of "+b, a+" 的分片 ID 与 "+b+" 相同", func(ctx context.Context, r *kit.Run) (string, error) {
		want, err := shardIDOf(ctx, r, b)
		if err != nil {
			return "", err
		}
		id, err := shardIDOf(ctx, r, a)
		if err != nil {
			return "", err
		}
		return id, expect.ErrorIf(r, id != want, "%s has %s", "%s 是 %s", b, want)
	}).In(expect.GossipWithin)
}
