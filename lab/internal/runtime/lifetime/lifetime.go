// Package lifetime ties goroutines, connections, waits and timeouts to the life and the clock of a lab.
package lifetime

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync"
	"testing"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/clock"
	"redislab/lab/internal/runtime/overload"
	"redislab/lab/say"
)

// ErrClosed is the error of a wait whose lab has closed.
var ErrClosed = say.Errorf("lab is closed", "实验环境已关闭")

const (
	slowLogDelay          = 5 * time.Second  // after which a wait tells the waiting test what is missing
	defaultWaitTimeout    = 8 * time.Minute  // for a wait whose context has no deadline: longer than a failover's cooldown, shorter than go test's ten minutes
	timeReservedForReport = 10 * time.Second // what a wait leaves of a test's time at most, so that the test can report why it failed
)

// Backend says how time passes.
type Backend interface {
	Clock() clock.Clock
	Capabilities() backend.Capabilities
}

// Scope is the life of one lab.
type Scope struct {
	Overload overload.Meter

	ctx         context.Context
	backend     Backend
	goroutines  sync.WaitGroup
	waitingTest testing.TB // nil for none

	mu      sync.Mutex
	test    testing.TB // nil for none
	end     Mark
	period  *period // since the latest mark; nil if there is none, or it has ended
	closers []markedCloser
	tasks   []*backgroundTask
}

// New returns a scope that ends with ctx.
func New(ctx context.Context, b Backend) *Scope { return &Scope{ctx: ctx, backend: b} }

// SetTest makes waits end before the deadline of t.
func (s *Scope) SetTest(t testing.TB) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.test = t
}

// LogSlowWait makes the next slow wait tell t what is missing; nil for nobody.
func (s *Scope) LogSlowWait(t testing.TB) { s.waitingTest = t }

// LogIfSlow logs a text, unless stop is called within five seconds.
func LogIfSlow(t testing.TB, text string) (stop func()) {
	logged := make(chan struct{})
	timer := time.AfterFunc(slowLogDelay, func() {
		defer close(logged)
		t.Logf("%s after %s", text, slowLogDelay)
	})
	return func() {
		if !timer.Stop() {
			<-logged // the test may end next
		}
	}
}

// Context returns the context that ends with the lab.
func (s *Scope) Context() context.Context { return s.ctx }

// Go runs f in a goroutine that Join waits for.
func (s *Scope) Go(f func()) { s.goroutines.Go(f) }

// Join waits for the goroutines.
func (s *Scope) Join() { s.goroutines.Wait() }

// AddCloser makes CloseAll close c. If the lab has ended, it closes c at once.
func (s *Scope) AddCloser(c io.Closer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ctx.Err() != nil {
		_ = c.Close() // commands on it report that it is closed
	} else {
		s.closers = append(s.closers, markedCloser{c, s.end})
	}
}

// CloseEarly closes and forgets c, whose connections have ended with their node.
func (s *Scope) CloseEarly(c io.Closer) {
	s.mu.Lock()
	s.closers = slices.DeleteFunc(slices.Clone(s.closers), func(o markedCloser) bool { return o.Closer == c })
	s.mu.Unlock()
	_ = c.Close() // it is dead anyway
}

// CloseAll closes what was added. Call it after the context has ended.
func (s *Scope) CloseAll() {
	s.mu.Lock()
	closers := s.closers
	s.mu.Unlock()
	for _, c := range closers {
		_ = c.Close() // a client may have been closed by whoever asked for it
	}
}

// Clock returns the lab's clock.
func (s *Scope) Clock() clock.Clock { return s.backend.Clock() }

// Speed returns how many seconds pass on the lab's clock in a second of package time.
func (s *Scope) Speed() float64 {
	if c, ok := s.Clock().(clock.Control); ok {
		return c.Speed()
	}
	return 1
}

// UntilClosed returns a copy of ctx that also ends with the lab, and a function that releases it. Close waits for whoever starts or stops a
// node, so that must not go on after the lab's end.
func (s *Scope) UntilClosed(ctx context.Context) (context.Context, func()) {
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(s.ctx, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}

// errClockTimeout is the cause of a context from WithClockTimeout.
type errClockTimeout struct{}

func (errClockTimeout) Error() string { return "timeout" }

func (errClockTimeout) Unwrap() error { return context.DeadlineExceeded }

// WithClockTimeout returns a context that ends after d on the lab's clock.
func (s *Scope) WithClockTimeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	if s.backend.Capabilities().SimulatedTime {
		return context.WithTimeout(ctx, d) // WaitUntilMet sees this deadline, and adds no shorter one
	}
	ctx, cancel := context.WithCancelCause(ctx)
	t := s.Clock().AfterFunc(d, func() { cancel(say.Errorf("%w after %s", "%w（%s）", errClockTimeout{}, d)) })
	return ctx, func() {
		t.Stop()
		cancel(nil)
	}
}

