package kit

import (
	"context"
	"errors"
	"iter"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"redislab/lab/callopt"
)

// Peek returns how many of the current step's checks hold now, counted from the first up to one that doesn't. It
// reports no progress and changes nothing, so it may run while the learner works. A check that would have to send
// more than reads counts as not holding. Peek also looks at the step's needs, for Trouble, and returns 0 unless they
// hold.
func (r *Runner) Peek(ctx context.Context) (holding int) {
	for holds := range r.peek(ctx) {
		if !holds {
			break
		}
		holding++
	}
	return holding
}

// PeekEach is like Peek, but reports for each check whether it holds. It returns nil unless the step's needs hold.
func (r *Runner) PeekEach(ctx context.Context) []bool { return slices.Collect(r.peek(ctx)) }

func (r *Runner) peek(ctx context.Context) iter.Seq[bool] {
	return func(yield func(bool) bool) {
		run, step, err := r.requireRunAndStep()
		if err != nil || !run.lookAtNeeds(ctx, step) {
			return
		}
		for _, c := range step.Checks {
			ctx, guard := withReadGuard(ctx)
			_, err := run.probeCheck(ctx, c)
			if !yield(err == nil && !guard.hasRefused.Load()) {
				return
			}
		}
	}
}

// readGuard lets only reads through. It remembers a refusal, since a check may expect an error.
type readGuard struct{ hasRefused atomic.Bool }

type readGuardKey struct{}

func withReadGuard(ctx context.Context) (context.Context, *readGuard) {
	guard := new(readGuard)
	return context.WithValue(callopt.WithGuard(ctx, guard.allow), readGuardKey{}, guard), guard
}

var errNotARead = errors.New("a check that runs by itself may only read")

// harmlessPattern matches what a check may send besides reads: a client's handshake, and redis-cli's cluster check.
var harmlessPattern = regexp.MustCompile(`(?i)^(` +
	`hello|auth|select|readonly|asking|client (setinfo|setname|maint_notifications)|redis-cli --cluster check)( |$)`)

func changesNothing(words []string) bool {
	return callopt.OnlyReads(words) || harmlessPattern.MatchString(strings.Join(words, " "))
}

func (g *readGuard) allow(words []string) error {
	if changesNothing(words) {
		return nil
	}
	g.hasRefused.Store(true)
	return errNotARead
}

// refuseWhilePeeking returns an error within Peek, unless the command only reads. It is for raw connections. command is
// nil for one that can send anything.
func refuseWhilePeeking(ctx context.Context, command []string) error {
	if g, ok := ctx.Value(readGuardKey{}).(*readGuard); ok {
		return g.allow(command)
	}
	return nil
}
