package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"runtime/debug"
	"slices"
	"sync"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/adopt"
	"redislab/lab/internal/clients/idle"
	"redislab/lab/internal/clients/story"
	"redislab/lab/internal/clients/tap"
	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/internal/runtime/simtime"
	"redislab/lab/say"
	"redislab/lab/view"
)

// ClientName is the name by which faults and stories know the swept client.
const ClientName = "client-swept"

// Case is one run of a sweep's body: without faults, or with one fault at one command.
type Case struct {
	t   *testing.T
	lab *lab.Lab
	attempt

	client   *client
	trigger  *trigger
	checks   checks
	journal  journal
	gateways gateways
	watcher  *idle.Watcher
	rival    func() <-chan struct{} // starts the rival once, and returns a channel that is closed at its end; may be nil

	subscriptions subscriptions

	applied  chan struct{} // closed when the fault has been played, though not repaired
	returned chan struct{} // closed when the operation has returned
	faults   sync.WaitGroup
	aborted  context.Context // ends, with the reason, when the case can't be judged
	abort    context.CancelCauseFunc

	// Only for the test's goroutine:
	hasRun  bool
	outcome outcome
}

func newCase(t *testing.T, l *lab.Lab, a attempt) *Case {
	c := &Case{t: t, lab: l, attempt: a, client: newClient(t.Context()), watcher: idle.Of(t)}
	c.applied, c.returned = make(chan struct{}), make(chan struct{})
	c.trigger = &trigger{strike: a.strike, maxCommands: a.settings.maxCommands}
	c.trigger.strikesMessages = a.settings.strikesMessages()
	c.aborted, c.abort = context.WithCancelCause(context.Background())
	c.journal.operationTag = simtime.NewTag("operation")
	c.watcher.OnAdd(c.journal.follow)
	l.Parts().Clients.ConnectThrough(c.Dialer)
	return c
}

type dialFunc = func(ctx context.Context, network, addr string) (net.Conn, error)

// Dialer returns the dialer for the client that runs the operation. The sweep strikes only its connections, and only
// during [Case.Run]. That client dies in some cases, so give checks and the rival another one, with lab.Lab.Dialer.
//
// Only a failover client, a constructor that sends a command, and other libraries need it. lab.Lab.Adopt connects any
// other go-redis client in the same way, and keeps it as in production.
func (c *Case) Dialer() func(ctx context.Context, network, addr string) (net.Conn, error) {
	return c.sweptDialer(pointReader{})
}

// sweptDialer gives each connection a copy of reader.
func (c *Case) sweptDialer(reader pointReader) dialFunc {
	dial := c.lab.Dialer(ClientName)
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		if c.client.hasDied() {
			c.checks.noteDeadDial()
			return nil, &net.OpError{Op: "dial", Net: "tcp", Err: adopt.ErrKilled}
		}
		c.client.awaitDials()
		conn, err := dial(ctx, network, addr)
		if tapped, ok := adopt.Unguarded(conn).(*tap.Conn); ok { // the lab taps every connection to Redis
			c.watch(tapped, reader)
			c.client.add(tapped)
		}
		return conn, err
	}
}

// Fault returns the fault of this case, or "" in a run without faults.
func (c *Case) Fault() Fault {
	c.checks.noteQuestion()
	return c.fault()
}

func (c *Case) fault() Fault {
	if c.strike == nil {
		return ""
	}
	return c.strike.kind.name
}

// ClientDied reports whether the fault has killed the client. A real client would have done nothing from then on.
//
// A killed client can't reach Redis, but its code runs on, because Go can't stop a goroutine.
func (c *Case) ClientDied() bool {
	c.checks.noteQuestion()
	return c.client.hasDied()
}

// Run runs the operation under the case's fault, and returns its error. Before Run returns, the lab has recovered and
// the rival has ended. That takes time, in which keys may expire. The context ends if the client dies, and at the
// fault [CancelContext].
//
// To sweep a worker, start it before Run, with the swept client. In the operation, push a job and give the worker time
// to run it. If the worker already waits in BRPOP, the fault happens when the reply comes. A subscriber needs
// [WithLostMessages].
func (c *Case) Run(operation func(ctx context.Context) error) error {
	c.t.Helper()
	if c.hasRun {
		c.giveUp("call Case.Run once: to sweep several calls, make them all in its function")
	}
	c.hasRun = true
	c.awaitDeliveries()
	c.prepare()
	c.trigger.setArmed(true)
	c.journal.setInOperation(true)
	var err error
	run := func() { err = operation(c.client.ctx) }
	c.await("the operation", c.start(func() { c.journal.operationTag.Do(c.t.Context(), run) }))
	c.awaitDeliveries()
	c.letOthersRun() // the operation may have left its last command to another goroutine
	c.trigger.setArmed(false)
	c.journal.setInOperation(false)
	close(c.returned)
	c.faults.Wait()
	c.endIfAborted()
	if c.strike == nil {
		c.judgeCalmRun(err)
	}
	if c.rival != nil {
		c.finishRival()
	}
	c.settle()
	c.checks.begin()
	c.lab.Parts().Fleet.Publish("", view.EventChecking, say.Textf("the test's checks begin", "测试开始检查"), nil)
	return err
}

