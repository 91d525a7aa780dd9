package explore

import (
	"cmp"
	"context"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"
)

// scheduleMinimizer looks for a simpler schedule that fails in the same way.
type scheduleMinimizer struct {
	play     Player
	baseline Outcome
	best     Outcome
}

// minimizeSchedule returns a run that fails like the given one, with as few faults as possible and with round times.
func minimizeSchedule(ctx context.Context, play Player, baseline, failed Outcome) Outcome {
	r := &scheduleMinimizer{play: play, baseline: baseline, best: failed}
	for before := -1; before != len(r.best.Strikes); {
		before = len(r.best.Strikes)
		for i := before - 1; i >= 0; i-- {
			r.tryEditedSchedule(ctx, i, func(all []Strike) []Strike { return slices.Delete(all, i, i+1) })
		}
	}
	for i := range r.best.Strikes {
		r.tryChangedStrike(ctx, i, func(s *Strike) { // of two lines, the second one makes the fault worse
			if len(s.Begin) == 2 {
				s.Begin, s.End = s.Begin[:1], s.End[:1]
			}
		})
		r.tryChangedStrike(ctx, i, func(s *Strike) {
			if s.Fault == Wipe {
				s.Fault, s.End = Kill, s.End[1:]
			}
		})
		for _, unit := range []time.Duration{time.Second, 100 * time.Millisecond, 10 * time.Millisecond} {
			if r.tryChangedStrike(ctx, i, func(s *Strike) { s.At = max(unit, s.At.Round(unit)) }) {
				break
			}
		}
		for _, unit := range []time.Duration{5 * time.Second, time.Second, 100 * time.Millisecond} {
			if r.tryChangedStrike(ctx, i, func(s *Strike) { s.For = max(unit, s.For.Round(unit)) }) {
				break
			}
		}
	}
	return r.best
}

// tryChangedStrike tries the schedule with one strike changed.
func (r *scheduleMinimizer) tryChangedStrike(ctx context.Context, i int, change func(*Strike)) bool {
	return r.tryEditedSchedule(ctx, i, func(all []Strike) []Strike {
		change(&all[i])
		slices.SortStableFunc(all, func(a, b Strike) int { return cmp.Compare(a.At, b.At) })
		return all
	})
}

// tryEditedSchedule plays the schedule that edit makes of the best one, which must still have a strike i. It keeps the new schedule if that fails in the same way.
func (r *scheduleMinimizer) tryEditedSchedule(ctx context.Context, i int, edit func([]Strike) []Strike) bool {
	if i >= len(r.best.Strikes) {
		return false
	}
	strikes := edit(slices.Clone(r.best.Strikes))
	if len(strikes) == 0 || reflect.DeepEqual(strikes, r.best.Strikes) {
		return len(strikes) > 0
	}
	o, err := r.play(ctx, Job{Strikes: strikes, Calm: r.baseline.Profile})
	if err != nil || o.Verdict != Failed || r.failureLocation(o) != r.failureLocation(r.best) {
		return false
	}
	r.best = o
	return true
}

var logLocationPattern = regexp.MustCompile(`(?m)^\s+\S+\.go:\d+: `)

// failureLocation returns the last line of the test that has logged something only because of the faults. Failures at the same line count as the same.
func (r *scheduleMinimizer) failureLocation(o Outcome) string {
	for _, place := range slices.Backward(logLocationPattern.FindAllString(o.Output, -1)) {
		if !strings.Contains(r.baseline.Output, place) {
			return strings.TrimSpace(place)
		}
	}
	return ""
}
