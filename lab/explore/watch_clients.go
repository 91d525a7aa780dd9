package explore

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/internal/clients/history"
	"redislab/lab/internal/clients/tap"
	"redislab/lab/internal/clients/traffic"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// clientWatch is what a run knows about the program's health.
type clientWatch struct {
	traffic *traffic.Log  // only of a scenario or a drill
	gaveUp  chan struct{} // closed when an operation has missed its deadline

	mu         sync.Mutex
	violations []timedViolation // the first one of each rule
}

type timedViolation struct {
	history.Violation
	at time.Time
}

// startWatching records the violations in a lab and, if the run will be explained, its traffic.
func (r *Run) startWatching(l *lab.Lab) {
	w := &r.watch
	w.gaveUp = make(chan struct{})
	l.Ledger().History().Watch(func(v history.Violation) {
		w.mu.Lock()
		defer w.mu.Unlock()
		if slices.ContainsFunc(w.violations, func(o timedViolation) bool { return o.Rule == v.Rule && o.IsTolerable == v.IsTolerable }) {
			return
		}
		w.violations = append(w.violations, timedViolation{v, l.Clock().Now()})
		if v.Rule == history.NoAnswer {
			close(w.gaveUp)
		}
	})
	if r.job.Scenario == "" && r.job.drill == nil {
		return
	}
	w.traffic = &traffic.Log{Now: l.Clock().Now, Shards: l.View(context.Background()).SlotOwners()}
	if r.job.drill != nil { // it measures the program, whose clock is the machine's
		w.traffic.Now, w.traffic.Named = time.Now, r.job.drill.Require
		return
	}
	l.Meanwhile(func(ctx context.Context) error {
		go w.followRedis(ctx, l) // not in the task, for which Settle would wait
		return nil
	})
}

// firstViolation returns the violation that has failed the run, or else one that was only counted; the zero value for none.
func (w *clientWatch) firstViolation() (first timedViolation) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, v := range w.violations {
		if first.Rule == "" || first.IsTolerable && !v.IsTolerable {
			first = v
		}
	}
	return first
}

const stateInterval = 500 * time.Millisecond // on the lab's clock

// followRedis records the states of Redis until ctx ends. It looks only for a while after each event, since looks are what makes a
// simulation slow.
func (w *clientWatch) followRedis(ctx context.Context, l *lab.Lab) {
	var seen uint64
	for quiet := 0; l.Clock().Sleep(ctx, stateInterval) == nil; quiet++ {
		if last := l.Parts().Fleet.Stream.LastSeq(); last != seen {
			seen, quiet = last, 0
		}
		if quiet < 4 || quiet%32 == 0 {
			w.traffic.NoteState(stateOf(ctx, l))
		}
	}
}

// stateOf returns what a lab offers to its clients now.
func stateOf(ctx context.Context, l *lab.Lab) (s traffic.State) {
	v := l.View(ctx)
	s.Masters, s.Missing = v.Serving(l.Topology().Groups())
	for _, n := range v.Nodes {
		s.IsLate = s.IsLate || n.State == view.StateUp && n.Silent
		if node := l.Node(n.ID); node != nil && node.Part().IsPoweredOff() {
			s.Off = append(s.Off, n.ID)
		}
		if n.State != view.StateUp {
			s.Silent = append(s.Silent, n.ID)
		} else if n.Role == view.Replica && n.LinkStatus == "up" {
			s.Replicas = append(s.Replicas, n.ID)
		}
	}
	if slices.ContainsFunc(v.Faults, func(f view.Fault) bool { return rule.IsClient(f.From) || rule.IsClient(f.To) }) {
		s.Missing = append(s.Missing, say.Textf("a client's link is broken", "客户端的链路中断"))
	}
	return s
}

