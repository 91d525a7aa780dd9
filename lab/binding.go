package lab

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/clients/history"
)

// Bind ties a lab from [Start] to a test, and closes the lab when that test ends. Call it before you use the lab.
// [Run], packages inproc and sweep, miniredis.RunT and docker.CleanupContainer all do that for you.
// A lab answers only to the first test that it is bound to. To share a lab between tests, use [Lab.Lend].
//
// The test fails for these mistakes, to which [Strict] adds the faults that have met nothing:
//
//   - a fault on a link that doesn't exist, or on a client that never connected
//   - a delay that lacks its unit
//   - a discarded error about an unknown command or node, or an ignored error of a fault's method
//   - a node that can't save its data in the folder from [Dir]
//
// If the test fails, its log shows the lab's last events, and the end of each node's log.
// In simulated time, it shows a short story instead: the faults, and the clients' commands with their results.
// After a mistake in calling the lab, it leaves out the healthy nodes. REDISLAB_LOGS=1 adds the rest.
// In real time, the lab leaves go-redis's logger alone. The first simulated test of a process replaces it.
//
// If a node panics, only that node ends, as if it were killed, and the test fails with the node's report.
// After DEBUG SEGFAULT and the like, which ask for a crash, the test continues.
//
// The lab warns on standard error if a real server is newer than any that it knows, and if [Lab.CheckEvents] fails at
// the end. If the test's result may be due to an [Overload], the lab says so: in the log of a test that failed, and
// otherwise on standard error.
func (l *Lab) Bind(t testing.TB) {
	t.Helper()
	if l.test != nil {
		t.Cleanup(func() { l.closeFor(t) })
		return
	}
	l.bind(t, func() {})
}

// boundTest is the test that a lab answers to.
type boundTest struct {
	testing.TB
	isSearch  bool
	clientLog func() []string // ends the capture of go-redis's log, and returns its lines
	firstSeq  uint64          // earlier events are those of other tests

	beganWithMistake atomic.Bool // the first failure was a mistake in calling the lab
	isExplained      atomic.Bool // the log has the lab's report
}

// newBoundTest leaves go-redis's logger alone.
func newBoundTest(t testing.TB) *boundTest {
	return &boundTest{TB: t, isSearch: history.Of(t).IsWatched(), clientLog: func() []string { return nil }}
}

// captureClientLog keeps what go-redis logs in simulated time, since only that log shows a forgotten dialer. It
// replaces the logger of the whole process.
func (t *boundTest) captureClientLog(l *Lab) {
	if l.inBubble() {
		t.clientLog = goredis.CaptureLog(slices.Collect(maps.Keys(l.addresses.NodeIDs())))
	}
}

// bind implements Bind. The story begins when awaitReady has returned.
func (l *Lab) bind(t testing.TB, awaitReady func()) {
	t.Helper()
	l.test = newBoundTest(t)
	l.test.captureClientLog(l)
	l.life.SetTest(t)
	if history.Of(t) == nil { // a search has bound its own lab
		l.Ledger().History().Bind(t)
	}
	warnOnce(l.backend.Capabilities().Warning().En)
	defer logKeptData(t, l) // the wait may add notices, and may end the test
	t.Cleanup(l.endTest)
	awaitReady()
	l.beginStory(t, l.test.isSearch)
}

// endTest gives the test the lab's verdict, and closes the lab.
func (l *Lab) endTest() {
	l.giveVerdict(l.test)
	l.closeFor(l.test.TB)
}

// giveVerdict fails a test for its slips and for crashed nodes, and explains a failure.
func (l *Lab) giveVerdict(t *boundTest) {
	l.crashes.failTest(t)
	l.reportAdoptedClients(t)
	l.reportSlips(t)
	l.logSoftenings(t)
	if l.backend.Capabilities().RealRedis && l.ctx.Err() == nil {
		if err := l.CheckEvents(l.ctx); err != nil {
			warnOnce(t.Name() + ": don't rely on the lab's events: " + err.Error())
		}
	}
	l.explainFailure()
	t.clientLog()
	note := l.Overload().Note(!t.Failed()).En
	if note != "" && t.Failed() {
		t.Log(note)
	} else if note != "" {
		warnOnce(t.Name() + ": " + note)
	}
}

func (l *Lab) closeFor(t testing.TB) {
	if err := l.Close(); err != nil {
		t.Error(err)
	}
	l.crashes.failTest(t)
}

// explainFailure logs the lab's report once, if its test has failed. A test that closes the lab itself needs the report
// then, while the logs still exist.
func (l *Lab) explainFailure() {
	t := l.currentTest()
	if t == nil || !t.Failed() || t.isExplained.Swap(true) {
		return
	}
	hasFailedBySubtest := t == l.test && l.faults.tests.hasFailedLoan.Load() // that has its own report
	if !hasFailedBySubtest {
		l.logFailure(t.TB, t.clientLog(), t.isSearch)
	}
}

// noteMistake records that the test is about to fail for the way in which it has called the lab.
func (l *Lab) noteMistake() {
	t := l.currentTest()
	if t != nil && !t.Failed() {
		t.beganWithMistake.Store(true)
	}
}

// hasFailedByMistake also counts an unknown name in the test's last call, whose error the test has reported itself.
func (l *Lab) hasFailedByMistake() bool {
	last := lists.Last(l.FaultRecordSinceReset())
	return l.currentTest().beganWithMistake.Load() || errors.As(last.Refusal, new(unknownNameError))
}

// printedWarnings has the warnings that this process has printed. A hundred tests on one server need only one.
var printedWarnings sync.Map

// warnOnce prints a warning on standard error, since go test hides the log of a test that passes.
func warnOnce(text string) {
	if _, printed := printedWarnings.LoadOrStore(text, true); !printed && text != "" {
		fmt.Fprintln(os.Stderr, "redislab: warning:", text)
	}
}
