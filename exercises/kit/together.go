package kit

import (
	"context"
	"fmt"
	"io/fs"
	"slices"
)

// BindTogether is like [Bind], and sets ChecksTogether in each lesson.
func BindTogether(prose fs.FS, exs ...Exercise) []Exercise {
	for i := range exs {
		exs[i].ChecksTogether = true
	}
	return Bind(prose, exs...)
}

// Once marks a check of something that happened, such as a state that passes by itself. It isn't read again after it
// has held: see Exercise.ChecksTogether.
func (c Check) Once() Check {
	c.IsOnce = true
	return c
}

// readsPresent reports whether a check has asked the nodes something, and has only read.
func readsPresent(c Check, t Trace) bool {
	writes := slices.ContainsFunc(t.Calls, func(call Call) bool {
		var words []string
		for _, arg := range call.Cmd.Args() {
			words = append(words, fmt.Sprint(arg))
		}
		return !changesNothing(words)
	})
	asks := len(t.Calls) > 0 || slices.Contains(t.Sources, FromView) || slices.Contains(t.Sources, FromOutput)
	return asks && !writes && !t.hasMeasured && !c.IsOnce
}

// maxRereadings ends the wait for checks that take turns in holding.
const maxRereadings = 10

// confirmTogether reads the checks of the present again, until they all hold in one go or one gives up. It updates
// their results, which must all be OK.
func (r *Runner) confirmTogether(ctx context.Context, run *Run, step Step, results []Result) {
	i := len(results) // none has just held
	for round := 1; ; round++ {
		i = r.firstStale(ctx, run, step, results, i)
		if i < 0 {
			return
		}
		r.notifyRechecked(results[i])
		if round == maxRereadings {
			return
		}
		results[i] = r.runCheck(ctx, run, step, step.Checks[i], step.Checks[i].timeout())
		r.notifyRechecked(results[i])
		if !results[i].OK {
			return
		}
	}
}

func (r *Runner) notifyRechecked(res Result) {
	r.notifyProgress(Progress{Kind: Rechecked, Step: res.Step, Revised: &res})
}

// firstStale returns the index of the first check of the present that no longer holds, or -1. It updates the results up
// to that one, and leaves out the check that has just held.
func (r *Runner) firstStale(ctx context.Context, run *Run, step Step, results []Result, justHeld int) int {
	for i, c := range step.Checks {
		res := &results[i]
		if i == justHeld || !readsPresent(c, res.Trace) {
			continue
		}
		guarded, guard := withReadGuard(ctx)
		guarded, cancel := context.WithTimeout(guarded, probeTimeout)
		trace, err := run.traceProbe(guarded, c)
		cancel()
		if guard.hasRefused.Load() {
			continue
		}
		res.Check = run.Expand(c.Name.In(r.lang))
		res.OK, res.Trace, res.Seen = err == nil, trace, trace.Seen.In(r.lang)
		if !res.OK {
			return i
		}
	}
	return -1
}
