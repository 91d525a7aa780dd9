package operations

import (
	"context"
	"fmt"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/say"
	"redislab/node/redis/version"
)

const (
	memoryBasedBacklogVal  kit.Key[int64] = "ten-percent"
	trafficBytesVal        kit.Key[int64] = "traffic"
	trafficBasedBacklogVal kit.Key[int64] = "right-size"
)

// bufferLimitsLesson: the output buffer for a slow replica, and the size of the backlog.
func bufferLimitsLesson() kit.Exercise {
	return kit.Exercise{
		ID: "operations/limits", Chapter: chapterID, Items: []int{271, 273},
		Since: version.Redis70,
		After: []string{"replication/full-sync", "replication/backlog-size"},
		Topology: func() lab.Topology {
			return replkit.With(standaloneMasters(node1, node2), replkit.NoReplPings()).With(backend.Directive{Name: "repl-backlog-size", Value: "16kb"}).
				WithNode(node1, backend.Directive{Name: "client-output-buffer-limit", Value: "replica 64kb 32kb 60"})
		},
		Steps: []kit.Step{
			{
				Name: "loop",
				Do:   expect.Sequence(expect.StoreSyncs(node1), overrunOutputBuffer, overrunOutputBuffer, overrunOutputBuffer),
				Checks: []kit.Check{
					expect.Logged(node1, "scheduled to be closed ASAP for overcoming of output buffer limits").For(273),
					expect.Resynced(node1, 3, 0).For(273),
					expect.Replicas(node1, 0).For(273),
					expect.Config(node2, "client-output-buffer-limit",
						"normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60").For(273),
				},
			},
			{
				Name: "room",
				Do: expect.Sequence(kit.Lines(kit.At(node1, `CONFIG SET client-output-buffer-limit "replica 256mb 64mb 60"`)),
					replkit.FloodSlowReplica),
				Checks: []kit.Check{replkit.OutputBufferDelivered().For(273)},
			},
			{
				Name:   "sizing",
				Answer: replkit.AnswerByPSyncReply("memory", "full", "partial"),
				Do:     expect.Sequence(expect.StoreSyncs(node1), compareBacklogSizes),
				Checks: []kit.Check{
					replkit.PSyncAnswered("memory", true).For(271).Named(
						"by 10 % of the memory: a full resync", "按内存的 10%：全量复制"),
					replkit.PSyncAnswered("traffic", false).For(271).Named(
						"by write rate × outage, plus half: a partial resync", "按写入速率 × 断线时间再加一半：部分复制"),
					expect.Resynced(node1, 1, 1),
				},
			},
		},
	}
}

// overrunOutputBuffer connects a slow fake replica. The master disconnects it, so it needs a full copy again the next time.
func overrunOutputBuffer(ctx context.Context, r *kit.Run) error {
	c, _, err := replkit.DialAndSync(ctx, r)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	return expect.Sequence(replkit.OverflowBacklog(), expect.Await(expect.Replicas(node1, 0)))(ctx, r)
}

// compareBacklogSizes tries two backlog sizes with the same outage.
func compareBacklogSizes(ctx context.Context, r *kit.Run) error {
	used, err := expect.Number(ctx, r, node1, "memory", "used_memory")
	if err != nil {
		return err
	}
	tenth := max(used/10, replkit.MinBacklogBytes)
	outage := 3 * tenth // bytes written while the replica is away
	for _, try := range []struct {
		method string
		size   int64
	}{{"memory", tenth}, {"traffic", outage * 3 / 2}} {
		if _, err := expect.Ask(ctx, r, node1, "CONFIG", "SET", "repl-backlog-size", fmt.Sprint(try.size)); err != nil {
			return err
		}
		id, end, err := replkit.ReplIDAndOffset(ctx, r, node1)
		if err != nil {
			return err
		}
		if err := replkit.WriteBytes(outage)(ctx, r); err != nil {
			return err
		}
		rep, err := replkit.PSyncWithoutHandshake(ctx, r, node1, id, end+1)
		if err != nil {
			return err
		}
		replkit.WasFullResyncVal(try.method).Set(r, rep.Full)
		replkit.PSyncRequestVal(try.method).Set(r, say.Textf(
			"PSYNC after an outage of %d bytes, with a backlog of %d; used_memory was %d",
			"断线期间写入 %d 字节后的 PSYNC（积压缓冲区 %d 字节，used_memory 为 %d）", outage, try.size, used))
	}
	trafficBasedBacklogVal.Set(r, outage*3/2)
	replkit.StoreAndShow(r, memoryBasedBacklogVal, "10 % of the memory in use", "已用内存的 10%", tenth)
	replkit.StoreAndShow(r, trafficBytesVal, "write rate × outage", "写入速率 × 断线时间", outage)
	return nil
}
