package workspace

import (
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/exercises/practice"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
)

// moodyTest does what the environment says. It doesn't import the lab, so it links quickly.
const moodyTest = `package shop

import (
	"os"
	"testing"
)

func TestMood(t *testing.T) {
	print("here")
	switch os.Getenv("MOOD") {
	case "panic":
		panic("oops")
	case "killed":
		self, _ := os.FindProcess(os.Getpid())
		self.Kill()
		select {}
	case "spin":
		for {
		}
	}
}
`

func TestOnlyAMistakeErasesAPass(t *testing.T) {
	testset.All.Only(t)
	w, ex := &Workspace{Dir: t.TempDir()}, practice.Exercise{ID: "mood", File: "mood_test.go", Test: "TestMood"}
	write(t, filepath.Join(w.Dir, "go.mod"), moduleLine)
	for _, tt := range []struct {
		mood, extraCode string
		want            Outcome
		output          string
		isPassed        bool
	}{
		{"", "", Passed, "here", true},
		{"", "var _ = oops", DoesNotCompile, "undefined: oops", true},
		{"killed", "", MachineFault, "killed", true},
		{"panic", "", Failed, "at mood_test.go:12", false},
	} {
		if tt.mood == "killed" && runtime.GOOS == "windows" {
			continue // it has no signals
		}
		t.Setenv("MOOD", tt.mood)
		write(t, w.Path(ex), moodyTest+tt.extraCode)
		got, err := w.Run(t.Context(), ex)
		output := strings.Join(slices.Concat(got.Output, got.Prints), "\n")
		if got.Outcome != tt.want || !strings.Contains(output, tt.output) || err != nil {
			t.Errorf("Run = %s, %v:\n%s\nwant outcome %d with %q", got.Verdict(), err, output, tt.want, tt.output)
		}
		if slices.Contains(w.Passed(), ex.ID) != tt.isPassed {
			t.Errorf("after %q, the passes are %q; want a pass: %t", got.Verdict(), w.Passed(), tt.isPassed)
		}
	}

	b, err := w.compile(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	got, err := b.run(t.Context(), ex, ex.Test, time.Millisecond, "MOOD=spin")
	if got.Outcome != Hangs || err != nil {
		t.Errorf("an endless loop: %s %q, %v; want a hang", got.Verdict(), got.Output, err)
	}
	b.remove()
	if _, err := b.run(t.Context(), ex, ex.Test, time.Minute); err == nil || !strings.Contains(err.Error(), "GOTMPDIR") {
		t.Errorf("a program that can't start: %v, want advice instead of a verdict", err)
	}
}

// sweptTest fails in a case of its first sweep, unless the environment asks for a pass.
const sweptTest = `package shop

import (
	"context"
	"os"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/sweep"
)

func TestSwept(t *testing.T) {
	t.Run("by hand", func(t *testing.T) {
		inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
			print("first")
			l.Master(t).Client().Incr(t.Context(), "by-hand")
		})
	})
	for _, key := range []string{"visits{a}+", "later"} {
		t.Run(key, func(t *testing.T) {
			inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
				rdb := redis.NewClient(&redis.Options{Addr: l.Master(t).Addr(), Dialer: c.Dialer()})
				l.Adopt(rdb)
				c.Run(func(ctx context.Context) error { return rdb.Incr(ctx, key).Err() })
				print("count=", l.Master(t).Get(key))
				if l.Master(t).Get(key) == "2" && os.Getenv("MOOD") != "pass" {
					t.Error("counted twice")
				}
			})
		})
	}
}
`

func TestSweepShowsAndPlaysOneCase(t *testing.T) {
	testset.All.Only(t)
	w, ex := open(t, t.TempDir()), practice.Exercise{ID: "swept", File: "swept.go", Test: "TestSwept"}
	write(t, filepath.Join(w.Dir, "swept_test.go"), sweptTest)
	b, err := w.compile(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer b.remove()
	for _, tt := range []struct{ mood, output, print, story string }{
		{"fail", "To run only this case", "count=2", "INCR visits{a}+ → node-1: 2"},
		{"pass", "survived ", "first", "INCR by-hand"},
	} {
		t.Setenv("MOOD", tt.mood)
		got, err := b.run(t.Context(), ex, ex.Test, time.Minute)
		output := strings.Join(got.Output, "\n")
		if !strings.Contains(output, tt.output) || !slices.Equal(got.Prints, []string{tt.print}) || err != nil {
			t.Errorf("%v, the prints %q, and:\n%s\nwant %q and %q", err, got.Prints, output, tt.print, tt.output)
		}
		recording, err := b.record(t.Context(), ex, got)
		isWanted := func(line view.StoryLine) bool { return strings.Contains(line.Text.En, tt.story) }
		if !slices.ContainsFunc(recording.Story, isWanted) {
			t.Errorf("the recording has %v, %v; want %q", recording.Story, err, tt.story)
		}
	}
}
