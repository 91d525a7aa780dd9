package documents

import (
	"context"
	"fmt"
	"slices"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

// A rehearsal is the lab's own attempt at something that a step teaches, and that the learner's commands don't try. It
// leaves the data and the settings as they were. A check only reads its result, so a step still passes by itself.

// rehearsal is an attempt with a name under which the run stores its result.
type rehearsal struct {
	name string
	try  expect.Action
}

// rehearsalResult is how a rehearsal has ended.
type rehearsalResult struct {
	IsPending  bool
	IsRetrying bool
	Failure    kit.Text // empty if it went as taught
}

func (h rehearsal) result() kit.Key[rehearsalResult] {
	return kit.Key[rehearsalResult]("rehearsal:" + h.name)
}

// run reports whether the attempt went as taught.
func (h rehearsal) run(ctx context.Context, r *kit.Run) bool {
	var result rehearsalResult
	err := h.try(ctx, r)
	if err != nil {
		result.Failure = kit.FailureText(err)
	}
	h.result().Set(r, result)
	return err == nil
}

// runNow tries again after a failure, since a node on a busy machine may have answered too late.
func (h rehearsal) runNow(ctx context.Context, r *kit.Run) error {
	const tries = 3
	for try := 1; !h.run(ctx, r) && try < tries; try++ {
		if err := r.Sleep(ctx, time.Second); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// judge returns the failure of the latest attempt. A lab that was kept before the rehearsal existed has none.
func (h rehearsal) judge(_ context.Context, r *kit.Run) error {
	result := h.result().Or(r, rehearsalResult{})
	if result.IsPending {
		return r.Errorf("the lab is still trying that", "实验环境还在验证")
	}
	return expect.ErrorIf(r, result.Failure.En != "", "when the lab tried: %s", "实验环境尝试时：%s", result.Failure)
}

// beforeTurn returns a condition that rehearses before the learner's turn. After a failure it tries again
// whenever its check holds, since the cause may be a setting that the learner has repaired.
func (h rehearsal) beforeTurn() kit.Check {
	c := expect.Condition(func(ctx context.Context, r *kit.Run) error {
		err, result := h.judge(ctx, r), h.result().Or(r, rehearsalResult{})
		if err != nil && !result.IsRetrying {
			result.IsRetrying = true
			h.result().Set(r, result)
			r.Background(func(ctx context.Context) {
				if r.Sleep(ctx, time.Second) == nil {
					h.run(ctx, r)
				}
			})
		}
		return err
	})
	c.Begin = h.runNow
	return c
}

// once returns a condition that rehearses as soon as the learner has made a situation. If its check
// holds without that situation, the learner has taken another route, and there is nothing to try.
func (h rehearsal) once(situation kit.Check) kit.Check {
	c := expect.Condition(func(ctx context.Context, r *kit.Run) error {
		if h.judge(ctx, r) != nil && !expect.Holds(ctx, r, situation) && ctx.Err() == nil {
			h.result().Set(r, rehearsalResult{})
		}
		return h.judge(ctx, r)
	})
	c.Begin = func(_ context.Context, r *kit.Run) error {
		h.result().Set(r, rehearsalResult{IsPending: true})
		pollUntil(r, func(ctx context.Context, r *kit.Run) bool {
			return h.judge(ctx, r) == nil || expect.Holds(ctx, r, situation) && h.run(ctx, r)
		})
		return nil
	}
	return c.In(expect.SyncWithin)
}

// afterEndOf returns a situation that asks no node while a master still runs.
func afterEndOf(master string, checks ...kit.Check) kit.Check {
	hasEnded := expect.Condition(func(_ context.Context, r *kit.Run) error {
		return expect.ErrorIf(r, isRunning(r, master), "%s still runs", "%s 仍在运行", master)
	})
	return allOf(append([]kit.Check{hasEnded}, checks...)...)
}

// rehearsalKey is the only key that a rehearsal writes.
const rehearsalKey = "lab:rehearsal"

// emptyWrite returns a command that nodes accept or refuse as a write, and that changes nothing.
func emptyWrite() []string { return []string{"SET", rehearsalKey, "1", "XX"} }

func sendsTo(node string, args ...string) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		_, err := expect.Ask(ctx, r, node, args...)
		return err
	}
}

// holdsNow returns an action that looks at a check once.
func holdsNow(c kit.Check) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		seen, err := c.Probe(ctx, r)
		if err != nil {
			return r.Errorf("awaited %s, saw %s: %w", "期望 %s，看到 %s：%w", c.Name, seen, err)
		}
		return nil
	}
}

