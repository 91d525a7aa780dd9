package headless_test

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/own"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/tui/internal/lesson/headless"
)

func scenarioLesson(t *testing.T, text string) kit.Exercise {
	t.Helper()
	s, err := lab.ParseScenario(text)
	if err != nil {
		t.Fatal(err)
	}
	topology, _ := s.Topology()
	return play.On(topology, s)
}

// simulatedOptions returns the options for running lessons in simulated time.
func simulatedOptions(t *testing.T, lessons ...kit.Exercise) headless.Options {
	return headless.Options{
		Lessons: lessons, Mode: kit.Do, Lang: kit.En, OpenBackend: func() (backend.Backend, error) { return inproc.Sim(), nil },
		WrapRun: func(f func()) error {
			inproc.Bubble(t, func(*testing.T) { f() })
			return nil
		},
	}
}

func TestSimulatedRunTimesOut(t *testing.T) {
	o := simulatedOptions(t, scenarioLesson(t, "topology single\n1000h end"))
	o.LessonTimeout = 20 * time.Millisecond
	if sum := headless.Run(t.Context(), o); sum.OK || !strings.Contains(sum.Lessons[0].Error, "not done within 20ms (--timeout)") {
		t.Errorf("got %+v; want sum.OK = false, sum.Lessons[0].Error to contain %q", sum, "not done within 20ms (--timeout)")
	}
}

func TestSimulatedRunIsInterrupted(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	ex := scenarioLesson(t, "topology single\n1000h end")
	o := simulatedOptions(t, ex, ex)
	inside := o.WrapRun
	o.WrapRun = func(f func()) error {
		interrupt()
		return inside(f)
	}
	if sum := headless.Run(ctx, o); sum.OK || len(sum.Lessons) != 1 || !strings.HasPrefix(sum.Lessons[0].Error, "interrupted") {
		t.Errorf("got %+v; want sum.OK = false, len(sum.Lessons) = 1, sum.Lessons[0].Error to start with %q", sum, "interrupted")
	}
}

func TestLessonThatHangsIsAbandoned(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var progress bytes.Buffer
		sum := headless.Run(t.Context(), headless.Options{
			Lessons: []kit.Exercise{headlessLesson("a/one", false), headlessLesson("a/two", false)}, Lang: kit.En,
			LessonTimeout: 8 * time.Second, StopGracePeriod: time.Second, ProgressOut: &progress,
			WrapRun: func(func()) error { <-t.Context().Done(); return nil },
		})
		if !sum.Abandoned || sum.OK || len(sum.Lessons) != 1 || sum.Seconds != 9 {
			t.Errorf("got %+v; want sum.Abandoned = true, sum.OK = false, len(sum.Lessons) = 1, sum.Seconds = 9", sum)
		}
		if want := "[2s] a/one (1 of 2): starting the nodes\n[7s] a/one (1 of 2): starting the nodes\n"; progress.String() != want {
			t.Errorf("progress = %q, want %q", progress.String(), want)
		}
	})
}

func TestErrorRepliesAreReported(t *testing.T) {
	lesson := own.Read(fstest.MapFS{"x.md": {Data: []byte("# T\n\nAbout.\n\n## a: A\n\nText.\n\n```lab\n" +
		"node-1> SET k v # fine\nnode-1> LPUSH k v\nnode-1> CONFIG SET hzz 5\ncheck refused node-1 WRONGTYPE # meant\n```\n")}}, "own")
	if len(lesson.Mistakes) > 0 {
		t.Fatalf("got %v, want none", lesson.Mistakes)
	}
	for _, c := range []struct {
		ex               kit.Exercise
		text, json, last string
	}{
		{scenarioLesson(t, "topology single\n\n1s @node-1 CONFIG SET hzz 5"), "refused, line 3: node-1> CONFIG SET hzz 5: ERR Unknown option", `"line": 3`, "FAILED"},
		{scenarioLesson(t, "topology single\n1s @node-1 EVALSHA 0 0"), "refused, line 2: node-1> EVALSHA 0 0: NOSCRIPT", `"line": 2`, "finished with refused commands (1)"},
		{lesson.Chapter.Lessons[0], "refused, x.md:12: node-1> CONFIG SET hzz 5: ERR Unknown option", `"file": "x.md"`, "finished with refused commands (1)"},
	} {
		var text, json, last bytes.Buffer
		o := simulatedOptions(t, c.ex)
		o.ResultOut = &text
		sum := headless.Run(t.Context(), o)
		headless.PrintSummary(&last, sum, kit.En)
		if err := headless.PrintJSON(&json, sum); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(text.String(), c.text) || !strings.Contains(json.String(), c.json) || !strings.HasPrefix(last.String(), c.last) {
			t.Errorf("got:\n%s%s%s\nwant %q, %q and %q", &text, &last, &json, c.text, c.json, c.last)
		}
		if shown := sum.Lessons[0].Measures["Refused lines"]; c.ex.Free && !strings.Contains(shown, sum.Lessons[0].Refused[0].Reply) {
			t.Errorf("the playground shows %q, want the reply", shown)
		}
	}
}

// lateBackend runs in real time as far as the lab knows, and a round trip to its nodes takes 600 ms.
type lateBackend struct{ *inproc.Backend }

func (lateBackend) Ping(context.Context) { time.Sleep(600 * time.Millisecond) } // in a bubble

func TestOverloadIsNamedAndChangesNoVerdict(t *testing.T) {
	for expectation, passes := range map[string]bool{"node-1 up": true, "node-1 down": false} {
		s, err := lab.ParseScenario("topology single\n3s end\nexpect " + expectation)
		if err != nil {
			t.Fatal(err)
		}
		var text, junit bytes.Buffer
		o := simulatedOptions(t)
		o.Scenarios, o.ResultOut = []play.Script{{File: "s.txt", Topology: lab.Single(), Scenario: s}}, &text
		o.OpenBackend = func() (backend.Backend, error) { return lateBackend{inproc.New(inproc.Apart(64 << 20))}, nil }
		sum := headless.Run(t.Context(), o)
		if err := headless.PrintJUnit(&junit, sum, kit.En); err != nil {
			t.Fatal(err)
		}
		if figures := sum.Lessons[0].Overload; sum.OK != passes || (figures == nil) != passes || !passes && figures.DelayMillis != 600 {
			t.Errorf("expect %s: OK = %v with overload %+v; want %v, and 600 ms only for the failure", expectation, sum.OK, figures, passes)
		}
		for _, output := range []string{text.String(), junit.String()} {
			if strings.Contains(output, "overload: the machine was up to 600ms late") == passes {
				t.Errorf("expect %s: want the note only on the failure, got:\n%s", expectation, output)
			}
		}
	}
}
