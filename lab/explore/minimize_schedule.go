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
	searcher
	baseline Outcome
	best     Outcome
}

// minimizeSchedule returns a run that fails like the given one, with as few faults as possible and with round times.
func (s searcher) minimizeSchedule(ctx context.Context, baseline, failed Outcome) Outcome {
	r := &scheduleMinimizer{searcher: s, baseline: baseline, best: failed}
	for r.keepFirstThatFails(ctx, smallerSchedules(r.best.Strikes)) {
	}
	if s.isRealTime { // its times are tenths of a second already
		return r.best
	}
	const ms = time.Millisecond
	var rounded [][]Strike
	for _, unit := range [][2]time.Duration{{1000 * ms, 5000 * ms}, {1000 * ms, 1000 * ms}, {100 * ms, 1000 * ms}, {100 * ms, 100 * ms}} {
		rounded = append(rounded, roundTimes(r.best.Strikes, -1, unit[0], unit[1]))
	}
	if r.keepFirstThatFails(ctx, rounded) {
		return r.best
	}
	for i := 0; i < len(r.best.Strikes); i++ {
		all := r.best.Strikes
		r.keepFirstThatFails(ctx, [][]Strike{roundTimes(all, i, 1000*ms, 0), roundTimes(all, i, 100*ms, 0), roundTimes(all, i, 10*ms, 0)})
		all = r.best.Strikes
		r.keepFirstThatFails(ctx, [][]Strike{roundTimes(all, i, 0, 5000*ms), roundTimes(all, i, 0, 1000*ms), roundTimes(all, i, 0, 100*ms)})
	}
	return r.best
}

// smallerSchedules returns the schedules with one strike only, with one strike less, and with one milder strike.
func smallerSchedules(all []Strike) (smaller [][]Strike) {
	for i := 0; i < len(all) && len(all) > 1; i++ {
		smaller = append(smaller, all[i:i+1])
	}
	for i := len(all) - 1; i >= 0 && len(all) > 2; i-- {
		smaller = append(smaller, slices.Delete(slices.Clone(all), i, i+1))
	}
	for i, s := range all {
		switch {
		case len(s.Begin) == 2: // the second line makes the fault worse
			s.Begin, s.End = s.Begin[:1], s.End[:min(1, len(s.End))]
		case s.Fault == Wipe:
			s.Fault, s.End = Kill, s.End[1:]
		default:
			continue
		}
		smaller = append(smaller, slices.Replace(slices.Clone(all), i, i+1, s))
	}
	return smaller
}

// roundTimes returns a schedule in which the start and the length of one strike, or of all if only is -1, are multiples of the given
// units. A unit of 0 changes nothing.
func roundTimes(all []Strike, only int, start, length time.Duration) []Strike {
	all = slices.Clone(all)
	for i := range all {
		if s := &all[i]; only < 0 || i == only {
			s.At, s.For = max(start, s.At.Round(start)), max(length, s.For.Round(length))
		}
	}
	slices.SortStableFunc(all, func(a, b Strike) int { return cmp.Compare(a.At, b.At) })
	return all
}

// keepFirstThatFails plays schedules side by side. The first of them that fails like the best one replaces that. In real time it must fail
// twice, or the reduction would end at a schedule that fails only with luck.
func (r *scheduleMinimizer) keepFirstThatFails(ctx context.Context, schedules [][]Strike) bool {
	runs := 1
	if r.isRealTime {
		runs = 2
	}
	q := r.newQueue(ctx)
	defer q.drain()
	for i := 0; ; {
		for ; i < len(schedules) && len(q.pending) < r.Workers && !reflect.DeepEqual(schedules[i], r.best.Strikes); i++ {
			for range runs {
				q.add(Job{Strikes: schedules[i], Calm: r.baseline.Profile})
			}
		}
		if len(q.pending) == 0 {
			return i < len(schedules) // the next one is the best one itself
		}
		var failed []Outcome
		for range runs {
			if _, o, err := q.next(false); err == nil && o.Verdict == Failed && len(o.Strikes) > 0 && symptomOf(o, r.baseline) == symptomOf(r.best, r.baseline) {
				failed = append(failed, o)
			}
		}
		if len(failed) == runs {
			r.best = failed[0]
			return true
		}
	}
}

var logLocationPattern = regexp.MustCompile(`(?m)^\s+\S+\.go:\d+: `)

// symptom is how a run has failed. Failures with equal symptoms count as the same.
type symptom struct {
	violation string
	location  string // the last line of the test that has logged something only because of the faults
}

func symptomOf(o, baseline Outcome) symptom {
	for _, place := range slices.Backward(logLocationPattern.FindAllString(o.Output, -1)) {
		if !strings.Contains(baseline.Output, place) {
			return symptom{o.Violation, strings.TrimSpace(place)}
		}
	}
	return symptom{violation: o.Violation}
}
