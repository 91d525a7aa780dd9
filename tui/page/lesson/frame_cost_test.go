package lesson_test

import (
	"fmt"
	"math"
	"runtime"
	"strings"
	"testing"
	"time"

	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/inproc"
)

// learnerData is what a learner stores beside the steps.
type learnerData struct{ keys, valueBytes int }

// store reports whether the nodes have taken the data. A cluster doesn't before it is created.
func (d learnerData) store(r *lessonReader) bool {
	l, ctx := r.session.Lab(), r.t.Context()
	if reply, _ := l.Exec(ctx, "redis-cli -c -p node-1 exists big"); !strings.Contains(reply, "(integer)") {
		return false
	}
	pipe := l.MustNode("node-1").Client().Pipeline()
	if l.MustNode("node-1").Spec().Cluster {
		pipe = l.ClusterClient().Pipeline()
	}
	for i := range d.keys {
		pipe.Set(ctx, fmt.Sprint("user:", i), i, 0)
	}
	if d.valueBytes > 0 {
		pipe.Set(ctx, "big", strings.Repeat("x", d.valueBytes), 0)
	}
	if _, err := pipe.Exec(ctx); err != nil {
		r.t.Fatal(err)
	}
	return true
}

// compareFrames takes a lesson without and with the data, side by side. After each step, it compares the cost of their
// frames at two sizes, and returns the highest ratio.
func compareFrames(
	t testing.TB, ex kit.Exercise, backend func() lab.Backend, data learnerData, cost frameCost,
) float64 {
	empty, full := startLessonReaderOn(t, ex, kit.Do, backend()), startLessonReaderOn(t, ex, kit.Do, backend())
	empty.session.Pace(nil)
	full.session.Pace(nil)
	worst, isStored := 0.0, false
	for i := range ex.Steps {
		empty.takeStep(i)
		full.takeStep(i)
		isStored = isStored || data.store(full)
		runtime.GC() // of what the step has left behind
		for _, size := range [][2]int{{80, 24}, {120, 40}} {
			empty.resize(size[0], size[1], kit.En)
			full.resize(size[0], size[1], kit.En)
			without, with := math.Inf(1), math.Inf(1)
			for range cost.rounds { // the nodes go on working, so the cheapest frame counts
				without, with = min(without, cost.of(empty.m.View)), min(with, cost.of(full.m.View))
			}
			worst = max(worst, with/without)
		}
	}
	if !isStored {
		t.Fatal("no step has accepted the data")
	}
	return worst
}

type frameCost struct {
	of     func(draw func() string) float64
	rounds int
}

func bytesAllocatedBy(draw func() string) float64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	draw()
	runtime.ReadMemStats(&after)
	return float64(after.TotalAlloc - before.TotalAlloc)
}

func timeTakenBy(draw func() string) float64 {
	began := time.Now()
	draw()
	return float64(time.Since(began))
}

func TestAFrameDoesNotGrowWithTheData(t *testing.T) {
	single, sim := documents.Lessons()[0], func() lab.Backend { return inproc.Sim() }
	for _, data := range []learnerData{{keys: 10_000}, {valueBytes: 1 << 20}} {
		inproc.Bubble(t, func(t *testing.T) {
			ratio := compareFrames(t, single, sim, data, frameCost{bytesAllocatedBy, 3})
			if ratio > 2 {
				t.Errorf("with %+v, a frame allocates %.1f times as much, want at most twice", data, ratio)
			}
		})
	}
}

// BenchmarkFrameWithData reports how much slower the frames of each hands-on lab get with much data, at worst.
func BenchmarkFrameWithData(b *testing.B) {
	realTime := func() lab.Backend { return inproc.New() }
	for _, ex := range documents.Lessons() {
		b.Run(ex.ID, func(b *testing.B) {
			worst := 0.0
			for b.Loop() {
				data := learnerData{keys: 100_000, valueBytes: 10 << 20}
				worst = max(worst, compareFrames(b, ex, realTime, data, frameCost{timeTakenBy, 30}))
			}
			b.ReportMetric(worst, "full/empty")
		})
	}
}
