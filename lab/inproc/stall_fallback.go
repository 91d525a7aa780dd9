package inproc

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"redislab/lab/explore"
	"redislab/lab/internal/runtime/simtime"
)

// Stalls are frequent from the third one on, if more than one job in twenty stalls.
const (
	minFrequentStalls = 3
	maxJobsPerStall   = 20
)

// stallFallback plays jobs in bubbles, and in process time if they stall there.
type stallFallback struct {
	inBubble, inProcessTime explore.Player
	slots                   chan struct{} // one value for each job under way, so that jobs that wait profit from a move

	jobs, stalls                        atomic.Int64 // in bubbles
	hasMoved                            atomic.Bool  // new schedules go straight to process time
	failedInBubble, failedInProcessTime atomic.Bool
	processTimeScenarios                sync.Map // the texts of those that have failed there
}

// bubblePlayer returns a player whose workers are this program. Once a client has dialed a real port, its jobs stall.
func bubblePlayer(t *testing.T, test string, s explore.Settings) (play explore.Player, stop func()) {
	dialed, onDial := context.WithCancel(t.Context())
	ports := holdRealPorts(t, s, onDial)
	pool := explore.NewPool(s.Workers, func() *exec.Cmd { return workerCommand(test, ports) })
	return func(ctx context.Context, job explore.Job) (explore.Outcome, error) {
		untilDial, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(dialed, cancel)()
		o, err := pool.Do(untilDial, job)
		if dialed.Err() != nil {
			return explore.Outcome{Verdict: explore.Stalled, Output: forgottenDialer}, ctx.Err()
		}
		return o, err
	}, pool.Close
}

// newStallFallback returns the players for a sub-test from claimWorkers. It starts no process yet.
func newStallFallback(ctx context.Context, t *testing.T, test string, s explore.Settings) (f *stallFallback, stop func()) {
	inBubble, stopBubbles := bubblePlayer(t, test, s)
	inProcessTime, stopProcessTime := processTimePlayer(ctx, t, test, s.Workers)
	f = &stallFallback{inBubble: inBubble, inProcessTime: inProcessTime, slots: make(chan struct{}, s.Workers)}
	f.hasMoved.Store(s.ProcessTime && s.Speed == 0)
	return f, func() {
		stopBubbles()
		stopProcessTime()
	}
}

// play is an explore.Player. The two modes differ in timing, so a job that reduces or confirms a failure runs in each mode that has had one.
func (f *stallFallback) play(ctx context.Context, job explore.Job) (first explore.Outcome, err error) {
	select {
	case f.slots <- struct{}{}:
		defer func() { <-f.slots }()
	case <-ctx.Done():
		return first, ctx.Err()
	}
	isRerun := job.Strikes != nil || job.Scenario != ""
	needsProcessTime := isRerun && f.failedInProcessTime.Load()
	if isRerun && f.failedInBubble.Load() || !needsProcessTime && !f.hasMoved.Load() {
		first, err = f.inBubble(ctx, job)
		f.jobs.Add(1)
		if err == nil && first.Verdict == explore.Failed {
			f.failedInBubble.Store(true)
			return first, nil
		}
		if err != nil || first.Verdict != explore.Stalled && !needsProcessTime {
			return first, err
		}
	}
	o, err := f.inProcessTime(ctx, job)
	if err != nil || o.Verdict == explore.Stalled {
		o.Output += stallReason(first)
		return o, err
	}
	if o.Verdict == explore.Failed {
		f.failedInProcessTime.Store(true)
		f.processTimeScenarios.Store(job.Scenario, true)
	}
	if first.Verdict == explore.Stalled {
		stalls, isBaseline := f.stalls.Add(1), !isRerun && job.Steps == nil
		if isBaseline || stalls >= minFrequentStalls && stalls*maxJobsPerStall > f.jobs.Load() {
			f.hasMoved.Store(true)
		}
	}
	return o, nil
}

// stallReason returns what the watchdog has said about a run in a bubble, without its advice and its own stack.
func stallReason(o explore.Outcome) string {
	reason, _, _ := strings.Cut(o.Output[max(0, strings.Index(o.Output, explore.StandsStill)):], simtime.RealTimeHint)
	return reason
}

const (
	processTimeLimit     = time.Minute           // of wall time, for one job
	maxProcessTimeStalls = 3                     // in a row, after which no more jobs are tried
	requestLatency       = time.Millisecond      // also of dials, so that time passes in a loop that retries without sleeping
	failedDialTime       = 20 * time.Millisecond // so that such a loop doesn't make ten thousand connections during one failover
)

// processTimePlayer returns a player that builds its workers at the first job. A job that they can't play has stalled.
func processTimePlayer(ctx context.Context, t *testing.T, test string, workers int) (play explore.Player, stop func()) {
	var program string
	dir := simtime.SourceDir()
	build := sync.OnceValue(func() error {
		fmt.Fprintln(t.Output(), "building the test again for explore.InProcessTime, without the race detector; the first build can take a minute")
		program = filepath.Join(t.TempDir(), "worker.test")
		return simtime.Build(ctx, dir, program)
	})
	pool := explore.NewPool(workers, func() *exec.Cmd {
		cmd := workerCommand(test, "")
		simtime.UseBuild(cmd, program)
		return cmd
	})
	limited := withWallLimit(pool.Do)
	return func(ctx context.Context, job explore.Job) (explore.Outcome, error) {
		if err := build(); err != nil {
			return stalledInProcessTime(err.Error()), ctx.Err()
		}
		return limited(ctx, job)
	}, pool.Close
}

// withWallLimit gives up jobs that take too long or never begin. A worker in process time has no clock with which to watch itself.
func withWallLimit(play explore.Player) explore.Player {
	var timeouts atomic.Int32
	timedOut := stalledInProcessTime(fmt.Sprintf("a run has not ended in %s of wall time. "+
		"A loop that never sleeps stops the clock, as do signal.Notify and a system call that blocks.", processTimeLimit))
	return func(ctx context.Context, job explore.Job) (explore.Outcome, error) {
		if timeouts.Load() >= maxProcessTimeStalls {
			return timedOut, ctx.Err()
		}
		limited, cancel := context.WithTimeout(ctx, processTimeLimit)
		defer cancel()
		o, err := play(limited, job)
		switch {
		case ctx.Err() != nil:
			return o, ctx.Err()
		case limited.Err() != nil:
			timeouts.Add(1)
			return timedOut, nil
		case err != nil:
			return stalledInProcessTime(err.Error()), nil
		case o.Verdict == explore.Failed && o.Folder == "" && o.Lasted == 0 && len(o.Lines) == 0:
			return stalledInProcessTime("the worker has not reached the test's body:\n" + o.Output), nil
		}
		timeouts.Store(0)
		return o, nil
	}
}

func stalledInProcessTime(why string) explore.Outcome {
	const advice = ", and explore.InProcessTime doesn't work here. Use the option explore.InRealTime(10).\nThe reason: "
	return explore.Outcome{Verdict: explore.Stalled, Output: explore.StandsStill + advice + why + "\n"}
}
