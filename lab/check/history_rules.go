// Package check has ready-made checks for a program that runs under faults: no acknowledged write is lost, nothing runs twice, a lock has one holder, reads
// don't go back in time, and the program answers again soon. The test records what the program does in a [History], which fails the test when a rule is broken:
//
//	h := check.New(t)
//	for _, id := range ids {
//		if s.Place(ctx, id) == nil {
//			h.Acked(id)
//		}
//	}
//	l.Settle(t)
//	h.NoneLost(func(id string) (bool, error) { return s.Has(ctx, id) })
//
// Package linear checks whole histories of operations with Porcupine.
package check

import (
	"fmt"
	"runtime"
	"sync"
	"testing"
	"time"

	"redislab/lab/internal/clients/history"
)

// History records what a program has done in one test. It is safe for concurrent use. It reports each rule once, when it is first broken.
type History struct {
	t     testing.TB
	rules *history.History

	mu                 sync.Mutex
	versionsByKey      map[string]int64
	reportedViolations map[history.Rule]bool
}

// New returns an empty history.
func New(t testing.TB) *History {
	return &History{t: t, rules: history.Of(t).Branch(), versionsByKey: map[string]int64{}, reportedViolations: map[history.Rule]bool{}}
}

// reportViolation reports that a rule is broken. The caller holds the lock.
func (h *History) reportViolation(rule history.Rule, err error) {
	h.t.Helper()
	if !h.reportedViolations[rule] {
		h.reportedViolations[rule] = true
		h.t.Errorf("%v", err)
	}
}

// Acked records that the program has told its caller that a write is done. id names the write for [History.NoneLost].
func (h *History) Acked(id string) { h.rules.Acked(history.Write{id}) }

// NothingAcked is what NoneLost logs if it has nothing to look for. That can happen under faults. If it happens without them, a search refuses to begin.
const NothingAcked = "no write was acknowledged, so none could be lost"

// NoneLost fails the test unless has returns true for each acknowledged write. Call it after the lab's Settle.
// If [History.Acked] got no write, NoneLost looks for those that the Acked of the lab's ledger got.
func (h *History) NoneLost(has func(id string) (bool, error)) {
	h.t.Helper()
	acked := h.rules.Writes()
	if len(acked) == 0 {
		acked = history.Of(h.t).LedgerWrites()
	}
	if len(acked) == 0 {
		h.t.Log(NothingAcked)
	}
	lost, err := history.Missing(acked, func(w history.Write) (bool, error) { return has(w[0]) })
	if err == nil && len(lost) > 0 {
		err = h.rules.Report(history.Loss(lost, len(acked)))
	}
	if err != nil {
		h.t.Errorf("%v", err)
	}
}

// Ran records that something has taken effect, such as a job or a payment. The test fails if the same id has taken effect before.
func (h *History) Ran(id string) {
	h.t.Helper()
	h.mu.Lock()
	defer h.mu.Unlock()
	if err := h.rules.Ran(id); err != nil {
		h.reportViolation(history.RanTwice, err)
	}
}

// Hold records that a holder works under a lock, until it calls release. The test fails if another holder does so too.
func (h *History) Hold(lock, holder string) (release func()) {
	h.t.Helper()
	h.mu.Lock()
	defer h.mu.Unlock()
	if err := h.rules.Hold(lock, holder); err != nil {
		h.reportViolation(history.TwoHolders, err)
		return func() {}
	}
	return sync.OnceFunc(func() { h.rules.Release(lock, holder) })
}

// Wrote records that a write of a key was acknowledged. Later writes of the key must have higher versions.
func (h *History) Wrote(key string, version int64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.versionsByKey[key] = max(h.versionsByKey[key], version)
}

// Read calls read, which returns the version of a key, or 0 if there is none. The test fails if a higher version was written or read before this read began. A
// read that fails breaks no rule; Read returns its error.
func (h *History) Read(key string, read func() (version int64, err error)) error {
	h.t.Helper()
	h.mu.Lock()
	known := h.versionsByKey[key]
	h.mu.Unlock()
	version, err := read()
	if err != nil {
		return err
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if version < known {
		err := fmt.Errorf("a read of %s went back in time: it returned version %d after version %d", key, version, known)
		h.reportViolation(history.StaleRead, h.rules.Report(history.Violation{Rule: history.StaleRead, IDs: []string{key}, Err: err}))
	}
	h.versionsByKey[key] = max(h.versionsByKey[key], version)
	return nil
}

// AnswersWithin returns a function that calls an operation of the program, and returns its error. The test fails if operations fail or hang for longer than limit,
// with none that works in between.
func (h *History) AnswersWithin(limit time.Duration) (try func(operation func() error) error) {
	var failing, worked time.Time // since when operations fail, zero if the last one worked; when one last worked
	return func(operation func() error) error {
		h.t.Helper()
		began := time.Now()
		err := operation()
		h.mu.Lock()
		defer h.mu.Unlock()
		if failing.IsZero() {
			if failing = began; worked.After(began) {
				failing = worked
			}
		}
		if without := time.Since(failing); without > limit {
			late := fmt.Errorf("the program has not answered for %s, longer than %s; the last error: %v", without.Round(time.Millisecond), limit, err)
			h.reportViolation(history.NoAnswer, h.rules.Report(history.Violation{Rule: history.NoAnswer, Err: late}))
		}
		if err == nil {
			failing, worked = time.Time{}, time.Now()
		}
		return err
	}
}

// blockedGrace lets a late operation end by its own timeouts, since its error says more than "it blocks".
const blockedGrace = 30 * time.Second

// RecoversWithin calls an operation of the program until it succeeds. The test fails if that takes longer than limit. Call it after the
// lab's WaitRecovered, and before Settle. If an operation still blocks 30 seconds after the limit, the test ends.
//
// To check a subscriber or a worker, pass an operation that sends a new message, and fails unless the message
// arrives.
func (h *History) RecoversWithin(limit time.Duration, operation func() error) {
	h.t.Helper()
	const name = "the program"
	own := h.rules.Branch()
	own.Expect(name, limit)
	defer own.GiveUp() // the operation may end the test
	var err error
	returned := finishesWithin(limit+blockedGrace, func() {
		for err = operation(); err != nil && own.HasDeadline(); err = operation() {
			time.Sleep(min(limit/20, time.Second))
		}
	})
	if !returned {
		h.t.Fatalf("%v; its operation has not returned after %s", own.Works(name), limit+blockedGrace)
	}
	if late := own.Works(name); late != nil && err != nil {
		h.t.Errorf("%v; the last error: %v", late, err)
	} else if late != nil {
		h.t.Errorf("%v", late)
	}
}

// finishesWithin runs f, and reports whether it has returned in time. If f ends its goroutine, as t.Fatal does, the
// caller's ends too.
func finishesWithin(limit time.Duration, f func()) bool {
	hasReturned := make(chan bool, 1)
	go func() {
		isReturn := false
		defer func() { hasReturned <- isReturn }()
		f()
		isReturn = true
	}()
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case isReturn := <-hasReturned:
		if !isReturn {
			runtime.Goexit()
		}
		return true
	case <-timer.C:
		return false
	}
}