// withUndo returns an action that runs undo after do, even if do fails or the learner leaves.
func withUndo(do, undo expect.Action) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		err := do(ctx, r)
		if late := undo(context.WithoutCancel(ctx), r); err == nil {
			return late
		}
		return err
	}
}

// withSettings returns an action that changes a node's settings while do runs. settings alternates names and values.
func withSettings(node string, settings []string, do expect.Action) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		old := slices.Clone(settings)
		for i := 0; i < len(old); i += 2 {
			value, err := expect.ConfigValue(ctx, r, node, old[i])
			if err != nil {
				return err
			}
			old[i+1] = value
		}
		set := func(pairs []string) expect.Action {
			return sendsTo(node, append([]string{"CONFIG", "SET"}, pairs...)...)
		}
		return withUndo(expect.Sequence(set(settings), do), set(old))(ctx, r)
	}
}

func storeAndReadBack(node string) rehearsal {
	const value = "a value"
	try := expect.Sequence(sendsTo(node, "SET", rehearsalKey, value), holdsNow(expect.Get(node, rehearsalKey, value)))
	return rehearsal{"read-back", withUndo(try, sendsTo(node, "DEL", rehearsalKey))}
}

// writeOnReplica writes on node-2, with and without replica-read-only. No other node may get that write.
func writeOnReplica() rehearsal {
	const forwardingTime = 100 * time.Millisecond
	write := []string{"SET", rehearsalKey, "local"}
	staysLocal := func(ctx context.Context, r *kit.Run) error {
		if err := r.Sleep(ctx, forwardingTime); err != nil {
			return err
		}
		return expect.Sequence(
			holdsNow(expect.NoKey(node1, rehearsalKey)), holdsNow(expect.NoKey(node3, rehearsalKey)))(ctx, r)
	}
	whileWritable := expect.Sequence(
		sendsTo(node2, write...), holdsNow(expect.Get(node2, rehearsalKey, "local")), staysLocal,
		sendsTo(node1, "SET", rehearsalKey, "master's"), expect.Await(expect.Get(node2, rehearsalKey, "master's")),
		expect.Await(expect.InSync(node2, node1)),
	)
	try := expect.Sequence(
		holdsNow(expect.Fails(node2, "READONLY", write...)), holdsNow(expect.NoKey(node2, rehearsalKey)), staysLocal,
		withSettings(node2, []string{"replica-read-only", "no"}, whileWritable),
	)
	// A master passes on DEL only if it has the key.
	remove := expect.Sequence(sendsTo(node1, "SET", rehearsalKey, ""), sendsTo(node1, "DEL", rehearsalKey),
		expect.Await(expect.InSync(node2, node1)), expect.Await(expect.InSync(node3, node1)))
	return rehearsal{"write-on-replica", withUndo(try, remove)}
}

// refusalBy writes on replicas, except on one that the learner has made writable.
func refusalBy(replicas ...string) rehearsal {
	return rehearsal{"refusal", func(ctx context.Context, r *kit.Run) error {
		for _, id := range replicas {
			if expect.Holds(ctx, r, expect.Config(id, "replica-read-only", "no")) {
				continue
			}
			if err := holdsNow(expect.Fails(id, "READONLY", emptyWrite()...))(ctx, r); err != nil {
				return err
			}
		}
		return nil
	}}
}

// unsavedSetting changes a setting that is a number of seconds. The node's file must stay as it is.
func unsavedSetting(node, name string) rehearsal {
	const seconds = "4321"
	isUnsaved := func(_ context.Context, r *kit.Run) error {
		saved, err := savedValue(r, node, name, "")
		if err != nil {
			return err
		}
		return expect.ErrorIf(r, saved == seconds,
			"CONFIG SET alone has changed the file of %s", "仅凭 CONFIG SET 就改动了 %s 的配置文件", node)
	}
	return rehearsal{"unsaved-setting", withSettings(node, []string{name, seconds}, isUnsaved)}
}

// writeWithEnoughReplicas requires exactly the replicas that node-1 has, with any lag. It must then take a write.
func writeWithEnoughReplicas() rehearsal {
	return rehearsal{"enough-replicas", func(ctx context.Context, r *kit.Run) error {
		online, err := onlineReplicas(ctx, r, node1)
		if err != nil {
			return err
		}
		settings := []string{"min-replicas-to-write", fmt.Sprint(len(online)), "min-replicas-max-lag", "1000000"}
		return withSettings(node1, settings, sendsTo(node1, emptyWrite()...))(ctx, r)
	}}
}
