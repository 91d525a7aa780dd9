package miniredis

import (
	"slices"
	"sync"
	"testing"
	"time"
)

// labsTest is the test of RunT, as the server's labs see it. A lab begins at the first call of [Miniredis.Lab], but
// must end with the server: the clean-ups that the test has registered in between may still use both.
type labsTest struct {
	testing.TB

	mu       sync.Mutex
	cleanups []func()
}

// Cleanup keeps f for runCleanups.
func (t *labsTest) Cleanup(f func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.cleanups = append(t.cleanups, f)
}

func (t *labsTest) runCleanups() {
	t.mu.Lock()
	cleanups := t.cleanups
	t.cleanups = nil
	t.mu.Unlock()
	for _, f := range slices.Backward(cleanups) {
		f()
	}
}

// Deadline lets the lab's waits end before the test must.
func (t *labsTest) Deadline() (time.Time, bool) {
	if test, ok := t.TB.(*testing.T); ok {
		return test.Deadline()
	}
	return time.Time{}, false
}

// endTest closes the server, after its labs have given the test their verdicts.
func (m *Miniredis) endTest() {
	if b := m.backend.Load(); b != nil {
		b.isClosing.Store(true)
	}
	if m.test != nil {
		m.test.runCleanups()
	}
	m.Close()
}
