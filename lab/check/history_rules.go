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
	"sync"
	"testing"
	"time"

	"redislab/lab/internal/history"
)

// History records what a program has done in one test. It is safe for concurrent use. It reports each rule once, when it is first broken.
type History struct {
	t     testing.TB
	rules history.Rules

	mu                 sync.Mutex
	ackedIDs           []string
	versionsByKey      map[string]int64
	reportedViolations map[string]bool
}

// New returns an empty history.
func New(t testing.TB) *History {
	return &History{t: t, versionsByKey: map[string]int64{}, reportedViolations: map[string]bool{}}
}

// reportViolation reports that a rule is broken. The caller holds the lock.
func (h *History) reportViolation(rule, format string, args ...any) {
	h.t.Helper()
	if !h.reportedViolations[rule] {
		h.reportedViolations[rule] = true
		h.t.Errorf(format, args...)
	}
}

// Acked records that the program has told its caller that a write is done. id names the write for [History.NoneLost].
func (h *History) Acked(id string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.ackedIDs = append(h.ackedIDs, id)
}

// NothingAcked is what NoneLost logs if it has nothing to look for. That can happen under faults. If it happens without them, a search refuses to begin.
const NothingAcked = "no write was acknowledged, so none could be lost"

// NoneLost fails the test unless has returns true for each acknowledged write. Call it after the lab's Settle.
func (h *History) NoneLost(has func(id string) (bool, error)) {
	h.t.Helper()
	h.mu.Lock()
	acked := h.ackedIDs
	h.mu.Unlock()
	if len(acked) == 0 {
		h.t.Log(NothingAcked)
	}
	var lost []string
	for _, id := range acked {
		there, err := has(id)
		if err != nil {
			h.t.Errorf("looking for the acknowledged write %s: %v", id, err)
			return
		}
		if !there {
			lost = append(lost, id)
		}
	}
	if err := history.Loss(lost, len(acked)); err != nil {
		h.t.Errorf("%v", err)
	}
}

// Ran records that something has taken effect, such as a job or a payment. The test fails if the same id has taken effect before.
func (h *History) Ran(id string) {
	h.t.Helper()
	h.mu.Lock()
	defer h.mu.Unlock()
	if err := h.rules.Ran(id); err != nil {
		h.reportViolation("once", "%v", err)
	}
}

// Hold records that a holder works under a lock, until it calls release. The test fails if another holder does so too.
func (h *History) Hold(lock, holder string) (release func()) {
	h.t.Helper()
	h.mu.Lock()
	defer h.mu.Unlock()
	if err := h.rules.Hold(lock, holder); err != nil {
		h.reportViolation("lock", "%v", err)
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
		h.reportViolation("read", "a read of %s went back in time: it returned version %d after version %d", key, version, known)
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
			h.reportViolation("answer", "the program has not answered for %s, longer than %s; the last error: %v", without.Round(time.Millisecond), limit, err)
		}
		if err == nil {
			failing, worked = time.Time{}, time.Now()
		}
		return err
	}
}