// judgeCalmRun ends the test if the run without faults gives the sweep nothing to work on.
func (c *Case) judgeCalmRun(err error) {
	c.t.Helper()
	commands, refusal := c.trigger.commands(), c.trigger.loginRefusal()
	isUnauthorized := slices.ContainsFunc(commands, func(p point) bool { return isLoginError(p.refusal) })
	hasWorked := slices.ContainsFunc(commands, func(p point) bool { return p.refusal == "" })
	operation := c.journal.ofOperation()
	c.outcome.scriptUse, c.outcome.hasMessages = scriptUseOf(operation), c.trigger.sawMessages()
	mistake, isBroken := fatalMistake(operation, err)
	refused, isRefused := refusedWrite(operation)
	ignored := lists.First(operation, func(e exchange) bool { return e.isMistake() && !e.lacksScript() })
	switch {
	case isUnauthorized, refusal != "" && len(commands) == 0:
		c.giveUp("Redis refuses the client's login: " + refusal + "\nGive the client the lab's password")
	case c.trigger.strikesMessages && !c.outcome.hasMessages && !isBroken:
		c.giveUp(noMessages + errorNote(err))
	case len(commands) == 0:
		c.giveUp(c.noCommands() + errorNote(err))
	case isBroken:
		c.giveUp(fmt.Sprintf("even without faults, the operation fails at %s: %s\nCorrect that command or script",
			story.CommandText(mistake.Command), mistake.failure))
	case isRefused && c.lab.Parts().Audit.IsStrict():
		c.giveUp(fmt.Sprintf("even without faults, the operation writes nothing, and %s gets: %s\nCorrect the set-up",
			story.CommandText(refused.Command), refused.failure))
	case err != nil:
		c.outcome.remark = fmt.Sprintf("the operation returns the error %q", err)
	case !hasWorked:
		c.outcome.remark = fmt.Sprintf("every command gets an error, such as %q", commands[0].refusal)
	case ignored.isMistake():
		c.outcome.remark = fmt.Sprintf("%s gets the error %q", story.CommandText(ignored.Command), ignored.failure)
	}
}

func (c *Case) noCommands() string {
	if c.outcome.hasMessages {
		return "the client only receives messages during the operation. To lose them, add sweep.WithLostMessages()"
	}
	text := "the operation has sent no command that the sweep can strike. " +
		"Pass its go-redis client to l.Adopt without a Dialer, or give it c.Dialer()"
	if c.settings.inRealTime() {
		text += ", c.Addresses() or c.Env()"
	} else {
		text += "\nIf it takes only an address, use c.Addresses(), and " + simtime.SweepInRealTime
	}
	return text
}

func errorNote(err error) string {
	if err == nil {
		return ""
	}
	return "\nThe operation's error: " + err.Error()
}

// errFailed aborts a case whose test has failed, or was skipped, in another goroutine.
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
	limit, remedy := c.settings.timeLimit, "sweep.TimeLimit"
	if c.settings.inRealTime() {
		limit = lifetime.LimitToDeadline(c.t, limit)
	}
	if limit < c.settings.timeLimit {
		limit, remedy = limit.Truncate(time.Second), "go test -timeout"
	}
	select {
	case <-done:
	case <-c.aborted.Done():
	case <-time.After(limit):
		c.abort(fmt.Errorf("%s has not returned after %s. "+
			"Give its client a read timeout and its retries an end, or raise %s", who, limit, remedy))
	}
	if c.aborted.Err() != nil && c.settings.inRealTime() {
		defer awaitExit(done)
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
	if errors.Is(reason, errFailed) && c.t.Skipped() {
		c.t.SkipNow()
	}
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
	o, fault := c.outcome, c.trigger.result()
	o.hasRun, o.miss, o.commands, o.namesakes = true, cmp.Or(fault.miss, o.miss), c.trigger.commands(), fault.namesakes
	o.writes, o.loaded = c.journal.sweptWrites(), c.scripts
	o.unswept, o.allWrites = c.unsweptWrites(o.writes), c.journal.operationsWrites()
	o.softenings, o.checksUseClient = c.lab.Softenings(), c.checks.haveSentCommands()
	o.hasChild, o.hasOtherChild = c.gateways.hasChild.Load(), c.gateways.hasOtherChild.Load()
	o.server = cmp.Or(c.lab.Backend().Capabilities().Server, c.lab.Backend().Name())
	if c.t.Skipped() {
		o.miss = skipped
	} else if c.client.hasDied() && c.checks.haveUsedDeadClient(c.attempt) {
		o.miss = deadClientUsed
	}
	switch {
	case !c.t.Failed() && !c.hasRun && c.strike == nil:
		c.t.Error(notJudged + "the test has not called Case.Run")
	case !c.t.Failed(), o.isNotJudged && c.strike == nil:
	case c.strike == nil && len(c.scripts) > 0:
		logPlain(c.t, "The test fails without any fault if the nodes have the operation's scripts from the start.")
	case c.strike == nil:
		logPlain(c.t, "The test fails without any fault.")
	case fault.miss == notReached:
		logPlain(c.t, "The test has failed before any fault. Does it keep state from one case to the next?")
	default:
		logPlain(c.t, fmt.Sprintf("The fault, at %s: %s.", fault.node, fault.text.En))
		if o.miss != "" {
			logPlain(c.t, "Note: "+o.miss.Error()+".")
		}
	}
	return o
}
