package expect

import (
	"context"
	"slices"
	"time"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/view"
)

// Provided returns a check that also needs some conditions, such as the side remarks of a step's text. It has the name
// and the proof of c. A condition shows on the screen only if it fails. The conditions begin first, so that the
// baselines of c include what they send.
func Provided(c kit.Check, conditions ...kit.Check) kit.Check {
	main := c.Probe
	for _, condition := range slices.Backward(conditions) {
		c.Within = max(c.Within, condition.Within)
		if condition.Begin != nil {
			c.Begin = Sequence(condition.Begin, c.Begin)
		}
		c.Lost = eitherLost(c, condition)
	}
	c.Probe = func(ctx context.Context, r *kit.Run) (string, error) {
		seen, err := main(ctx, r)
		if err != nil {
			return seen, err
		}
		for _, condition := range conditions {
			if failure, err := r.Aside(ctx, condition); err != nil {
				return failure, err
			}
		}
		return seen, nil
	}
	return c
}

// Condition returns a check without a name, for Provided.
func Condition(judge Action) kit.Check {
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) { return "", judge(ctx, r) }}
}

// IsDisturbance reports whether an event is a change to a node's process, disk, time or links.
func IsDisturbance(e view.Event) bool {
	switch e.Kind {
	case view.EventStarted, view.EventKilled, view.EventStopped, view.EventExited, view.EventPaused, view.EventResumed,
		lab.EventFault, view.EventHealed, view.EventPowerOff, view.EventDamaged, view.EventAdvanced:
		return true
	}
	return false
}

// Takes is a condition for Provided: the nodes' first reaction to a step's kill, cut or start must come between two
// limits. It judges only simulated time, since a busy machine promises no times, and only a reaction with one cause.
// It never fails a learner, who may have caused the reaction in an earlier step, or before a break.
func Takes(reaction Match, least, most time.Duration) kit.Check {
	c := Condition(func(_ context.Context, r *kit.Run) error {
		if !r.Simulated() || r.HasLearner() {
			return nil
		}
		events := Events(r, reaction.Or(IsDisturbance))
		i := slices.IndexFunc(events, reaction)
		if i < 1 || !events[0].At.Equal(events[i-1].At) {
			return nil
		}
		took := events[i].At.Sub(events[0].At)
		return ErrorIf(r, took < least || took > most,
			"%s came after %s, not after %s to %s", "%s 出现在 %s 后，而不是 %s 到 %s 后",
			describeEvent(r, events[i]), kit.Seconds(took), kit.Seconds(least), kit.Seconds(most))
	})
	c.Begin = MarkTurn
	return c
}

// Holds probes a check once and reports whether it passes.
func Holds(ctx context.Context, r *kit.Run, c kit.Check) bool {
	_, err := c.Probe(ctx, r)
	return err == nil
}
