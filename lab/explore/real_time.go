package explore

import (
	"cmp"
	"context"
	"errors"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"redislab/lab"
	"redislab/lab/clock"
	"redislab/lab/say"
)

// RealTime searches with a program that can't run in simulated time, such as a process of its own. Each schedule gets a lab on a fast
// clock, and its times count from the program's first command.
type RealTime struct {
	Speed float64 // of the labs' clocks
	// Backend returns a backend that reports to the run, as with inproc.Recording.
	Backend func(*Run) lab.Backend
	// Program runs the program once, until it ends or ctx does. It returns the program's output, and whether the program has failed.
	// The program must connect by the lab's Dial.
	Program func(ctx context.Context, l *lab.Lab) (output string, failed bool, err error)
}

// RealTimeWorkers returns how many labs a search in real time should run side by side. They mostly wait.
func RealTimeWorkers() int { return min(8*runtime.GOMAXPROCS(0), 64) }

const (
	realTimeReplayCount = 10
	maxRunTime          = 20 * time.Minute // on the lab's clock; more than Settle waits
	maxStartTime        = time.Minute      // for the program's start, which no clock speeds up

	startTurnTime    = time.Second            // how long a starting program keeps others from starting
	delayProbePeriod = 500 * time.Millisecond // on the lab's clock
	maxLabDelay      = time.Second            // by which the machine may be late on the lab's clock
	minOverloadDelay = 100 * time.Millisecond // a delay that even an idle machine has now and then
	overloadCoolDown = 500 * time.Millisecond // how long after a delay no further lab starts
)

// Search is like [Search]. It runs up to s.Workers labs at a time, and fewer while the machine falls behind. If the program fails while the
// machine is overloaded, it gets a second run alone. If the machine is overloaded even then, Search returns an error that says so.
func (rt RealTime) Search(ctx context.Context, s Settings, progress func(Report)) (Report, error) {
	p := &realTimePlayer{RealTime: rt, settings: s, slots: make(chan struct{}, s.Workers), startTurns: make(chan struct{}, max(1, runtime.GOMAXPROCS(0)/2))}
	return searcher{Settings: s, play: p.play, inFlight: s.Workers, replays: realTimeReplayCount, isRealTime: true}.search(ctx, progress)
}

type realTimePlayer struct {
	RealTime
	settings    Settings
	slots       chan struct{} // one value for each lab
	startTurns  chan struct{} // one value for each program that starts: that takes most of its CPU time
	alone       sync.RWMutex  // locked by a run that must have the machine to itself
	lastDelayAt atomic.Int64  // when the machine last fell behind, in Unix nanoseconds
}

func (p *realTimePlayer) play(ctx context.Context, job Job) (Outcome, error) {
	select {
	case p.slots <- struct{}{}:
		defer func() { <-p.slots }()
	case <-ctx.Done():
		return Outcome{}, ctx.Err()
	}
	p.alone.RLock()
	o, delay, err := p.playOnce(ctx, job)
	p.alone.RUnlock()
	if err != nil || o.Verdict == Passed || delay == 0 {
		return o, err
	}
	p.alone.Lock()
	defer p.alone.Unlock()
	o, delay, err = p.playOnce(ctx, job)
	if o.WasRetried = true; err == nil && o.Verdict == Failed && delay > 0 {
		err = say.Errorf("this machine is overloaded: even with one lab it fell behind by %s, which is %s on the lab's clock. The program failed meanwhile, "+
			"but that says nothing about it. Stop other work, or lower --speed",
			"这台机器过载：即使只运行一个实验环境，也延迟了 %s，相当于实验时钟的 %s。程序在此期间失败，但这不能说明程序有问题。请停止其他任务，或降低 --speed",
			delay.Round(time.Millisecond), time.Duration(float64(delay)*p.Speed).Round(100*time.Millisecond))
	}
	return o, err
}

// takeStartTurn waits until the machine has time for another program to start, and returns a function that ends the turn.
func (p *realTimePlayer) takeStartTurn(ctx context.Context) (end func(), err error) {
	select {
	case p.startTurns <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	end = sync.OnceFunc(func() { <-p.startTurns })
	for err == nil && time.Since(time.Unix(0, p.lastDelayAt.Load())) < overloadCoolDown {
		err = clock.Wall{}.Sleep(ctx, overloadCoolDown)
	}
	time.AfterFunc(startTurnTime, end)
	return end, err
}

// playOnce plays a job in a new lab. delay is the most by which the machine fell behind in the meantime, or 0 if that was harmless.
func (p *realTimePlayer) playOnce(ctx context.Context, job Job) (o Outcome, delay time.Duration, err error) {
	endTurn, err := p.takeStartTurn(ctx)
	if err != nil {
		return o, 0, err
	}
	defer endTurn()
	run := NewRun(p.settings, job, func(Outcome) {})
	run.isRealTime = true
	l, err := lab.Start(ctx, p.settings.Topology, p.Backend(run), p.settings.Lab...)
	if err != nil {
		return o, 0, err
	}
	defer func() { err = cmp.Or(err, l.Close()) }()
	if err := l.WaitReady(ctx); err != nil {
		return o, 0, err
	}
	if c, ok := l.ControlClock(); ok {
		c.SetSpeed(p.Speed)
	}
	limit := maxStartTime + time.Duration(float64(maxRunTime)/p.Speed)
	running, stop := context.WithTimeout(ctx, limit)
	defer stop()
	var scenarioErr error
	var first sync.Once
	run.onFirstCommand = func() {
		first.Do(func() {
			endTurn()
			l.RestartTimeline()
			run.attach(l)
			scenarioErr = run.startPlaying(l)
		})
	}
	run.attach(l)
	delays := make(chan time.Duration, 1)
	go func() { delays <- p.watchDelays(running, l) }()
	output, failed, err := p.Program(running, l)
	first.Do(func() {}) // the faults must not begin any more
	if errors.Is(running.Err(), context.DeadlineExceeded) {
		output, failed, err = output+"\nthe program has not ended within "+limit.String()+"; it must end by itself", true, nil
	}
	stop()
	o = run.End()
	if o.Output, o.Verdict = output, Passed; failed {
		o.Verdict = Failed
	}
	return o, <-delays, cmp.Or(ctx.Err(), err, scenarioErr)
}

// watchDelays returns, when ctx ends, the most by which the lab's timers were late; 0 if that never mattered.
func (p *realTimePlayer) watchDelays(ctx context.Context, l *lab.Lab) (longest time.Duration) {
	harmless := max(minOverloadDelay, time.Duration(float64(maxLabDelay)/p.Speed))
	for ctx.Err() == nil {
		due := time.Now().Add(time.Duration(float64(delayProbePeriod) / l.Speed()))
		_ = l.Clock().Sleep(ctx, delayProbePeriod) // a delay counts even if the program has ended during it
		if late := time.Since(due); late > harmless {
			longest = max(longest, late)
			p.lastDelayAt.Store(time.Now().UnixNano())
		}
	}
	return longest
}
