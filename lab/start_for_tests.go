package lab

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"redislab/lab/internal/goredis"
)

// startTimeout is how long Run waits for a topology. It is far more than any backend needs.
const startTimeout = 2 * time.Minute

// slowStartLogDelay is how long Run waits before the test's log says what is missing.
const slowStartLogDelay = 5 * time.Second

// printedWarnings has the warnings that this process has printed. A hundred tests on one server need only one.
var printedWarnings sync.Map

// warnOnce prints a warning on standard error, since go test hides the log of a test that passes.
func warnOnce(text string) {
	if _, printed := printedWarnings.LoadOrStore(text, true); !printed && text != "" {
		fmt.Fprintln(os.Stderr, "redislab: warning:", text)
	}
}

// Run starts a topology for a test and closes it when the test ends. It returns when every node accepts connections and every replica is
// in sync:
//
//	l := lab.Run(t, lab.OneToMany(2), inproc.New())
//
// If the test fails, its log shows the lab's last events, the end of each node's log, and what go-redis has logged in the meantime. While a
// test has a lab, go-redis does not log to standard error.
//
// If a node panics, only that node ends, as if it were killed, and the test fails with the node's report. After DEBUG SEGFAULT and the
// like, which ask for a crash, the test continues.
//
// Run warns on standard error if a real server is newer than any that the lab knows, and if [Lab.CheckEvents] fails at the end.
//
// Package inproc has the same function with its backend already chosen: inproc.Run(t, lab.OneToMany(2)).
func Run(t testing.TB, topology Topology, b Backend, opts ...Option) *Lab {
	t.Helper()
	limit := startTimeout
	if b != nil && !b.Capabilities().SimulatedTime {
		limit = limitToDeadline(t, startTimeout)
	}
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	l, err := Start(ctx, topology, b, opts...)
	if err != nil {
		t.Fatal(err)
	}
	l.test = t
	warnOnce(b.Capabilities().Warning().En)
	stopCapture := goredis.CaptureLog(slices.Collect(maps.Keys(l.idsByAddr())))
	t.Cleanup(func() {
		l.crashes.failTest(t)
		for _, a := range l.cannedAnswers.Unused() {
			t.Log("this never happened: " + a)
		}
		for _, r := range l.Refusals() {
			t.Log("a node refused the scenario's " + r.String())
		}
		for _, name := range l.clientNames.neverConnected() {
			t.Log("no client called " + name + " has connected, so faults on its links had no effect")
		}
		if b.Capabilities().RealRedis {
			if err := l.CheckEvents(l.ctx); err != nil {
				warnOnce(t.Name() + ": don't rely on the lab's events: " + err.Error())
			}
		}
		if clients := stopCapture(); t.Failed() {
			t.Log(l.failureReport(clients))
		}
		if err := l.Close(); err != nil {
			t.Error(err)
		}
		l.crashes.failTest(t)
	})
	if !b.Capabilities().SimulatedTime {
		l.waitingTest = t
	}
	err = l.WaitReady(ctx)
	l.waitingTest = nil
	if err != nil {
		t.Fatal(err)
	}
	return l
}
