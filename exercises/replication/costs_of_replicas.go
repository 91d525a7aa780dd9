package replication

import (
	"context"
	"fmt"
	"strings"
	"time"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/node/redis/version"
)

const (
	idleLatencyVal       kit.Key[time.Duration] = "set-idle"
	latencyDuringSyncVal kit.Key[time.Duration] = "set-sync"
	syncBytesVal         kit.Key[int64]         = "sync-bytes"
	writeCountsVal       kit.Key[[3]int64]      = "writes" // executed by each node
	loadShareVal         kit.Key[string]        = "write-load"

	countedWriteCount = 300
)

// replicaCostsLesson: what a master with replicas costs, in three measurements.
func replicaCostsLesson() kit.Exercise {
	return kit.Exercise{
		ID: "replication/costs", Chapter: chapterID, Items: []int{173},
		Since:    version.Redis70,
		After:    []string{"replication/master-dies", "replication/reads"},
		Topology: func() lab.Topology { return lab.OneToMany(2) },
		Steps: []kit.Step{
			{
				Name: "one-writer",
				Answer: expect.Shown(
					expect.If(expectWritesExecuted(countedWriteCount, countedWriteCount, countedWriteCount), "every-node"),
					expect.If(expectWritesExecuted(countedWriteCount, 0, 0), "master-only"),
					expect.If(expectWritesExecuted(countedWriteCount/3, countedWriteCount/3, countedWriteCount/3), "shared")),
				Do: countWrites,
				Checks: []kit.Check{
					expectWritesExecuted(countedWriteCount, countedWriteCount, countedWriteCount).For(173).Named(
						"each of the three nodes executed all 300 writes", "三个节点各自执行了全部 300 次写入"),
					expect.Reply(node3, fmt.Sprint(countedWriteCount), "DBSIZE"),
				},
			},
			{
				Name: "sync",
				Do: expect.Sequence(replkit.FillKeys(node1, "big", 20_000, strings.Repeat("d", 100)),
					expect.CaughtUp(node1, node2, node3), addEmptyNode, expect.StoreSyncs(node1)),
				Commands: []kit.Cmd{replkit.ReplicaOf(node4, node1)},
				Checks: []kit.Check{
					expect.Follows(node4, node1).For(173),
					expect.Reply(node4, "1", "EXISTS", "big:19999").In(expect.SyncWithin).For(173),
					expect.ReplicaResynced(node4, node1, expect.FullResync).For(173),
				},
			},
			{
				Name:   "stall",
				Do:     measureLatencyDuringSync,
				Checks: []kit.Check{expectStallMeasured().For(173)},
			},
			{
				Name:     "outage",
				Do:       replkit.Kill(node1),
				Commands: []kit.Cmd{kit.At(node2, "REPLICAOF NO ONE")},
				Checks:   []kit.Check{expect.Down(node1), replkit.AcceptsWrites(node2).For(173)},
			},
		},
	}
}

// countWrites writes to the master and stores how many writes each node has executed.
func countWrites(ctx context.Context, r *kit.Run) error {
	n, err := callsDuring(ctx, r, "set",
		expect.Sequence(replkit.FillKeys(node1, "w", countedWriteCount, "v"), expect.CaughtUp(node1, node2, node3)))
	if err != nil {
		return err
	}
	writeCountsVal.Set(r, n)
	replkit.StoreAndShow(r, loadShareVal, "writes executed", "执行的写命令数", fmt.Sprintf("node-1 %d, node-2 %d, node-3 %d", n[0], n[1], n[2]))
	return nil
}

// expectWritesExecuted expects the master and its two replicas to have executed these numbers of writes.
func expectWritesExecuted(m, a, b int64) kit.Check {
	return expect.That(fmt.Sprintf("of 300 writes the master executed %d, node-2 %d, node-3 %d", m, a, b),
		fmt.Sprintf("300 次写入中，主节点执行 %d 次，node-2 %d 次，node-3 %d 次", m, a, b),
		func(_ context.Context, r *kit.Run) (string, error) {
			n, err := writeCountsVal.Get(r)
			if err == nil && n != [3]int64{m, a, b} {
				err = r.Errorf("expected %d, %d, %d", "应为 %d, %d, %d", m, a, b)
			}
			return loadShareVal.Or(r, ""), err
		})
}

// addEmptyNode starts a node that will get a copy.
func addEmptyNode(ctx context.Context, r *kit.Run) error {
	_, err := r.Lab.AddNode(ctx, backend.NodeSpec{ID: node4})
	return err
}

// measureMaxLatency sends many SETs and returns the longest response time.
func measureMaxLatency(ctx context.Context, r *kit.Run) (worst time.Duration, err error) {
	for i := range 300 {
		from := r.Lab.Clock().Now()
		if _, err := expect.Ask(ctx, r, node1, "SET", "probe", fmt.Sprint(i)); err != nil {
			return 0, err
		}
		worst = max(worst, r.Lab.Clock().Now().Sub(from))
	}
	return worst, nil
}

// measureLatencyDuringSync compares how long a writing client waits with and without a full resynchronisation in progress.
func measureLatencyDuringSync(ctx context.Context, r *kit.Run) error {
	idle, err := measureMaxLatency(ctx, r)
	if err != nil {
		return err
	}
	var busy time.Duration
	sent, err := replkit.BytesSentDuring(ctx, r, expect.StoreSyncs(node1), replkit.Detach(node4), expect.TypeLines(replkit.ReplicaOf(node4, node1)),
		func(ctx context.Context, r *kit.Run) (err error) {
			busy, err = measureMaxLatency(ctx, r)
			return err
		},
		expect.CaughtUp(node1, node4))
	if err != nil {
		return err
	}
	replkit.StoreAndShow(r, idleLatencyVal, "slowest SET normally", "平时最慢的 SET", idle)
	replkit.StoreAndShow(r, latencyDuringSyncVal, "slowest SET during a full resync", "全量复制期间最慢的 SET", busy)
	replkit.StoreAndShow(r, syncBytesVal, "bytes sent to replicas meanwhile", "期间发给从节点的字节数", sent)
	return nil
}

func expectStallMeasured() kit.Check {
	return expect.That("a full copy went out while the client kept writing", "客户端持续写入的同时，主节点发送了一份完整数据",
		func(ctx context.Context, r *kit.Run) (string, error) {
			s, err := expect.SyncsSince(ctx, r, node1)
			if err != nil {
				return "", err
			}
			last, err := expect.Ask(ctx, r, node4, "GET", "probe")
			sent := syncBytesVal.Or(r, 0)
			if err == nil && (s.Full < 1 || last != "299" || sent < 300_000) {
				err = r.Errorf("%s, and node-4 has write %s of 299; the whole data set should have arrived",
					"全量复制 %s 次，node-4 收到第 %s 次写入，共 299 次；完整数据应该已经到达",
					kit.Count(s.Full, "full copy", "full copies"), last)
			}
			return r.Say("slowest SET %v normally, %v during the copy of %d bytes", "最慢的 SET：平时 %v，复制 %[3]d 字节期间 %[2]v",
				idleLatencyVal.Or(r, 0), latencyDuringSyncVal.Or(r, 0), sent), err
		}).In(expect.SyncWithin)
}