// Dial connects a client by dial, and returns a connection that is watched and whose requests take time.
func (r *Run) Dial(ctx context.Context, from, addr string, dial func(ctx context.Context, from, addr string) (net.Conn, error)) (net.Conn, error) {
	if r.job.drill != nil && from == lab.ClientEnd {
		r.job.drill.paceDial(ctx)
	}
	conn, err := r.dial(ctx, from, addr, dial)
	node := r.nodeDialedBy(from, addr)
	if node == nil || r.watch.traffic == nil {
		return conn, err
	}
	route := tap.Route{Client: from, Node: node.ID(), ToSentinel: node.Spec().Sentinel}
	r.watch.traffic.NoteDial(route)
	if err != nil {
		return nil, err
	}
	tapped := tap.On(conn, route)
	r.watch.traffic.Watch(tapped)
	return tapped, nil
}

// Accepted returns a node's end of a connection that has not come through [Run.Dial], watched like one that has.
func (r *Run) Accepted(node string, conn net.Conn) net.Conn {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.lab == nil || r.watch.traffic == nil {
		return conn
	}
	isSentinel := r.settings.hasNode(func(n backend.NodeSpec) bool { return n.ID == node && n.Sentinel })
	tapped := tap.AtNode(conn, tap.Route{Client: lab.ClientEnd, Node: node, ToSentinel: isSentinel})
	r.watch.traffic.Watch(tapped)
	return tapped
}

// hangLimit returns how long the program may go on, on its own clock, once the faults are over and Redis serves.
func (r *Run) hangLimit() time.Duration {
	usual := r.job.Calm.Total
	switch s := r.settings; {
	case s.HangAfter > 0 && !r.job.isBaseline():
		return s.HangAfter
	case s.Speed > 0 && usual == 0: // this is the run that finds it out, or a replay
		return s.RealTimeLimit()
	case s.Speed > 0: // a library's own timers don't speed up
		return (15*time.Second + time.Duration(float64(2*usual+time.Minute)/s.Speed)).Round(time.Second)
	case usual == 0:
		usual = time.Hour
	}
	return 2*usual + maxRunTime
}

// AwaitHang returns an error when the program has run for too long, and nil when ctx ends. The limit comes from the run without faults.
// Waiting for the lab doesn't count.
func (r *Run) AwaitHang(ctx context.Context) error {
	limit, l := r.hangLimit(), r.currentLab()
	step := limit / 20
	var overall <-chan time.Time // for a program that never begins, and a lab that never recovers
	var overallLimit time.Duration
	if r.settings.Speed > 0 {
		overallLimit = max(r.settings.RealTimeLimit(), 2*r.settings.HangAfter)
		overall = time.After(overallLimit)
	}
	err := say.Errorf("the test still runs %s after the faults are over: it waits for something that doesn't come",
		"故障结束 %s 之后测试仍在运行：它在等待不会发生的事情", limit)
	for idle, excused := time.Duration(0), time.Duration(0); idle < limit; {
		select {
		case <-ctx.Done():
			return nil
		case <-overall:
			idle, err = limit, fmt.Errorf("the program has not ended within %s; it must end by itself", overallLimit)
		case <-time.After(step):
			if idle += step; r.isExcused(ctx, l, excused < maxRunTime) {
				idle, excused = 0, excused+step
			}
		}
	}
	return l.Ledger().History().Report(history.Violation{Rule: history.Hang, Err: err})
}

// isExcused reports whether the program has a reason to be still running.
func (r *Run) isExcused(ctx context.Context, l *lab.Lab, mayWaitForRedis bool) bool {
	switch {
	case !r.isPlayed(), l.Ledger().History().HasDeadline():
		return true
	case !mayWaitForRedis:
		return false
	case slices.ContainsFunc(l.Events(), func(e view.Event) bool { return e.Kind == view.EventSettling }):
		return !hasRecovered(l, l.View(ctx))
	}
	return len(stateOf(ctx, l).Missing) > 0
}

func (r *Run) currentLab() *lab.Lab {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.lab
}
