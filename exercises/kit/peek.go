package kit

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"sync/atomic"

	"redislab/lab"
)

// Peek returns how many of the current step's checks hold now, counted from the first up to one that doesn't. It
// reports no progress and changes nothing, so it may run while the learner works. A check that would have to send
// more than reads counts as not holding. Peek also looks at the step's needs, for Trouble, and returns 0 unless they
// hold.
func (r *Runner) Peek(ctx context.Context) (holding int) {
	run, step, err := r.requireRunAndStep()
	if err != nil {
		return 0
	}
	if !run.lookAtNeeds(ctx, step) {
		return 0
	}
	ctx, guard := withReadGuard(ctx)
	for _, c := range step.Checks {
		if _, err := run.probeCheck(ctx, c); err != nil || guard.hasRefused.Load() {
			break
		}
		holding++
	}
	return holding
}

// readGuard lets only reads through. It remembers a refusal, since a check may expect an error.
type readGuard struct{ hasRefused atomic.Bool }

type readGuardKey struct{}

func withReadGuard(ctx context.Context) (context.Context, *readGuard) {
	guard := new(readGuard)
	return context.WithValue(lab.WithGuard(ctx, guard.allow), readGuardKey{}, guard), guard
}

var errNotARead = errors.New("a check that runs by itself may only read")

// readPattern matches the commands that checks read with, and those of a client's handshake.
var readPattern = regexp.MustCompile(`(?i)^(` +
	`hello|auth|select|readonly|command|client (setinfo|setname|maint_notifications|list)|` +
	`ping|info|role|dbsize|lastsave|config get|acl list|debug digest|slowlog get|memory usage|` +
	`get|mget|keys|exists|type|p?ttl|strlen|llen|lindex|lrange|hlen|hget|hgetall|scard|xlen|xpending|` +
	`cluster (info|nodes|slots|shards|myid|myshardid|keyslot|countkeysinslot|getkeysinslot|count-failure-reports)|` +
	`sentinel (masters?|replicas|sentinels|get-master-addr-by-name|ckquorum|myid)|` +
	`redis-cli --cluster check)( |$)`)

func (g *readGuard) allow(words []string) error {
	if readPattern.MatchString(strings.Join(words, " ")) {
		return nil
	}
	g.hasRefused.Store(true)
	return errNotARead
}

// refuseWhilePeeking returns an error within Peek. It is for raw connections, which can send anything.
func refuseWhilePeeking(ctx context.Context) error {
	if g, ok := ctx.Value(readGuardKey{}).(*readGuard); ok {
		return g.allow(nil)
	}
	return nil
}
