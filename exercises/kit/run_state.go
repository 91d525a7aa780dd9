package kit

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"redislab/exercises/kit/wire"
	"redislab/lab"
	"redislab/lab/backend"
	labclock "redislab/lab/base/clock"
	"redislab/lab/view"
	"redislab/node/resp"
)

// Run is one pass through an exercise: the lab and the values that the steps stored.
type Run struct {
	Lab    *lab.Lab
	Lang   Lang
	Values Values

	backend          backend.Backend
	onProgress       func(Progress)
	waitBeforeTyping func(context.Context, Cmd) error // waits before a line is typed
	ctx              context.Context                  // ends when the lesson is left; background work uses it
	cancel           context.CancelFunc
	background       sync.WaitGroup
	tracer           atomic.Pointer[tracer] // of the running check; nil between checks
	roles            []Role                 // of all steps
	needs            needsState
	redirects        redirectLog
	messages         atomic.Pointer[stepMessages] // of the step that has begun last
	isUnattended     atomic.Bool                  // RunAll takes the steps

	mu             sync.Mutex
	currentStep    string
	baseline       *expectedLabState
	consolesByNode map[string]*wire.Conn
}

func newRun(l *lab.Lab, r *Runner) *Run {
	run := &Run{Lab: l, Lang: r.lang, backend: r.backend, onProgress: r.notifyProgress, waitBeforeTyping: r.waitForPace}
	run.ctx, run.cancel = context.WithCancel(context.Background())
	run.roles = r.exercise.roles()
	run.Values.restore(r.exercise.FromValues)
	return run
}

// Background runs f beside the steps, for example as a load. Leaving the lesson ends f's context and waits for f to return.
func (r *Run) Background(f func(ctx context.Context)) { r.background.Go(func() { f(r.ctx) }) }

func (r *Run) endBackground() {
	r.cancel()
	r.background.Wait()
}

func splitAddr(addr string) (host, port string) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return addr, ""
	}
	return host, port
}

// Node returns the node with this ID; "master" means the current master. If there is none, the error lists the nodes.
// The name may be the placeholder of a role.
func (r *Run) Node(name string) (*lab.Node, error) {
	n, err := r.Lab.Parts().Fleet.FindNode(r.ctx, r.withRoles(name))
	if err != nil {
		return nil, err
	}
	return r.Lab.Node(n.ID()), nil
}

// Sleep waits on the lab's clock. Where time is simulated, that takes only milliseconds of real time.
func (r *Run) Sleep(ctx context.Context, d time.Duration) error {
	return r.Lab.Clock().Sleep(ctx, d)
}

// Patience sleeps for long where time is simulated and for short in real time. It returns the duration it chose.
func (r *Run) Patience(ctx context.Context, long, short time.Duration) (time.Duration, error) {
	d := short
	if r.Simulated() {
		d = long
	}
	return d, r.Sleep(ctx, d)
}

// AtMost reports whether a measured time is within a limit. In real time it always returns true, because a busy machine can
// delay nodes by any amount. So a check can only set an upper limit where time is simulated.
func (r *Run) AtMost(took, limit time.Duration) bool {
	return took <= limit || !r.Simulated()
}

// Simulated reports whether time is simulated, so that the machine's load does not change measured times.
func (r *Run) Simulated() bool { return r.backend.Capabilities().SimulatedTime }

// HasLearner reports whether somebody may take the steps in their own way. It is false in [Runner.RunAll].
func (r *Run) HasLearner() bool { return !r.isUnattended.Load() }

// Until calls probe every few milliseconds of lab time until it returns nil, for at most d.
func (r *Run) Until(ctx context.Context, d time.Duration, what string, probe func(context.Context) error) error {
	check := Check{Probe: func(ctx context.Context, _ *Run) (string, error) { return "", probe(ctx) }}
	if _, err := r.awaitCheck(ctx, check, d); err != nil {
		return &waitError{r.withRoles(what), err}
	}
	return nil
}

// A check pauses between two looks for a twentieth of the lab time it has waited so far, within these bounds. After half a minute,
// hundredths of a second no longer matter, and each look costs the nodes time.
const (
	pollInterval    = 10 * time.Millisecond
	maxPollInterval = 100 * time.Millisecond
)

// probeTimeout bounds one look, so that a frozen node cannot hold a check up.
const probeTimeout = 3 * time.Second

// The minimum number of looks before a check gives up, since a single look can use up all the time on a busy machine. The second is
// for a check that may not wait.
const (
	minProbes      = 5
	minQuickProbes = 2
)

const (
	quickProbeTime           = 5 * time.Millisecond // the longest that a look takes on an idle machine
	busyMachineTimeoutFactor = 4                    // on a busy machine, a check may wait this many times as long as planned
)

