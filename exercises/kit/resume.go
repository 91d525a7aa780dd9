package kit

import (
	"context"
	"errors"
)

// CanResume reports whether the lab, which has just started from a moment, has what the current step depends on: see
// Step.ResumeNeed. If not, the learner should go back to the start of the step.
func (r *Runner) CanResume() bool {
	run := r.currentRun()
	return run == nil || run.needs.afterRestore == nil
}

// noteRestore makes a step's ResumeNeed one of its needs, if it is unmet now.
func (r *Run) noteRestore(ctx context.Context, step Step) {
	var unmet *Unmet
	if step.ResumeNeed != nil && errors.As(r.firstUnmet(ctx, []Need{step.ResumeNeed}), &unmet) {
		r.needs.afterRestore = step.ResumeNeed
	}
}

// unmetSinceRestore returns the error of that need, until it has held once.
func (r *Run) unmetSinceRestore(ctx context.Context) error {
	if r.needs.afterRestore == nil {
		return nil
	}
	err := r.firstUnmet(ctx, []Need{r.needs.afterRestore})
	if err == nil {
		r.needs.afterRestore = nil
	}
	return err
}
