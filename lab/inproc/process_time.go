package inproc

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/clock"
	"redislab/lab/explore"
	"redislab/lab/internal/faketime"
	"redislab/lab/netfault"
)

// processTimeEnvVar tells a worker that it was built for explore.InProcessTime.
const processTimeEnvVar = "REDISLAB_EXPLORE_PROCESS_TIME"

const (
	processTimeLimit     = time.Minute           // of wall time, for one job
	maxProcessTimeStalls = 3                     // in a row, after which no more jobs are tried
	processDrainTime     = 10 * time.Second      // of simulated time, in which a job's goroutines can end
	requestLatency       = time.Millisecond      // also of dials, so that time passes in a loop that retries without sleeping
	failedDialTime       = 20 * time.Millisecond // so that such a loop doesn't make ten thousand connections during one failover
)

// processTimePlayer returns a player that builds its workers at the first job. A job that they can't play has stalled.
func processTimePlayer(ctx context.Context, t *testing.T, test string, workers int) (play explore.Player, stop func()) {
	var program string
	dir := faketime.SourceDir()
	build := sync.OnceValue(func() error {
		fmt.Fprintln(t.Output(), "building the test again for explore.InProcessTime, without the race detector; the first build can take a minute")
		program = filepath.Join(t.TempDir(), "worker.test")
		return faketime.Build(ctx, dir, program)
	})
	pool := explore.NewPool(workers, func() *exec.Cmd {
		cmd := workerCommand(test, "")
		cmd.Path, cmd.SysProcAttr = program, faketime.EndWithParent()
		cmd.Env = append(cmd.Env, processTimeEnvVar+"=1", "GOMAXPROCS=1")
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

// processTimeBackend returns the backend for one job of a worker in process time.
func processTimeBackend(t *testing.T) *Backend {
	runtime.GC() // see Work
	t.Cleanup(func() { time.Sleep(processDrainTime) })
	b := &Backend{clock: clock.Wall{}, isSimulated: true, seed: 1}
	b.fabric = netfault.New(b.clock, b.seed)
	b.fabric.SetLatency(linkLatency, lab.ReplicationLink, lab.BusLink)
	b.fabric.SetRequestLatency(requestLatency)
	b.fabric.SilenceInUserSpace()
	b.shortcut = b.fabric.NewShortcut()
	return b
}
