package lab

import (
	"sync"
	"sync/atomic"

	"redislab/lab/internal/faults/faultlog"
)

// testTurns says which test has borrowed a lab, and which faults nobody has answered for yet.
type testTurns struct {
	claimant      atomic.Pointer[boundTest] // from the start of Lend
	borrower      atomic.Pointer[boundTest] // the claimant, once the lab is ready for it
	hasFailedLoan atomic.Bool
	afterReset    usageMarks // nil unless the last reset for a loan has worked; only the claimant uses it

	mu        sync.Mutex
	judgedEnd faultlog.Mark
	keptSlips []string // of a strict lab without a test, from before a loan
}

// claim reserves the lab for t, or else returns the test that has it.
func (s *testTurns) claim(t *boundTest) (other *boundTest) {
	for other == nil && !s.claimant.CompareAndSwap(nil, t) {
		other = s.claimant.Load()
	}
	return other
}

func (s *testTurns) release() {
	s.borrower.Store(nil)
	s.claimant.Store(nil)
}

// takeUnjudged returns where the faults begin that nobody has answered for. The caller answers for them up to end.
func (s *testTurns) takeUnjudged(end faultlog.Mark) (first faultlog.Mark) {
	s.mu.Lock()
	defer s.mu.Unlock()
	first, s.judgedEnd = s.judgedEnd, end
	return first
}

func (s *testTurns) keepSlips(slips []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.keptSlips = append(s.keptSlips, slips...)
}

func (s *testTurns) takeSlips() (slips []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	slips, s.keptSlips = s.keptSlips, nil
	return slips
}

// currentTest returns the test that has borrowed the lab, or else the one that it is bound to, or nil.
func (l *Lab) currentTest() *boundTest {
	if t := l.faults.tests.borrower.Load(); t != nil {
		return t
	}
	return l.test
}
