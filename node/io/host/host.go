// Package host provides what every part of a node builds on: the execution lock, freezing and shutdown, the clock and timers, goroutines, logging,
// the network and events.
//
// Like Redis, a node is logically single-threaded. Any code that acts on it (a transport with input, a timer, a snapshot step, a reply from another
// server) runs "inside", which means that it holds the execution lock between Enter and Leave.
//
//	h, err := host.New(host.Config{Net: network, Clock: clock, Hooks: host.Hooks{…}})
//	h.Go(func() {
//		answer := ask(h.Context()) // outside: may block
//		if !h.Enter() {
//			return // the node has ended
//		}
//		defer h.Leave()
//		use(answer) // inside: nothing else runs, so this must not block
//	})
//
// This is the only way in, so all parts of a node freeze or stop at the same time.
//
// The manual doesn't show this package's names, so it promises nothing.
package host

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// Config configures a Host. The zero value uses the operating system's network and clock, and logs to standard output.
type Config struct {
	Net     Net
	Clock   Clock
	Log     LogConfig
	Observe func(Event)
	Hooks   Hooks
}

// Hooks are called when somebody enters or leaves the node, and when it ends. All but Gone run inside. Each may be nil.
type Hooks struct {
	Entered func(now time.Time)  // runs first; until Leave, everything happens at this time
	Leaving func()               // runs last
	Thawed  func()               // the node is no longer frozen: postponed work must be done before Leave
	Ended   func()               // runs once; closes what goroutines of the node may be waiting for
	Gone    func()               // after the end, when no goroutine is left; it runs outside
	Crashed func(panicValue any) // a goroutine of the node has panicked, and the node ends; see Crash
}

// Host holds what the parts of one node share.
type Host struct {
	*serverLog
	net             Net
	clock           Clock
	usesSystemClock bool // the clock is the system's
	observe         func(Event)
	hooks           Hooks
	recentEvents    recentEvents

	ctx        context.Context
	cancel     context.CancelFunc
	goroutines sync.WaitGroup
	done       chan struct{}
	err        error // valid once done is closed

	mu             sync.Mutex
	lockOwner      atomic.Uintptr // goroutine that has mu, as goroutineID returns it; 0 for none
	hasEagerWaiter atomic.Bool    // somebody waits in EnterEagerly
	delegation     delegation
	gate           chan struct{} // nil while callers may enter; otherwise closed when they should check again
	paused         bool          // by Pause
	freezeDepth    int           // calls of Freeze that are not undone yet
	admitsClients  bool          // clients may enter although freezeDepth > 0
	ended          bool
	timers         map[*Timer]bool
}

// New makes a host. It fails when the log file cannot be opened.
func New(cfg Config) (*Host, error) {
	h := &Host{
		net: cfg.Net, clock: cfg.Clock, observe: cfg.Observe, hooks: cfg.Hooks,
		done: make(chan struct{}), timers: map[*Timer]bool{},
	}
	if h.clock == nil {
		h.clock, h.usesSystemClock = SystemClock{}, true
	}
	if h.net == nil {
		h.net = &SystemNet{}
	}
	var err error
	if h.serverLog, err = openLog(cfg.Log, h.clock); err != nil {
		return nil, err
	}
	h.ctx, h.cancel = context.WithCancel(context.Background())
	return h, nil
}

// Enter takes the execution lock, waiting while the node is frozen. It returns false, without the lock, when the node has
// ended.
func (h *Host) Enter() bool { return h.enter(false) }

// EnterForClient is Enter for code that brings a client's input or takes its output. It also gets in while a long command admits clients:
// see AdmitClients.
func (h *Host) EnterForClient() bool { return h.enter(true) }

