package sweep

import (
	"context"
	"errors"
	"fmt"
	"net"
	"runtime/debug"
	"sync"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/internal/tap"
	"redislab/lab/say"
	"redislab/lab/view"
)

// ClientName is the name by which faults and stories know the swept client.
const ClientName = "client-swept"

// Case is one run of a sweep's body: without faults, or with one fault at one command.
type Case struct {
	t        *testing.T
	lab      *lab.Lab
	settings settings
	strike   *strike // nil without faults

	client  *client
	trigger *trigger
	rival   func() <-chan struct{} // starts the rival once, and returns a channel that is closed at its end; may be nil

	returned chan struct{} // closed when the operation has returned
	faults   sync.WaitGroup
	aborted  context.Context // ends, with the reason, when the case can't be judged
	abort    context.CancelCauseFunc

	// Only for the test's goroutine:
	hasRun            bool
	outcome           outcome
	dialsBeforeChecks int // of a dead client
}

func newCase(t *testing.T, l *lab.Lab, s settings, at *strike) *Case {
	c := &Case{t: t, lab: l, settings: s, strike: at, client: newClient(t.Context()), returned: make(chan struct{})}
	c.trigger = &trigger{strike: at, maxCommands: s.maxCommands, progress: notReached}
	c.aborted, c.abort = context.WithCancelCause(context.Background())
	return c
}

// Dialer returns the dialer for the client that runs the operation. The sweep strikes only its connections, and only
// during [Case.Run]. That client dies in some cases, so give checks and the rival another one, with lab.Lab.Dialer.
func (c *Case) Dialer() func(ctx context.Context, network, addr string) (net.Conn, error) {
	dial := c.lab.Dialer(ClientName)
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		if err := c.client.checkAlive(); err != nil {
			return nil, err
		}
		conn, err := dial(ctx, network, addr)
		if tapped, ok := conn.(*tap.Conn); ok { // the lab taps every connection to Redis
			c.watch(tapped)
			c.client.add(tapped)
		}
		return conn, err
	}
}

// Rival sets what a second client does. Call it before [Case.Run]. The rival runs exactly once in each case: at the
// command if the fault is a rival's, and otherwise after the operation and the repairs. It may block, as on a lock that
// the operation holds: the operation then goes on after a second.
func (c *Case) Rival(f func(ctx context.Context)) {
	c.t.Helper()
	if c.hasRun || c.rival != nil {
		c.giveUp("call Case.Rival once, before Case.Run")
	}
	c.rival = sync.OnceValue(func() <-chan struct{} { return c.start(func() { f(c.t.Context()) }) })
}

// Fault returns the fault of this case, or "" in a run without faults.
func (c *Case) Fault() Fault {
	if c.strike == nil {
		return ""
	}
	return c.strike.kind.name
}

// ClientDied reports whether the fault has killed the client. A real client would have done nothing from then on.
func (c *Case) ClientDied() bool {
	isDead, _ := c.client.state()
	return isDead
}

// Run runs the operation under the case's fault, and returns its error. Before Run returns, the lab has recovered and
// the rival has ended. That takes simulated time, in which keys may expire. The context ends if the client dies.
func (c *Case) Run(operation func(ctx context.Context) error) error {
	c.t.Helper()
	if c.hasRun {
		c.giveUp("call Case.Run once: to sweep several calls, make them all in its function")
	}
	c.hasRun = true
	c.prepare()
	c.trigger.setArmed(true)
	var err error
	c.await("the operation", c.start(func() { err = operation(c.client.ctx) }))
	letOthersRun() // the operation may have left its last command to another goroutine
	c.trigger.setArmed(false)
	close(c.returned)
	c.faults.Wait()
	c.endIfAborted()
	if c.strike == nil && len(c.trigger.commands()) == 0 {
		c.giveUp(noCommands(err))
	}
	if c.rival != nil {
		began := time.Now()
		c.await("the rival", c.rival())
		c.outcome.hasRival, c.outcome.rivalWaits = true, time.Now().After(began)
	}
	_, c.dialsBeforeChecks = c.client.state()
	c.lab.NoteText("", view.EventChecking, say.Textf("the test's checks begin", "测试开始检查"), nil)
	return err
}

func noCommands(err error) string {
	text := "the operation has sent no command that the sweep can strike. Give its client the dialer from Case.Dialer"
	if err != nil {
		text += ". The operation's error: " + err.Error()
	}
	return text
}

// errFailed aborts a case whose test has failed in another goroutine.
var errFailed = errors.New("the test has failed")

// start runs the user's code in a goroutine, since the test's own must be able to give up on it.
func (c *Case) start(f func()) <-chan struct{} {
	done := make(chan struct{})
	go func() {
		hasReturned := false
		defer close(done)
		defer func() {
			reason := recover()
			if reason != nil {
				c.t.Errorf("panic: %v\n%s", reason, debug.Stack())
			}
			if !hasReturned { // also after t.Fatal
				c.abort(errFailed)
			}
		}()
		f()
		hasReturned = true
	}()
	return done
}

func (c *Case) await(who string, done <-chan struct{}) {
	c.t.Helper()
	select {
	case <-done:
	case <-c.aborted.Done():
	case <-time.After(c.settings.timeLimit):
		c.abort(fmt.Errorf("%s has not returned after %s of simulated time. "+
			"Give its client a read timeout and its retries an end, or raise sweep.TimeLimit", who, c.settings.timeLimit))
	}
	c.endIfAborted()
}

func (c *Case) endIfAborted() {
	c.t.Helper()
	reason := context.Cause(c.aborted)
	if reason == nil {
		return
	}
	c.trigger.setArmed(false)
	c.client.kill()
	c.faults.Wait()
	if errors.Is(reason, errFailed) {
		c.t.FailNow()
	}
	c.giveUp(reason.Error())
}

func (c *Case) giveUp(reason string) {
	c.t.Helper()
	c.outcome.isNotJudged = true
	c.t.Fatal(notJudged + reason)
}

// finish returns the outcome once the body has ended. If the case has failed, it logs which case that was.
func (c *Case) finish() outcome {
	c.abort(nil)
	o := c.outcome
	progress, text := c.trigger.result()
	o.progress, o.commands = progress, c.trigger.commands()
	o.isSoftened = c.lab.SoftenedDials() > 0
	_, deadDials := c.client.state()
	switch {
	case !c.t.Failed() && !c.hasRun && c.strike == nil:
		c.t.Error(notJudged + "the test has not called Case.Run")
	case !c.t.Failed(), o.isNotJudged && c.strike == nil:
	case c.strike == nil:
		logPlain(c.t, "The test fails without any fault.")
	case progress != struck:
		logPlain(c.t, "The test has failed before any fault. Does it keep state from one case to the next?")
	default:
		logPlain(c.t, fmt.Sprintf("The fault, at %s: %s.", c.strike.node, text.En))
		if deadDials > c.dialsBeforeChecks && errors.Is(context.Cause(c.aborted), context.Canceled) {
			logPlain(c.t, "The dead client was used after Case.Run. If a check did that, give the check another client.")
		}
	}
	return o
}
