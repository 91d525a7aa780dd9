package explore_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/explore"
	"redislab/lab/inproc"
)

// searchInRealTime runs a search for real time inside a bubble, where the test decides how late the machine is.
func searchInRealTime(t *testing.T, program func(ctx context.Context, l *lab.Lab) (failure string)) (r explore.Report, err error) {
	inproc.Bubble(t, func(t *testing.T) {
		s, settingsErr := explore.NewSettings(lab.Single(), explore.Only(explore.LoseReply), explore.Schedules(4), explore.InRealTime(10), explore.Workers(2), explore.Seed(1))
		if settingsErr != nil {
			t.Fatal(settingsErr)
		}
		backend := func(run *explore.Run) lab.Backend { return inproc.New(inproc.Recording(run), inproc.Apart(64<<20)) }
		r, err = explore.Search(t.Context(), s, explore.ProgramPlayer(s, backend, func(ctx context.Context, l *lab.Lab) (string, bool, error) {
			failure := program(ctx, l)
			return failure, failure != "", nil
		}), nil)
	})
	return r, err
}

// countWithRetries counts to 10 in five seconds of the lab's time, and retries after errors.
func countWithRetries(ctx context.Context, l *lab.Lab) string {
	c := l.MustNode("node-1").Client()
	for range 10 {
		for c.Incr(ctx, "n").Err() != nil && ctx.Err() == nil {
		}
		time.Sleep(50 * time.Millisecond)
	}
	if _ = l.Do(ctx, "settle"); ctx.Err() == nil && l.MustNode("node-1").Get("n") != "10" {
		return "counted too much"
	}
	return ""
}

func TestRealTimeCountsFromTheFirstCommand(t *testing.T) {
	r, err := searchInRealTime(t, func(ctx context.Context, l *lab.Lab) string {
		l.MustNode("node-1").Client().Ping(ctx)
		time.Sleep(2 * time.Second) // a slow start: 20 s in the lab
		return countWithRetries(ctx, l)
	})
	if err != nil || r.Failure == nil {
		t.Fatalf("got %s, %v; want a failure", r.Summary(), err)
	}
	f := r.Failure
	if lines := f.Scenario.Lines; len(lines) != 1 || lines[0].At > 5*time.Second || f.Repeated != 10 || f.Replays != 10 || !strings.Contains(f.In("en"), "the same command ran again") {
		t.Errorf("want one lost reply within 5 s that fails in 10 of 10 replays, with its cause; got:\n%s", f.In("en"))
	}
}

func TestRealTimeDoesNotBlameTheProgramForTheMachine(t *testing.T) {
	lateRuns := func(isLate func(run int32) bool) func(context.Context, *lab.Lab) string {
		var runs atomic.Int32
		return func(ctx context.Context, l *lab.Lab) string {
			l.MustNode("node-1").Client().Get(ctx, "k")
			if isLate(runs.Add(1)) {
				for range 50 { // a second of work that the fast clock waits for
					l.Clock().AfterFunc(time.Millisecond, func() { time.Sleep(20 * time.Millisecond) })
				}
				time.Sleep(time.Second)
				return "timeout"
			}
			return ""
		}
	}
	if r, err := searchInRealTime(t, lateRuns(func(run int32) bool { return run == 2 })); err != nil || r.Failure != nil || r.Retried != 1 || r.Tried != 4 {
		t.Errorf("late once: got %+v, %v; want 4 schedules, one of them retried, and no failure", r, err)
	}
	if r, err := searchInRealTime(t, lateRuns(func(int32) bool { return true })); err == nil || !strings.Contains(err.Error(), "overloaded") || r.Failure != nil {
		t.Errorf("always late: got %+v, %v; want an error that names the overload", r, err)
	}
}

func TestRealTimeReportsAFailureThatDoesNotRepeat(t *testing.T) {
	var runs atomic.Int32
	r, err := searchInRealTime(t, func(ctx context.Context, l *lab.Lab) string {
		isUnlucky := runs.Add(1) == 2
		if failure := countWithRetries(ctx, l); isUnlucky {
			return "by chance, " + failure
		}
		return ""
	})
	if f := r.Failure; err != nil || f == nil || f.Repeated != 0 || f.Replays != 10 || r.Tried != 4 {
		t.Errorf("got %+v, %v; want all 4 schedules, and a failure that repeats in 0 of 10 replays", r, err)
	}
}
