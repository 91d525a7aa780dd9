package explore

import (
	"cmp"
	"context"
	"errors"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/say"
)

const (
	realTimeReplayCount = 10
	maxRunTime          = 20 * time.Minute // on the lab's clock; more than Settle waits
	maxStartTime        = time.Minute      // for the program's start, which no clock speeds up
	startTurnTime       = time.Second      // how long a starting program keeps others from starting
)

// RealTimeLimit returns how long a run may take with [InRealTime].
func (s Settings) RealTimeLimit() time.Duration {
	return maxStartTime + time.Duration(float64(maxRunTime)/s.Speed)
}

// realTimeState is what a run needs only in real time.
type realTimeState struct {
	onCommand func()               // called for each of the program's own commands
	onStart   func()               // called at the first of them; may be nil
	stop      func() time.Duration // keeps the faults from beginning, and returns the result of harmfulDelay
	labAddrs  map[string]bool      // from which the lab itself connects; guarded by the run's lock
}

// startAtFirstCommand speeds up the lab's clock, and calls start when the program has begun to work. Times count from there: a program's
// start may take longer than its work.
func (r *Run) startAtFirstCommand(l *lab.Lab, start func()) {
	if c, ok := l.ControlClock(); ok {
		c.SetSpeed(r.settings.Speed)
	}
	var first sync.Once
	r.realTime.onCommand = func() {
		first.Do(func() {
			if r.realTime.onStart != nil {
				r.realTime.onStart()
			}
			l.Parts().Commands.RestartTimeline()
			r.attach(l)
			start()
		})
	}
	r.realTime.stop = sync.OnceValue(func() time.Duration {
		first.Do(func() {})
		return harmfulDelay(l.Overload(), r.settings.Speed)
	})
	r.attach(l)
}

// noteDirectClient records a command of a client that dials the nodes itself, so that the run knows it like one that came through Dial.
func (r *Run) noteDirectClient(c Command) {
	r.mu.Lock()
	conn := r.clientsByAddr[c.Addr]
	isDirect := r.lab != nil && !r.realTime.labAddrs[c.Addr] && (conn == nil || conn.isDirect)
	if isDirect {
		r.clientsByAddr[c.Addr] = cmp.Or(conn, &clientConn{run: r, name: lab.ClientEnd, isDirect: true})
		r.profile.clients[lab.ClientEnd], r.profile.commands[strings.ToLower(string(c.Argv[0]))] = true, true
	}
	r.mu.Unlock()
	if isDirect && r.isRealTime {
		r.realTime.onCommand()
	}
}

// ErrNoVerdict is wrapped in the error of a [Program] whose run proves nothing. The search counts it as stalled, and goes on.
var ErrNoVerdict = say.Errorf("the lab could not check this run", "实验环境无法检查这次运行")

// Program runs a program once, until it ends or ctx does. It returns the program's output, and whether the program has failed.
type Program func(ctx context.Context, l *lab.Lab) (output string, failed bool, err error)

// ProgramPlayer returns a player for a search with [InRealTime] whose labs all run in this process. It is for a program that is a process
// of its own. backend must return a backend that reports to the run, as with inproc.Recording.
func ProgramPlayer(s Settings, nodeBackend func(*Run) backend.Backend, program Program) Player {
	return programPlayer(s, func(r *Run) (backend.Backend, error) { return nodeBackend(r), nil }, program)
}

func programPlayer(s Settings, open func(*Run) (backend.Backend, error), program Program) Player {
	startTurns := make(chan struct{}, max(1, runtime.GOMAXPROCS(0)/2)) // a program's start takes most of its CPU time
	return func(ctx context.Context, job Job) (o Outcome, err error) {
		select {
		case startTurns <- struct{}{}:
		case <-ctx.Done():
			return o, ctx.Err()
		}
		run := NewRun(s, job, func(Outcome) {})
		run.realTime.onStart = sync.OnceFunc(func() { <-startTurns })
		defer run.realTime.onStart()
		defer time.AfterFunc(startTurnTime, run.realTime.onStart).Stop()
		b, err := open(run)
		if err != nil {
			return o, err
		}
		l, err := lab.Start(ctx, job.Topology(s), b, append(slices.Clip(s.Lab), lab.HoldFailoversUntilReady())...)
		if err != nil {
			return o, err
		}
		defer func() { err = cmp.Or(err, l.Close()) }()
		if err := l.WaitReady(ctx); err != nil {
			return o, err
		}
		if err := run.Begin(l); err != nil {
			return o, err
		}
		if job.drill != nil && job.drill.fault.PrecedesStart {
			if err := run.strikeBeforeStart(ctx); err != nil || job.drill.isFinal {
				return o, err
			}
		}
		output, failed, err := run.supervise(ctx, program)
		o = run.end(output)
		if o.Output, o.Verdict = output, Passed; failed {
			o.Verdict = Failed
		} else if errors.Is(err, ErrNoVerdict) {
			o.Output, o.Verdict, err = err.Error(), Stalled, nil
		}
		return o, cmp.Or(ctx.Err(), err)
	}
}

// supervise runs a program, and ends it if it hangs, misses the deadline of a recovery, or has done its part in a drill.
func (r *Run) supervise(ctx context.Context, program Program) (output string, failed bool, err error) {
	running, stop := context.WithCancel(ctx)
	var guards sync.WaitGroup
	guards.Go(func() {
		defer stop()
		if r.job.drill != nil {
			r.observeDrill(running)
		} else {
			_ = r.AwaitHang(running) // it is a violation too
		}
	})
	guards.Go(func() {
		select {
		case <-running.Done():
		case <-r.watch.gaveUp:
			stop()
		}
	})
	output, failed, err = program(running, r.currentLab())
	wasStopped := running.Err() != nil && ctx.Err() == nil
	stop()
	guards.Wait()
	if v := r.watch.firstViolation(); wasStopped && v.Err != nil && !failed {
		return strings.TrimSpace(output + "\n" + v.Err.Error()), true, nil
	}
	return output, failed, err
}
