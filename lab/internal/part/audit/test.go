package audit

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"testing"

	"redislab/lab/base/lists"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/runtime/caller"
)

// Test is a test that a lab answers to.
type Test struct {
	testing.TB
	IsSearch bool

	beganWithMistake atomic.Bool // the first failure was a mistake in calling the lab
}

// Test returns the test that has borrowed the lab, or else the one that it is bound to, or nil.
func (p *Part) Test() *Test { return p.test.Load() }

// AnswerTo sets what Test returns.
func (p *Part) AnswerTo(t *Test) { p.test.Store(t) }

// AnswersForSlips reports whether anybody will hear of a slip in Go code. If not, the lab needn't look for one.
func (p *Part) AnswersForSlips() bool { return p.Test() != nil || p.isStrict }

// NoteMistake records that the test is about to fail for the way in which it has called the lab.
func (p *Part) NoteMistake() {
	t := p.Test()
	if t != nil && !t.Failed() {
		t.beganWithMistake.Store(true)
	}
}

// HasFailedByMistake also counts an unknown name in the test's last call, whose error the test has reported itself.
func (p *Part) HasFailedByMistake() bool {
	last := lists.Last(p.EntriesSinceReset())
	return p.Test().beganWithMistake.Load() || errors.As(last.Refusal, new(fleet.UnknownNameError))
}

// FailTest ends the lab's test, and names the line that called the lab. Without a test, it panics.
func (p *Part) FailTest(text string) {
	test := p.Test()
	if test == nil {
		panic(text)
	}
	test.Helper()
	test.Fatal(caller.Find().Position() + ": " + text)
}

// printedWarnings has the warnings that this process has printed. A hundred tests on one server need only one.
var printedWarnings sync.Map

// WarnOnce prints a warning on standard error, since go test hides the log of a test that passes.
func WarnOnce(text string) {
	if _, printed := printedWarnings.LoadOrStore(text, true); !printed && text != "" {
		fmt.Fprintln(os.Stderr, "redislab: warning:", text)
	}
}
