package operations_test

import (
	"context"
	"slices"
	"testing"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/exercises/operations"
	"redislab/lab/inproc"
)

// What the lessons of this chapter measure, under the names that they keep it by.
const (
	resentBytesVal      kit.Key[int64] = "sent-again"
	bytesAfterResendVal kit.Key[int64] = "after-reconnect"
	starBytesSentVal    kit.Key[int64] = "flat-out"
)

func writeRepliedFirstVal(busy string) kit.Key[bool] { return kit.Key[bool]("overtook:" + busy) }

func freshReadCountVal(way string) kit.Key[int] { return kit.Key[int]("current:" + way) }

const (
	readRounds     = 8       // of each way in operations/stale-reads
	treeWriteBytes = 100_000 // that operations/tree writes for a measurement
)

// A right answer must come from what the lab has shown. So each row makes a lab behave in some way and names the answer that follows. An
// empty answer stands for an error: the lab has shown none of the choices.
func TestOperationsAnswersFollowTheLab(t *testing.T) {
	nothing := func(context.Context, *kit.Run) error { return nil }
	full := func(attempts map[string]bool) expect.Action {
		return func(_ context.Context, r *kit.Run) error {
			for attempt, is := range attempts {
				replkit.WasFullResyncVal(attempt).Set(r, is)
			}
			return nil
		}
	}
	repliedBefore := func(onMaster, onReplica bool) expect.Action {
		return func(_ context.Context, r *kit.Run) error {
			writeRepliedFirstVal(node1).Set(r, onMaster)
			writeRepliedFirstVal(node2).Set(r, onReplica)
			return nil
		}
	}
	fresh := func(reads map[string]int) expect.Action {
		return func(_ context.Context, r *kit.Run) error {
			for way, n := range reads {
				freshReadCountVal(way).Set(r, n)
			}
			return nil
		}
	}
	sent := func(bytes int64) expect.Action {
		return func(_ context.Context, r *kit.Run) error { starBytesSentVal.Set(r, bytes); return nil }
	}
	again := func(bytes int64) expect.Action {
		return func(_ context.Context, r *kit.Run) error {
			resentBytesVal.Set(r, bytes)
			bytesAfterResendVal.Set(r, 40)
			return nil
		}
	}
	alone := func(nodes ...string) expect.Action {
		return func(ctx context.Context, r *kit.Run) error {
			for _, n := range nodes {
				if err := replkit.Detach(n)(ctx, r); err != nil {
					return err
				}
			}
			return nil
		}
	}
	lines := kit.Lines

	rows := []struct {
		lesson, step string
		lab          expect.Action
		want         string
	}{
		{"operations/three-ways", "command", nothing, ""},
		{"operations/three-ways", "command", lines(replkit.ReplicaOf("by-command", node1)), ""},
		{"operations/live-link", "short-count", nothing, ""},
		{"operations/live-link", "short-count", again(40), "resends"},
		{"operations/live-link", "short-count", again(3), ""},
		{"operations/stale-reads", "nagle", nothing, ""},
		{"operations/stale-reads", "nagle", fresh(map[string]int{"tcp-nodelay": 3}), "some"},
		{"operations/stale-reads", "nagle", fresh(map[string]int{"tcp-nodelay": readRounds}), "all"},
		{"operations/stale-reads", "wait", nothing, ""},
		{"operations/stale-reads", "wait", fresh(map[string]int{"master": readRounds, "replica": readRounds, "after-WAIT": readRounds}), "any"},
		{"operations/stale-reads", "wait", fresh(map[string]int{"master": readRounds, "replica": 0, "after-WAIT": 5}), "master"},
		{"operations/stale-reads", "wait", fresh(map[string]int{"master": 5, "replica": 0, "after-WAIT": readRounds}), ""},
		{"operations/manual-failover", "restart", nothing, "old-replica"},
		{"operations/manual-failover", "restart", lines(replkit.ReplicaOf(node2, node3)), "replica"},
		{"operations/manual-failover", "restart", alone(node2), "master"},
		{"operations/switching", "change", nothing, ""},
		{"operations/switching", "change", replkit.FillKeys(node1, "k", 15, "x"), "both"},
		{"operations/switching", "change", replkit.FillKeys(node1, "k", 10, "x"), "old"},
		{"operations/tree", "star", nothing, ""},
		{"operations/tree", "star", sent(treeWriteBytes), "once"},
		{"operations/tree", "star", sent(2 * treeWriteBytes), ""},
		{"operations/slow-commands", "where", nothing, ""},
		{"operations/slow-commands", "where", repliedBefore(true, true), "never"},
		{"operations/slow-commands", "where", repliedBefore(false, false), "replica"},
		{"operations/slow-commands", "where", repliedBefore(true, false), ""},
		{"operations/sync-cost", "full", nothing, ""},
		{"operations/sync-cost", "aof", nothing, ""},
		{"operations/sync-cost", "aof", lines(kit.At(node1, "BGREWRITEAOF")), "master"},
		{"operations/sync-cost", "aof", lines(kit.At(node1, "BGREWRITEAOF"), kit.At(node2, "BGREWRITEAOF")), "both"},
		{"operations/limits", "sizing", nothing, ""},
		{"operations/limits", "sizing", full(map[string]bool{"memory": false}), "partial"},
		{"operations/empty-master", "wipe", replkit.WriteHundredKeys(), "both"},
		{"operations/empty-master", "wipe", expect.Sequence(replkit.WriteHundredKeys(), alone(node3), lines(kit.At(node3, "FLUSHALL"))), "first"},
		{"operations/empty-master", "wipe", replkit.FillKeys(node1, "page", 50, "text"), ""},
	}
	all := operations.Lessons()
	settle := func(ctx context.Context, r *kit.Run) error { return r.Sleep(ctx, expect.SyncWithin) } // simulated time for the replicas
	inproc.Bubble(t, func(t *testing.T) {
		for i, row := range rows {
			ex := all[slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.ID == row.lesson })]
			if got, err := kit.AnswerAfter(t, ex, inproc.Sim(), row.step, expect.Sequence(row.lab, settle)); got != row.want {
				t.Errorf("row %d, %s, %s: answer = %q, want %q (error: %v)", i+1, row.lesson, row.step, got, row.want, err)
			}
		}
	})
}

const node1, node2, node3 = "node-1", "node-2", "node-3"
