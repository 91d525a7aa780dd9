package explore

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"redislab/lab/base/clock"
	"redislab/lab/internal/clients/history"
	"redislab/lab/say"
	"redislab/lab/view"
)

const (
	maxLabDelay   = time.Second            // by which the machine may be late, on the lab's clock
	overloadPause = 500 * time.Millisecond // how long after a run with a delay no other run starts
)

// harmfulDelay returns the machine's longest delay, or 0 if that was too short to matter at the given speed.
func harmfulDelay(o view.Overload, speed float64) time.Duration {
	if o.MayExplainFailure() && float64(o.Delay)*speed > float64(maxLabDelay) {
		return o.Delay
	}
	return 0
}

// overloadGuard plays jobs in real time, and keeps a late machine from being taken for a faulty program.
type overloadGuard struct {
	play           Player
	speed          float64
	throttle       *throttle
	alone          sync.RWMutex  // locked by a run that must have the machine to itself
	startAllowance time.Duration // for what a job's limit leaves out: the program's start, and waiting for other starts
	lastDelayAt    atomic.Int64  // when a run with a delay last ended, in Unix nanoseconds
}

func (g *overloadGuard) do(ctx context.Context, job Job) (o Outcome, err error) {
	if err := g.throttle.enter(ctx); err != nil {
		return o, err
	}
	defer g.throttle.leave()
	limit := g.throttle.currentLimit()
	for time.Since(time.Unix(0, g.lastDelayAt.Load())) < overloadPause {
		if err := (clock.Wall{}).Sleep(ctx, overloadPause); err != nil {
			return o, err
		}
	}
	g.alone.RLock()
	o, err = g.playWithinLimit(ctx, job)
	g.alone.RUnlock()
	if err != nil || o.Delay == 0 {
		return o, err
	}
	if g.lastDelayAt.Store(time.Now().UnixNano()); o.Verdict == Passed || g.outlastsDelay(o) {
		return o, nil
	}
	g.alone.Lock()
	defer g.alone.Unlock()
	o, err = g.playWithinLimit(ctx, job)
	if o.WasRetried = true; err == nil && o.Verdict == Passed { // so the other runs were too many
		g.throttle.halve(limit)
	} else if err == nil && o.Verdict == Failed && o.Delay > 0 {
		err = say.Errorf("this machine is overloaded: even with one lab it fell behind by %s, which is %s on the lab's clock. The program failed meanwhile, "+
			"but that says nothing about it. Stop other work, or lower the speed",
			"这台机器过载：即使只运行一个实验环境，也延迟了 %s，相当于实验时钟的 %s。程序在此期间失败，但这不能说明程序有问题。请停止其他任务，或降低速度",
			o.Delay.Round(time.Millisecond), time.Duration(float64(o.Delay)*g.speed).Round(100*time.Millisecond))
	}
	return o, err
}

func (g *overloadGuard) playWithinLimit(ctx context.Context, job Job) (Outcome, error) {
	if job.limit > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, job.limit+g.startAllowance)
		defer cancel()
	}
	began := time.Now()
	o, err := g.play(ctx, job)
	if job.isBaseline() {
		g.startAllowance = time.Duration(g.throttle.currentLimit()) * max(0, time.Since(began)-time.Duration(float64(o.Lasted)/g.speed))
	}
	return o, err
}

// outlastsDelay reports whether the program was stuck for so long that the machine's delay can't be the reason.
func (g *overloadGuard) outlastsDelay(o Outcome) bool {
	waited := time.Duration(float64(o.Profile.Total-o.Profile.Lasts) / g.speed)
	return o.Violation == string(history.Hang) && o.Delay < time.Second || o.Violation == string(history.NoAnswer) && o.Profile.AwaitsRecovery && 10*o.Delay < waited
}
