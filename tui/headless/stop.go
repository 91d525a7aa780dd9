package headless

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"redislab/exercises/kit"
	"redislab/lab/say"
)

// position says how far a run has got, for lines of progress.
type position struct {
	lesson    atomic.Int64 // index into Options.Lessons
	step      atomic.Value // the name of the step; "" while the nodes start
	simulated atomic.Int64 // the time.Duration that has passed in the lesson's bubble
}

func (p *position) begin(lesson int) {
	p.lesson.Store(int64(lesson))
	p.step.Store("")
	p.simulated.Store(0)
}

func (p *position) text(o Options) string {
	lang, i := o.Lang, p.lesson.Load()
	doing := say.Textf("starting the nodes", "正在启动节点")
	if step, _ := p.step.Load().(string); step != "" {
		doing = say.Textf("step %s", "步骤 %s", step)
	}
	if d := time.Duration(p.simulated.Load()); d > 0 {
		doing = say.Textf("%s, at %s of simulated time", "%s，模拟时间 %s", doing, d.Round(time.Second))
	}
	return say.Sprintf(lang, "%s (%d of %d): %s", "%s（%d/%d）：%s", o.Lessons[i].ID, i+1, len(o.Lessons), doing)
}

// takeInTime takes a lesson until ctx ends or the timeout has passed, in real time. After that it waits for the lesson to end, but no longer
// than grace unless that is 0.
func takeInTime(ctx context.Context, o Options, ex kit.Exercise, at *position, grace time.Duration) (t taking) {
	if o.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, o.Timeout)
		defer cancel()
	}
	done := make(chan taking, 1)
	go func() { done <- takeInside(ctx, o, ex, at) }()
	select {
	case t = <-done:
		return t
	case <-ctx.Done():
	}
	if grace == 0 {
		return <-done
	}
	select {
	case t = <-done:
		return t
	case <-time.After(grace):
		return taking{err: say.Errorf("its nodes are still busy, so the run ends here", "节点仍在忙，运行到此结束"), ended: ctx.Err(), abandoned: true}
	}
}

func takeInside(ctx context.Context, o Options, ex kit.Exercise, at *position) (t taking) {
	if o.Inside == nil {
		t = take(ctx, o, ex, at)
		t.ended = ctx.Err()
		return t
	}
	err := o.Inside(func() {
		inner, cancel := follow(ctx, at)
		defer cancel()
		t = take(inner, o, ex, at)
		if inner.Err() != nil {
			t.ended = ctx.Err()
		}
	})
	t.err = errors.Join(t.err, err)
	return t
}

// followEvery is the simulated time between two looks at a context from outside.
const followEvery = 50 * time.Millisecond

// follow returns a context for a bubble of simulated time, which ends soon after outer does. It polls: waiting for a channel from outside
// would keep simulated time from passing.
func follow(outer context.Context, at *position) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.Background())
	began := time.Now()
	go func() {
		defer cancel()
		for ctx.Err() == nil && outer.Err() == nil {
			time.Sleep(followEvery)
			at.simulated.Store(int64(time.Since(began)))
		}
	}()
	return ctx, cancel
}