// WithProbeTimeout returns a context that ends after d on the lab's clock, but not sooner than a busy machine can answer.
func (s *Scope) WithProbeTimeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	const maxSpeedUp = 10
	return context.WithTimeout(ctx, time.Duration(float64(d)/min(max(1, s.Speed()), maxSpeedUp)))
}

// SleepUntil waits until a time on the lab's clock, or until ctx ends.
func (s *Scope) SleepUntil(ctx context.Context, due time.Time) {
	pause, stop := s.UntilClosed(ctx)
	defer stop()
	if left := due.Sub(s.Clock().Now()); left > 0 {
		_ = s.Clock().Sleep(pause, left) // an interrupted pause only ends the move sooner
	}
}

// WaitUntilMet calls check repeatedly until nothing is missing. If it gives up, its error says what is missing.
func (s *Scope) WaitUntilMet(ctx context.Context, title say.Text, check func() []say.Text) error {
	if _, bounded := ctx.Deadline(); !bounded {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, s.waitTimeout())
		defer cancel()
	}
	began := time.Now()
	t := time.NewTimer(0)
	defer t.Stop()
	for {
		missing := check()
		if len(missing) == 0 {
			return nil
		}
		if s.waitingTest != nil && time.Since(began) > slowLogDelay {
			s.waitingTest.Logf("%s after %s: %s", title.En, slowLogDelay, say.Join(missing, "; ", "；").En)
			s.waitingTest = nil
		}
		t.Reset(s.pollInterval(time.Since(began)))
		select {
		case <-ctx.Done():
			err := ctx.Err()
			if cause := context.Cause(ctx); errors.Is(cause, errClockTimeout{}) {
				err = cause
			}
			return say.Errorf("%s: %s: %w", "%s：%s：%w", title, say.Join(missing, "; ", "；"), err)
		case <-s.ctx.Done():
			return say.Errorf("%s: %w", "%s：%w", title, ErrClosed)
		case <-t.C:
		}
	}
}

// pollInterval returns how long a wait pauses between two checks. The longer the wait has taken, the less a moment more matters. Pauses are longer
// in simulated time: there, waiting costs nothing and looking is what takes time.
func (s *Scope) pollInterval(waited time.Duration) time.Duration {
	shortest := 2 * time.Millisecond
	if s.backend.Capabilities().SimulatedTime {
		shortest = 20 * time.Millisecond
	}
	return min(max(waited/16, shortest), 250*time.Millisecond)
}

// waitTimeout returns how long a wait may take if its context has no deadline.
func (s *Scope) waitTimeout() time.Duration {
	s.mu.Lock()
	test := s.test
	s.mu.Unlock()
	if test == nil || s.backend.Capabilities().SimulatedTime {
		return defaultWaitTimeout
	}
	return LimitToDeadline(test, defaultWaitTimeout)
}

// LimitToDeadline returns limit, or less if the test ends before: it must still be able to report why it failed.
func LimitToDeadline(test testing.TB, limit time.Duration) time.Duration {
	t, ok := test.(interface{ Deadline() (time.Time, bool) })
	if !ok {
		return limit
	}
	end, ok := t.Deadline()
	if !ok {
		return limit
	}
	left := time.Until(end)
	return min(limit, left-min(left/10, timeReservedForReport))
}

// TimerOffset keeps the timers of the orchestrator and the endpoint apart from each other and from round times, so that simulated runs repeat.
const TimerOffset = 137 * time.Microsecond

type backgroundTask struct {
	mark Mark
	done chan struct{}
	err  error // set before done is closed
}

// inBackgroundKey marks the context of a background task.
type inBackgroundKey struct{}

// StartTask runs f beside the test. Its context outlasts f, since f may start goroutines that use it.
func (s *Scope) StartTask(f func(ctx context.Context) error) {
	s.mu.Lock()
	ctx := s.ctx
	if s.period != nil {
		ctx = s.period.ctx
	}
	t := &backgroundTask{mark: s.end, done: make(chan struct{})}
	// WaitForTasks may be reading the old slice.
	s.tasks = append(slices.DeleteFunc(slices.Clone(s.tasks), (*backgroundTask).hasSucceeded), t)
	s.mu.Unlock()
	s.Go(func() {
		defer close(t.done)
		t.err = f(context.WithValue(ctx, inBackgroundKey{}, true))
	})
}

func (t *backgroundTask) hasSucceeded() bool {
	select {
	case <-t.done:
		return t.err == nil
	default:
		return false
	}
}

// WaitForTasks waits for all tasks and returns the first error. A task doesn't wait, since it would wait for itself.
func (s *Scope) WaitForTasks(ctx context.Context) error {
	if ctx.Value(inBackgroundKey{}) != nil {
		return nil
	}
	s.mu.Lock()
	tasks := s.tasks
	s.mu.Unlock()
	for _, t := range tasks {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-t.done:
		}
		if t.err != nil {
			return t.err
		}
	}
	return nil
}
