// Package clients connects go-redis and other clients to a lab, and follows what they experience: the nodes' own
// clients, adopted ones, observers, loads, the ledger of writes, and a simulated test's story.
//
// The other parts take a [Part] through an interface that names no go-redis client and no redis.Options. Each package
// that can reach those types adds five seconds to a user's first go test, because the compiler writes their methods
// anew.
package clients

import (
	"context"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"redislab/lab/internal/clients/adopt"
	"redislab/lab/internal/clients/history"
	"redislab/lab/internal/clients/idle"
	"redislab/lab/internal/clients/story"
	"redislab/lab/internal/faults/slotproxy"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/faults"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/runtime/simtime"
	"redislab/lab/view"
)

// Part holds the clients of one lab.
type Part struct {
	fleet  *fleet.Fleet
	audit  *audit.Part
	faults *faults.Part

	nodeClients sync.Map // a *nodeClients for each *fleet.Node
	adopted     adopt.Clients
	newDialer   atomic.Pointer[func() adopt.Dialer] // see ConnectThrough
	observers   observerSet
	redirects   view.RedirectLog
	ledger      atomic.Pointer[Ledger]
	story       atomic.Pointer[testStory] // nil unless the lab runs a simulated test

	proxyMu sync.Mutex
	proxy   *slotproxy.Proxy // nil unless it runs

	mu     sync.Mutex // held while a load starts or ends
	closed bool
}

// New returns the part for a fleet.
func New(fl *fleet.Fleet, a *audit.Part, f *faults.Part) *Part {
	p := &Part{fleet: fl, audit: a, faults: f}
	p.ledger.Store(new(Ledger))
	return p
}

// Ledger returns the lab's account of stamped writes.
func (p *Part) Ledger() *Ledger { return p.ledger.Load() }

// History returns the ledger's history of operations.
func (p *Part) History() *history.History { return p.Ledger().History() }

// BeginClose makes the part refuse new loads.
func (p *Part) BeginClose() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = true
}

type dialFunc = func(ctx context.Context, network, addr string) (net.Conn, error)

// closeWithLab makes Lab.Close close c, and returns c.
func closeWithLab[C io.Closer](p *Part, c C) C {
	p.fleet.Life.AddCloser(c)
	return c
}

// testStory follows a simulated test or a sweep's case from the moment when its lab is ready.
type testStory struct {
	transcript *story.Transcript
	activity   *simtime.Activity
	watcher    *idle.Watcher // only in real time
	began      time.Time
	firstSeq   uint64
}
