package headless

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"redislab/exercises/kit"
	"redislab/lab/say"
)

// runPosition says how far a run has got, for lines of progress.
type runPosition struct {
	lessonIndex      atomic.Int64 // index into Options.Lessons
	stepName         atomic.Value // the name of the step; "" while the nodes start
	simulatedElapsed atomic.Int64 // the time.Duration that has passed in the lesson's bubble
}

func (p *runPosition) startLesson(lesson int) {
	p.lessonIndex.Store(int64(lesson))
	p.stepName.Store("")
	p.simulatedElapsed.Store(0)
}

func (p *runPosition) text(o Options) string {
	lang, i := o.Lang, p.lessonIndex.Load()
	activity := say.Textf("starting the nodes", "正在启动节点")
	if step, _ := p.stepName.Load().(string); step != "" {
		activity = say.Textf("step %s", "步骤 %s", step)
	}
	if d := time.Duration(p.simulatedElapsed.Load()); d > 0 {
		activity = say.Textf("%s, at %s of simulated time", "%s，模拟时间 %s", activity, d.Round(time.Second))
	}
	name, runs := o.Lessons[i].ID, max(1, o.Runs)
	if n := int(i) - (len(o.Lessons) - runs*len(o.Scenarios)); n >= 0 {
		name = o.Scenarios[n/runs].File
	}
	return say.Sprintf(lang, "%s (%d of %d): %s", "%s（%d/%d）：%s", name, i+1, len(o.Lessons), activity)
}

// runWithTimeout takes a lesson until ctx ends or the timeout has passed, in real time. After that it waits for the lesson to end, but no longer
// than grace unless that is 0.
func runWithTimeout(ctx context.Context, o Options, ex kit.Exercise, at *runPosition, grace time.Duration) (t lessonRun) {
	if o.LessonTimeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, o.LessonTimeout)
		defer cancel()
	}
	done := make(chan lessonRun, 1)
	go func() { done <- runInBubble(ctx, o, ex, at) }()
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
		return lessonRun{err: say.Errorf("its nodes are still busy, so the run ends here", "节点仍在忙，运行到此结束"), ctxErr: ctx.Err(), abandoned: true}
	}
}

func runInBubble(ctx context.Context, o Options, ex kit.Exercise, at *runPosition) (t lessonRun) {
	if o.WrapRun == nil {
		t = runLesson(ctx, o, ex, at)
		t.ctxErr = ctx.Err()
		return t
	}
	err := o.WrapRun(func() {
		inner, cancel := bubbleContext(ctx, at)
		defer cancel()
		t = runLesson(inner, o, ex, at)
		if inner.Err() != nil {
			t.ctxErr = ctx.Err()
		}
	})
	t.err = errors.Join(t.err, err)
	return t
}

// cancelPollInterval is the simulated time between two looks at a context from outside.
const cancelPollInterval = 50 * time.Millisecond

// bubbleContext returns a context for a bubble of simulated time, which ends soon after outer does. It polls: waiting for a channel from outside
// would keep simulated time from passing.
func bubbleContext(outer context.Context, at *runPosition) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.Background())
	began := time.Now()
	go func() {
		defer cancel()
		for ctx.Err() == nil && outer.Err() == nil {
			time.Sleep(cancelPollInterval)
			at.simulatedElapsed.Store(int64(time.Since(began)))
		}
	}()
	return ctx, cancel
}