// awaitCheck polls a check. It gives up when d has passed both on the lab's clock and
// in real time: a faster lab clock does not make the nodes compute faster.
//
// On the lab's clock, only the planned pauses between looks count, and looks that got no answer. After a slow look the pause counts for less:
// if nodes need ten times as long to answer, they also need longer for whatever the check waits for.
func (r *Run) awaitCheck(ctx context.Context, c Check, d time.Duration) (string, error) {
	clock, minimum := r.Lab.Clock(), minProbes
	if d == 0 {
		minimum = minQuickProbes
	}
	from, wall, spent := clock.Now(), time.Now(), time.Duration(0)
	var lastSeen string
	var lastErr error
	for looks := 1; ; looks++ {
		began := clock.Now()
		seen, err := r.probeCheck(ctx, c)
		if stopped := labclock.ContextErr(ctx); stopped != nil { // this look was cut short, and says nothing about the nodes
			return lastSeen, errors.Join(lastErr, stopped)
		}
		if err == nil {
			return seen, nil
		}
		lastSeen, lastErr = seen, err
		if c.Lost != nil && c.Lost(r) {
			return seen, err
		}
		now := clock.Now()
		probe := now.Sub(began)
		if probe >= probeTimeout {
			spent += probe
		}
		over := spent >= d || now.Sub(from) >= busyMachineTimeoutFactor*d
		if looks >= minimum && over && time.Since(wall) >= d {
			return seen, err
		}
		pause := min(max(now.Sub(from)/20, pollInterval), maxPollInterval)
		if e := clock.Sleep(ctx, pause); e != nil {
			return seen, errors.Join(err, e)
		}
		spent += time.Duration(float64(pause) * float64(quickProbeTime) / float64(max(quickProbeTime, probe)))
	}
}

// retry retries f a few times when it fails, because a node on a busy machine may answer late.
func (r *Run) retry(ctx context.Context, f func() error) error {
	const tries, every = 5, time.Second
	err := f()
	for try := 1; err != nil && try < tries && r.Sleep(ctx, every) == nil; try++ {
		err = f()
	}
	return err
}

func (r *Run) probeCheck(ctx context.Context, c Check) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	return c.Probe(ctx, r)
}

// Wire opens a raw connection to a node, as a new client.
func (r *Run) Wire(ctx context.Context, id string) (*wire.Conn, error) {
	n, err := r.Node(id)
	if err != nil {
		return nil, err
	}
	return r.WireAddr(ctx, n.Addr())
}

// WireAddr opens a raw connection to an address on the lab's network.
func (r *Run) WireAddr(ctx context.Context, addr string) (*wire.Conn, error) {
	return r.wireFor(ctx, addr, nil)
}

// wireFor opens a raw connection for one command, or for any if that is nil.
func (r *Run) wireFor(ctx context.Context, addr string, command []string) (*wire.Conn, error) {
	if err := refuseWhilePeeking(ctx, command); err != nil {
		return nil, err
	}
	r.tracer.Load().addSource(FromWire)
	return wire.Dial(ctx, r.dial, addr)
}

func (r *Run) dial(ctx context.Context, _, addr string) (net.Conn, error) {
	return r.Lab.Parts().Clients.Dial(ctx, lab.ClientEnd, addr)
}

// Ask sends one command on a new raw connection and returns the reply. An error reply is a value, not an error.
func (r *Run) Ask(ctx context.Context, id string, args ...string) (resp.Value, error) {
	reply, err := r.ask(ctx, id, args)
	r.tracer.Load().addRawCall(ctx, id, args, reply, err)
	return reply, err
}

// AskOn is like Ask on the caller's own connection to the node, for commands that depend on earlier ones.
func (r *Run) AskOn(ctx context.Context, c *wire.Conn, id string, args ...string) (resp.Value, error) {
	reply, err := c.Do(args...)
	r.tracer.Load().addRawCall(ctx, id, args, reply, err)
	return reply, err
}

func (r *Run) ask(ctx context.Context, id string, args []string) (resp.Value, error) {
	n, err := r.Node(id)
	if err != nil {
		return resp.Value{}, err
	}
	c, err := r.wireFor(ctx, n.Addr(), args)
	if err != nil {
		return resp.Value{}, err
	}
	defer func() { _ = c.Close() }()
	return c.Do(args...)
}

// Measure records a measured value and shows it to the learner under a name in each language.
func (r *Run) Measure(en, zh string, value any) {
	t := r.tracer.Load()
	t.record(func() { t.trace.hasMeasured = true })
	m, news := r.recordMeasure(en, zh, value, false)
	if !news {
		return // a check looked again and saw the same: more events would push out those of the lab
	}
	r.Lab.Note("", view.EventMeasure, m.Name.In(r.Lang)+": "+m.Value, nil)
	r.notifyProgress(Progress{Kind: Measured, Step: m.Step, Measure: &m})
}

// Show is like Measure but for values that change all the time: it shows the latest value and logs no event. A bad value stands out.
func (r *Run) Show(en, zh string, value any, bad bool) { r.recordMeasure(en, zh, value, bad) }

func (r *Run) recordMeasure(en, zh string, value any, bad bool) (m Measure, news bool) {
	m = Measure{Step: r.stepName(), Name: T(en, zh), Value: formatValue(value), Bad: bad}
	return m, r.Values.storeMeasure(m)
}

// formatValue returns a measured or stored value as learners read it.
func formatValue(value any) string {
	if d, ok := value.(time.Duration); ok {
		value = d.Round(displayPrecision(d))
	}
	return fmt.Sprint(value)
}

// displayPrecision returns the precision at which to show a duration: nobody needs the microseconds of a second.
func displayPrecision(d time.Duration) time.Duration {
	if d >= time.Second {
		return 10 * time.Millisecond
	}
	return 10 * time.Microsecond
}

// Seconds formats a duration for what a check saw: "2.5 s".
func Seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }

func (r *Run) stepName() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.currentStep
}

func (r *Run) enterStep(step string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.currentStep = step
}

func (r *Run) notifyProgress(p Progress) {
	if r.onProgress != nil {
		r.onProgress(p)
	}
}

func (r *Run) closeConsoles() {
	r.mu.Lock()
	cs := r.consolesByNode
	r.consolesByNode = nil
	r.mu.Unlock()
	for _, c := range cs {
		_ = c.Close()
	}
}
