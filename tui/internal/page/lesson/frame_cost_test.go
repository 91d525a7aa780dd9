package lesson_test

import (
	"fmt"
	"io"
	"math"
	"runtime"
	"strings"
	"testing"
	"time"

	tea "github.com/charmbracelet/bubbletea"
	"github.com/charmbracelet/lipgloss"
	"github.com/muesli/termenv"

	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/lesson"
	"redislab/tui/internal/page/lesson/fake"
	"redislab/tui/internal/ui/widget"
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
	t testing.TB, ex kit.Exercise, backend func() backend.Backend, data learnerData, cost frameCost,
) float64 {
	empty, full := startLessonReaderOn(t, ex, kit.Do, backend()), startLessonReaderOn(t, ex, kit.Do, backend())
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
	single, sim := documents.Lessons()[0], func() backend.Backend { return inproc.Sim() }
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
	realTime := func() backend.Backend { return inproc.New() }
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

// afterLongUse returns two pages of a lesson: a new one, and one on which a node has given a reply many times.
func afterLongUse(t testing.TB, reply string, times int) (first, later *lesson.Model) {
	open := func() *driver {
		c := page.NewCommon(widget.NewTheme(colourRenderer(), true, false), kit.En)
		c.SetSize(120, 40)
		c.WrapWaitingCmd = func(tea.Cmd) tea.Cmd { return nil }
		d := &driver{t: t, common: c, s: fake.New(exercise()), rec: &recorder{}}
		d.s.LabView, d.s.ProseByLang = sampleView(), map[kit.Lang]string{kit.En: proseEn}
		d.s.Reply = func(string) string { return reply }
		t.Cleanup(d.reopen(exercise()).m.CancelBackgroundWork)
		return d
	}
	used := open()
	for range times {
		used.press("GET k", "enter")
	}
	used.wantText("GET k", "xxx")
	return open().m, used.m
}

func colourRenderer() *lipgloss.Renderer {
	r := lipgloss.NewRenderer(io.Discard)
	r.SetColorProfile(termenv.ANSI256)
	return r
}

type longUse struct {
	name, reply string
	times       int
}

func longUses() []longUse {
	bulk := func(n int) string { return fmt.Sprintf("$%d\r\n%s\r\n", n, strings.Repeat("x", n)) }
	return []longUse{
		{"1MB-value", bulk(1 << 20), 1},
		{"1MB-list", "*16384\r\n" + strings.Repeat(bulk(64), 16384), 1},
		{"10000-lines", "*9\r\n" + strings.Repeat(bulk(40), 9), 1000},
	}
}

func (u longUse) costRatio(t testing.TB, cost frameCost) float64 {
	first, later := afterLongUse(t, u.reply, u.times)
	runtime.GC()
	before, after := math.Inf(1), math.Inf(1)
	for range cost.rounds {
		before, after = min(before, cost.of(first.View)), min(after, cost.of(later.View))
	}
	return after / before
}

func TestAFrameDoesNotGrowWithTheTranscript(t *testing.T) {
	for _, u := range longUses() {
		u.times = min(u.times, 200)
		if ratio := u.costRatio(t, frameCost{bytesAllocatedBy, 3}); ratio > 2 {
			t.Errorf("after %s, a frame allocates %.1f times as much, want at most twice", u.name, ratio)
		}
	}
}

// BenchmarkFrameAfterLongUse reports how much slower a frame is than on a new page.
func BenchmarkFrameAfterLongUse(b *testing.B) {
	for _, u := range longUses() {
		b.Run(u.name, func(b *testing.B) {
			worst := 0.0
			for b.Loop() {
				worst = max(worst, u.costRatio(b, frameCost{timeTakenBy, 100}))
			}
			b.ReportMetric(worst, "later/first")
		})
	}
}
