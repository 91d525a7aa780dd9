package clients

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

// Softenings returns each way in which the lab has softened a fault.
func (p *Part) Softenings() []adopt.Softening { return p.adopted.Softenings.Used() }

// SoftenedDials returns how many dials to a silent node have timed out at once, because a wait would have stopped
// simulated time. That happens to the reconnects of go-redis's PubSub.Channel and of rueidis's sentinel client.
// Lab.Softenings also has the other ways to soften a fault.
func (p *Part) SoftenedDials() int { return p.adopted.Softenings.Count(adopt.FailedDial) }

// LogSoftenings qualifies a pass. A sweep does that in its verdict.
func (p *Part) LogSoftenings(t testing.TB) {
	if t.Failed() || p.InSimulatedSweep() {
		return
	}
	for _, s := range p.Softenings() {
		t.Log("the lab has softened a fault.", s.Text())
	}
}

// keepTimeGoing adapts a dial to the libraries whose reconnects would stop simulated time, and has the connection
// report its softenings.
func (p *Part) keepTimeGoing(ctx context.Context, end, addr string) (context.Context, error) {
	ctx = socket.OnEarlyReset(ctx, func() { p.adopted.Softenings.Note(adopt.EarlyReset) })
	dialer := simtime.CallingDialer()
	n := p.fleet.NodeDialedAt(addr)
	if n == nil {
		n = p.fleet.Node(p.fleet.Addresses.NodeIDs()[addr]) // it may have moved
	}
	if n != nil && !n.Spec().Sentinel {
		holdsMutex, err := adopt.BeforeDataNode(ctx)
		if err != nil {
			return ctx, err
		}
		if holdsMutex {
			dialer = simtime.HoldsMutex
		}
	}
	switch softenings := &p.adopted.Softenings; dialer {
	case simtime.HoldsMutex:
		if p.fleet.IsSilent(end, addr) {
			softenings.Note(adopt.FailedDial)
			return ctx, socket.ErrTimeout
		}
		if n != nil && p.isSlow(end, n.ID()) {
			softenings.Note(adopt.SkippedDelay)
		}
		isSilent := func() bool { return p.fleet.IsSilent(end, addr) }
		ctx = adopt.WithLockHeld(ctx, adopt.Peer{IsSilent: isSilent, Subscribe: p.fleet.Subscribe, Softenings: softenings})
		return netfault.WithoutWaiting(ctx), nil // a name may be stale, and a node may move in this very instant
	case simtime.MayNotPause:
		isOneOfManyRuns := p.InSimulatedSweep() || p.audit.Test() != nil && p.audit.Test().IsSearch
		return ctx, p.fleet.Clock().Sleep(ctx, p.adopted.RedialDelay(isOneOfManyRuns))
	}
	return ctx, nil
}

// isSlow reports whether a fault delays or drops what a client and a node send each other.
func (p *Part) isSlow(end, id string) bool {
	return slices.ContainsFunc(p.fleet.Faults(), func(f view.Fault) bool {
		return f.Kind != rule.Cut && (f.Touches(end, id, view.ClientLink) || f.Touches(id, end, view.ClientLink))
	})
}

// ForgetSoftenings keeps one test's softenings out of the next one's log.
func (p *Part) ForgetSoftenings() { p.adopted.Softenings.Clear() }
