package lifetime

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab/backend"
	"redislab/lab/say"
)

// testWithDeadline is a test with a deadline.
type testWithDeadline struct {
	testing.TB
	timeLeft time.Duration
}

func (t testWithDeadline) Deadline() (time.Time, bool) {
	return time.Now().Add(t.timeLeft), t.timeLeft > 0
}

// realTimeBackend runs on the machine's time.
type realTimeBackend struct{ Backend }

func (realTimeBackend) Capabilities() backend.Capabilities { return backend.Capabilities{} }

// A wait ends before its test does, so that the test can report what was missing.
func TestWaitLimit(t *testing.T) {
	for left, want := range map[time.Duration]time.Duration{
		0: defaultWaitTimeout, time.Hour: defaultWaitTimeout, 3 * time.Minute: 170 * time.Second, 10 * time.Second: 9 * time.Second,
	} {
		l := &Scope{backend: realTimeBackend{}, test: testWithDeadline{t, left}}
		if got := l.waitTimeout().Round(time.Second); got != want {
			t.Errorf("%v left: waits %v, want %v", left, got, want)
		}
	}
}

// loggingTest is a test that keeps what it logs.
type loggingTest struct {
	testing.TB
	lines []string
}

func (t *loggingTest) Logf(format string, args ...any) {
	t.lines = append(t.lines, fmt.Sprintf(format, args...))
}

// A test that waits for its lab is told after five seconds what is missing, once.
func TestWaitLogsWhatIsMissing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		test, began := &loggingTest{}, time.Now()
		l := &Scope{backend: realTimeBackend{}, waitingTest: test, ctx: t.Context()}
		err := l.WaitUntilMet(t.Context(), say.Text{En: "lab is not ready"}, func() []say.Text {
			if time.Since(began) > time.Minute {
				return nil
			}
			return []say.Text{{En: "replicas in sync 0/1 (node-2 has no link to node-1)"}}
		})
		if want := []string{"lab is not ready after 5s: replicas in sync 0/1 (node-2 has no link to node-1)"}; err != nil || !slices.Equal(test.lines, want) {
			t.Errorf("%v, the log has %q, want %q", err, test.lines, want)
		}
	})
}
