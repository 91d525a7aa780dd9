package lab

import (
	"context"
	"testing"
	"time"
)

// startLimit is how long Run waits for a topology. It is far more than any backend needs.
const startLimit = 2 * time.Minute

// quietFor is how long Run waits before the test's log says what is missing.
const quietFor = 5 * time.Second

// Run starts a topology for a test and closes it when the test ends. It returns when every node accepts connections and every replica is
// in sync:
//
//	l := lab.Run(t, lab.OneToMany(2), inproc.New())
//
// If the test fails, its log shows the lab's last events, the end of each node's log, and what go-redis has logged meanwhile. While a
// test has a lab, go-redis does not log to standard error.
//
// If a node panics, only that node ends, as if it were killed, and the test fails with the node's report. After DEBUG SEGFAULT and the
// like, which ask for a crash, the test goes on.
//
// Package inproc has the same function with its backend already chosen: inproc.Run(t, lab.OneToMany(2)).
func Run(t testing.TB, topology Topology, b Backend, opts ...Option) *Lab {
	t.Helper()
	limit := startLimit
	if b != nil && !b.Capabilities().SimulatedTime {
		limit = inTime(t, startLimit)
	}
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	l, err := Start(ctx, topology, b, opts...)
	if err != nil {
		t.Fatal(err)
	}
	l.test = t
	redisLog.follow(l)
	t.Cleanup(func() {
		l.crashes.fail(t)
		for _, a := range l.answers.unused() {
			t.Log("this never happened: " + a)
		}
		for _, r := range l.Refusals() {
			t.Log("a node refused the scenario's " + r.String())
		}
		for _, name := range l.names.missing() {
			t.Log("no client called " + name + " has connected, so faults on its links had no effect")
		}
		if clients := redisLog.leave(l); t.Failed() {
			t.Log(l.account(clients))
		}
		if err := l.Close(); err != nil {
			t.Error(err)
		}
		l.crashes.fail(t)
	})
	if !b.Capabilities().SimulatedTime {
		l.waiting = t
	}
	err = l.WaitReady(ctx)
	l.waiting = nil
	if err != nil {
		t.Fatal(err)
	}
	return l
}