// EnterEagerly is EnterForClient for a thread that clients wait for. The lock is usually free again sooner than a thread can sleep and wake
// up, so EnterEagerly spins for a while first.
func (h *Host) EnterEagerly() bool {
	if h.tryLock() {
		return h.waitWhileFrozen(true)
	}
	h.hasEagerWaiter.Store(true)
	for began := time.Now(); !h.tryLock(); {
		if time.Since(began) > maxSpinTime {
			h.lock()
			break
		}
	}
	h.hasEagerWaiter.Store(false)
	return h.waitWhileFrozen(true)
}

// HasEagerWaiter reports whether a thread that clients wait for is waiting for the lock. Background work should yield when this is true.
func (h *Host) HasEagerWaiter() bool { return h.hasEagerWaiter.Load() }

const maxSpinTime = 100 * time.Microsecond

func (h *Host) enter(client bool) bool {
	if !h.tryLock() {
		if h.holdsLock() {
			return false // deferred by a goroutine that has panicked inside: the node is about to end
		}
		h.lock()
	}
	return h.waitWhileFrozen(client)
}

// waitWhileFrozen blocks while the node is frozen. The caller must hold the lock. It returns false, without the lock, when the node has ended.
func (h *Host) waitWhileFrozen(client bool) bool {
	for {
		switch {
		case h.ended:
			h.unlock()
			return false
		case h.gate == nil || client && h.admitsClients && !h.paused:
			h.onEnter()
			return true
		}
		h.waitAtGate()
		h.lock()
	}
}

// waitAtGate releases the lock and waits until it is worth checking again whether the caller may enter. It waits on a channel rather than on the
// mutex, so that simulated time can advance meanwhile.
func (h *Host) waitAtGate() {
	gate := h.gate
	h.unlock()
	<-gate
}

func (h *Host) onEnter() {
	if h.hooks.Entered != nil {
		h.hooks.Entered(h.clock.Now())
	}
}

// Leave releases the lock. It may be deferred: if the caller panics, the node ends before anybody else enters.
func (h *Host) Leave() {
	if panicValue := recover(); panicValue != nil {
		h.Unwind(panicValue)
	}
	if h.hooks.Leaving != nil {
		h.hooks.Leaving()
	}
	h.unlock()
}

// Inspect runs fn inside even if the node is frozen or has ended. fn may only read.
func (h *Host) Inspect(fn func()) {
	h.lock()
	defer h.unlock()
	defer func() {
		if panicValue := recover(); panicValue != nil {
			h.Crash(panicValue)
		}
	}()
	fn()
}

// Go runs fn on a goroutine of the node. fn must return when Context ends or Enter returns false, because Done waits for it.
func (h *Host) Go(fn func()) {
	h.goroutines.Go(func() {
		defer h.RecoverPanic()
		fn()
	})
}

// Context returns a context that ends with the node.
func (h *Host) Context() context.Context { return h.ctx }

// End makes everything in the node stop, without waiting for it. It must be called inside.
func (h *Host) End(err error) {
	if h.ended {
		return
	}
	h.ended, h.err = true, err
	h.paused, h.freezeDepth = false, 0
	h.wakeWaiters()
	h.cancel()
	for t := range h.timers {
		t.Stop()
	}
	if h.hooks.Ended != nil {
		h.callIgnoringPanic(h.hooks.Ended)
	}
	go func() {
		h.goroutines.Wait()
		if h.hooks.Gone != nil {
			h.callIgnoringPanic(h.hooks.Gone)
		}
		h.serverLog.close()
		close(h.done)
	}()
}

// Ended reports whether the node has ended. It is called inside.
func (h *Host) Ended() bool { return h.ended }

// Kill ends the node from outside, even if it is frozen. It returns when nothing in the node runs any more.
func (h *Host) Kill() {
	h.lock()
	h.End(nil)
	h.unlock()
	<-h.done
}

// Done returns a channel that is closed when the node has ended and nothing in it runs any more.
func (h *Host) Done() <-chan struct{} { return h.done }

// Err returns the error that End was called with. It is valid once Done is closed.
func (h *Host) Err() error { return h.err }
