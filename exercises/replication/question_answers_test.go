package replication_test

import (
	"context"
	"slices"
	"testing"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/exercises/replication"
	"redislab/lab/inproc"
)

// What the lessons of this chapter measure, under the names that they keep it by.
const (
	backlogWithOneReplicaVal  kit.Key[int64]    = "backlog-one"
	backlogWithTwoReplicasVal kit.Key[int64]    = "backlog-two"
	writeCountsVal            kit.Key[[3]int64] = "writes"
	continueReplyVal          kit.Key[string]   = "continue"
	bareContinueReplyVal      kit.Key[string]   = "continue-bare"
	requestedOffsetVal        kit.Key[int64]    = "asked-offset"
	replicaOffsetVal          kit.Key[int64]    = "had-offset"
)

func readsServedVal(node string) kit.Key[int64] { return kit.Key[int64]("reads:" + node) }

// A right answer must come from what the lab has shown. So each row makes a lab behave in some way and names the answer that follows. An
// empty answer stands for an error: the lab has shown none of the choices.
func TestReplicationAnswersFollowTheLab(t *testing.T) {
	nothing := func(context.Context, *kit.Run) error { return nil }
	wrote := func(m, a, b int64) expect.Action {
		return func(_ context.Context, r *kit.Run) error { writeCountsVal.Set(r, [3]int64{m, a, b}); return nil }
	}
	served := func(m, a, b int64) expect.Action {
		return func(_ context.Context, r *kit.Run) error {
			readsServedVal(node1).Set(r, m)
			readsServedVal(node2).Set(r, a)
			readsServedVal(node3).Set(r, b)
			return nil
		}
	}
	memory := func(one, two int64) expect.Action {
		return func(_ context.Context, r *kit.Run) error {
			backlogWithOneReplicaVal.Set(r, one)
			backlogWithTwoReplicasVal.Set(r, two)
			return nil
		}
	}
	full := func(attempts map[string]bool) expect.Action {
		return func(_ context.Context, r *kit.Run) error {
			for attempt, is := range attempts {
				replkit.WasFullResyncVal(attempt).Set(r, is)
			}
			return nil
		}
	}
	requested := func(offset int64) expect.Action {
		return func(_ context.Context, r *kit.Run) error {
			replicaOffsetVal.Set(r, 70)
			requestedOffsetVal.Set(r, offset)
			return nil
		}
	}
	continued := func(psync2, bare bool) expect.Action {
		return func(ctx context.Context, r *kit.Run) error {
			id, _, err := replkit.ReplIDAndOffset(ctx, r, node1)
			line := map[bool]string{true: "+CONTINUE " + id, false: "+CONTINUE"}
			continueReplyVal.Set(r, line[psync2])
			bareContinueReplyVal.Set(r, line[bare])
			return err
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
	startAll := lessonByID(replication.Lessons(), "replication/start-all")
	started := lines(slices.Concat(startAll.Steps[0].Commands, startAll.Steps[1].Commands)...)

	rows := []struct {
		lesson, step string
		lab          expect.Action
		want         string
	}{
		{"replication/start-all", "three", started, "one"},
		{"replication/start-all", "three", expect.Sequence(started, alone(node2)), ""},
		{"replication/start-all", "three", expect.Sequence(started, alone(node2, node3)), "three"},
		{"replication/first-write", "lag", nothing, ""},
		{"replication/read-only", "refused", nothing, "refuses"},
		{"replication/read-only", "refused", lines(kit.At(node2, "CONFIG SET replica-read-only no")), "stores"},
		{"replication/writable-replica", "open", nothing, "nobody"},
		{"replication/writable-replica", "open", expect.Sequence(lines(kit.At(node1, "SET city Lyon")), expect.CaughtUp(node1, node2, node3)), "master-and-replica"},
		{"replication/writable-replica", "open", expect.Sequence(alone(node3), lines(kit.At(node1, "SET city Lyon"))), "master"},
		{"replication/writable-replica", "open", lines(kit.At(node1, "SET city Rome")), ""},
		{"replication/writable-replica", "overwritten", nothing, ""},
		{"replication/master-dies", "no-writes", nothing, "none"},
		{"replication/master-dies", "no-writes", alone(node2), "first"},
		{"replication/master-dies", "no-writes", alone(node2, node3), "both"},
		{"replication/master-dies", "operator", nothing, ""},
		{"replication/reads", "myth", nothing, ""},
		{"replication/reads", "myth", served(40, 40, 40), "some"},
		{"replication/reads", "myth", served(0, 60, 60), "all"},
		{"replication/reads", "myth", served(120, 120, 0), ""},
		{"replication/passwords", "open-replica", lines(kit.At(node2, "CONFIG SET requirepass x")), "noauth"},
		{"replication/passwords", "open-replica", nothing, ""},
		{"replication/own-user", "everything", nothing, ""},
		{"replication/own-user", "everything", expect.Sequence(alone(node2), lines(kit.At(node1, "SET plan B"))), "nothing"},
		{"replication/own-user", "everything", expect.Sequence(replkit.Kill(node1), expect.Await(expect.LinkDown(node2))), "denied"},
		{"replication/costs", "one-writer", nothing, ""},
		{"replication/costs", "one-writer", wrote(300, 0, 0), "master-only"},
		{"replication/costs", "one-writer", wrote(100, 100, 100), "shared"},
		{"replication/costs", "one-writer", wrote(300, 300, 0), ""},
		{"replication/first-sync", "remembered", nothing, "none"},
		{"replication/psync-replies", "fullresync", nothing, ""},
		{"replication/psync-replies", "continue", nothing, ""},
		{"replication/psync-replies", "continue", continued(true, true), "always"},
		{"replication/psync-replies", "continue", continued(false, false), "never"},
		{"replication/offsets", "bytes", nothing, ""},
		{"replication/offsets", "rewritten", nothing, ""},
		{"replication/resume", "next-byte", nothing, ""},
		{"replication/resume", "next-byte", requested(0), "zero"},
		{"replication/resume", "next-byte", requested(70), "last"},
		{"replication/resume", "next-byte", requested(60), ""},
		{"replication/resume", "only-the-rest", nothing, ""},
		{"replication/backlog", "size", lines(kit.At(node1, "CONFIG SET repl-backlog-size 64kb")), "64k"},
		{"replication/backlog", "size", lines(kit.At(node1, "CONFIG SET repl-backlog-size 512kb")), ""},
		{"replication/backlog", "shared", nothing, ""},
		{"replication/backlog", "shared", memory(100, 200), "each"},
		{"replication/backlog", "shared", memory(100, 150), ""},
		{"replication/full-sync", "stages", nothing, ""},
		{"replication/full-sync", "buffer", nothing, ""},
		{"replication/when-full", "wrong-id", nothing, ""},
		{"replication/when-full", "wrong-id", full(map[string]bool{"stranger": false}), "continue"},
		{"replication/promotion", "leave-and-return", nothing, "blank"},
		{"replication/promotion", "two-ids", nothing, ""},
		{"replication/promotion", "two-ids", full(map[string]bool{"old id, shared byte": false, "old id, later byte": false}), "all"},
		{"replication/promotion", "two-ids", full(map[string]bool{"old id, shared byte": true, "old id, later byte": true}), "none"},
		{"replication/promotion", "two-ids", full(map[string]bool{"old id, shared byte": true, "old id, later byte": false}), ""},
	}
	all := replication.Lessons()
	settle := func(ctx context.Context, r *kit.Run) error { return r.Sleep(ctx, expect.SyncWithin) } // simulated time for the replicas
	inproc.Bubble(t, func(t *testing.T) {
		for i, row := range rows {
			ex := lessonByID(all, row.lesson)
			if got, err := kit.AnswerAfter(t, ex, inproc.Sim(), row.step, expect.Sequence(row.lab, settle)); got != row.want {
				t.Errorf("row %d, %s, %s: answer = %q, want %q (error: %v)", i+1, row.lesson, row.step, got, row.want, err)
			}
		}
	})
}

const node1, node2, node3 = "node-1", "node-2", "node-3"

func lessonByID(all []kit.Exercise, id string) kit.Exercise {
	return all[slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.ID == id })]
}
