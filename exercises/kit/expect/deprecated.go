package expect

import (
	"context"
	"time"

	"redislab/exercises/kit"
	"redislab/lab"
)

// Holds probes a check once and reports whether it passes.
//
// Deprecated: Call the check's Probe.
func Holds(ctx context.Context, r *kit.Run, c kit.Check) bool {
	_, err := c.Probe(ctx, r)
	return err == nil
}

// NoteSyncs returns an action that stores a master's counters of syncs.
//
// Deprecated: Use [StoreSyncs].
func NoteSyncs(master string) Action { return StoreSyncs(master) }

// Quiet expects that an event doesn't happen for some time after another event.
//
// Deprecated: Use [NoEvent].
func Quiet(en, zh string, long, short time.Duration, from, never Match) kit.Check {
	return NoEvent(en, zh, long, short, from, never)
}

// Reason returns the words for a reason that prevents a failover, in the learner's language.
//
// Deprecated: Use the reason's Text.
func Reason(r *kit.Run, reason lab.Reason) string { return r.In(reason.Text()) }
