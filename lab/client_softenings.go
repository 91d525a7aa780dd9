package lab

import (
	"context"
	"slices"
	"testing"

	"redislab/lab/backend/netfault"
	"redislab/lab/internal/clients/adopt"
	"redislab/lab/internal/runtime/simtime"
	"redislab/lab/internal/sockets/socket"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// Softening is a way in which the lab has made a fault milder, mostly because a client would have stopped simulated
// time. Its method Text says what a real network would have done.
type Softening = adopt.Softening

// Softenings returns each way in which the lab has softened a fault. A test that passes logs them.
func (l *Lab) Softenings() []Softening { return l.adopted.Softenings.Used() }

// SoftenedDials returns how many dials to a silent node have timed out at once, because a wait would have stopped
// simulated time. That happens to the reconnects of go-redis's PubSub.Channel and of rueidis's sentinel client.
// [Lab.Softenings] also has the other ways to soften a fault.
func (l *Lab) SoftenedDials() int { return l.adopted.Softenings.Count(adopt.FailedDial) }

// logSoftenings qualifies a pass. A sweep does that in its verdict.
func (l *Lab) logSoftenings(t testing.TB) {
	if t.Failed() || l.inSimulatedSweep() {
		return
	}
	for _, s := range l.Softenings() {
		t.Log("the lab has softened a fault.", s.Text())
	}
}

// keepTimeGoing adapts a dial to the libraries whose reconnects would stop simulated time, and has the connection
// report its softenings.
func (l *Lab) keepTimeGoing(ctx context.Context, end, addr string) (context.Context, error) {
	ctx = socket.OnEarlyReset(ctx, func() { l.adopted.Softenings.Note(adopt.EarlyReset) })
	dialer := simtime.CallingDialer()
	n := l.nodeDialedAt(addr)
	if n == nil {
		n = l.Node(l.addresses.NodeIDs()[addr]) // it may have moved
	}
	if n != nil && !n.spec.Sentinel {
		holdsMutex, err := adopt.BeforeDataNode(ctx)
		if err != nil {
			return ctx, err
		}
		if holdsMutex {
			dialer = simtime.HoldsMutex
		}
	}
	switch softenings := &l.adopted.Softenings; dialer {
	case simtime.HoldsMutex:
		if l.IsSilent(end, addr) {
			softenings.Note(adopt.FailedDial)
			return ctx, socket.ErrTimeout
		}
		if n != nil && l.isSlow(end, n.ID()) {
			softenings.Note(adopt.SkippedDelay)
		}
		isSilent := func() bool { return l.IsSilent(end, addr) }
		ctx = adopt.WithLockHeld(ctx, adopt.Peer{IsSilent: isSilent, Subscribe: l.Subscribe, Softenings: softenings})
		return netfault.WithoutWaiting(ctx), nil // a name may be stale, and a node may move in this very instant
	case simtime.MayNotPause:
		isOneOfManyRuns := l.inSimulatedSweep() || l.test != nil && l.test.isSearch
		return ctx, l.Clock().Sleep(ctx, l.adopted.RedialDelay(isOneOfManyRuns))
	}
	return ctx, nil
}

// isSlow reports whether a fault delays or drops what a client and a node send each other.
func (l *Lab) isSlow(end, id string) bool {
	return slices.ContainsFunc(l.Faults(), func(f view.Fault) bool {
		return f.Kind != rule.Cut && (f.Touches(end, id, ClientLink) || f.Touches(id, end, ClientLink))
	})
}
