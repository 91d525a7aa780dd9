package kit_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/lab/view"
)

func alwaysHolds(context.Context, *kit.Run) (string, error) { return "fine", nil }

// expectValue expects a key's value.
func expectValue(key, want string) kit.Check {
	return kit.Check{
		Name: kit.T(key+" is "+want, key+" 是 "+want), Within: time.Second,
		Probe: func(ctx context.Context, r *kit.Run) (string, error) {
			got, err := r.Lab.Node("node-1").Client().Get(ctx, key).Result()
			if err == nil && got != want {
				err = errors.New("not " + want)
			}
			return got, err
		},
	}
}

func lessonWithSteps(steps ...kit.Step) kit.Exercise {
	var en strings.Builder
	en.WriteString("# T\n\nS.\n")
	for _, s := range steps {
		en.WriteString("\n## " + s.Name + ": N\n\nAt {addr:node-1}.\n")
	}
	prose := fstest.MapFS{
		"x.en.md": {Data: []byte(en.String())}, "x.zh.md": {Data: []byte(en.String())},
	}
	return kit.Bind(prose, kit.Exercise{ID: "t/x", Chapter: "t", Topology: lab.Single, Steps: steps})[0]
}

func writeStep(key, v string) kit.Step {
	return kit.Step{Name: key, Commands: []kit.Cmd{{"node-1", "SET " + key + " " + v}}, Checks: []kit.Check{expectValue(key, v)}}
}

// runSimulated runs a lesson in simulated time and passes its result to then.
func runSimulated(t *testing.T, ex kit.Exercise, m kit.Mode, then func(r *kit.Runner, rep kit.Report, err error)) {
	t.Helper()
	inproc.Bubble(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		r := kit.New(ex, inproc.Sim(), m, kit.En)
		rep, err := r.RunAll(ctx)
		then(r, rep, err)
	})
}

func TestRunAllSolvesByTyping(t *testing.T) {
	for _, m := range []kit.Mode{kit.Watch, kit.Do} {
		var kinds []kit.ProgressKind
		inproc.Bubble(t, func(t *testing.T) {
			r := kit.New(lessonWithSteps(writeStep("a", "1"), writeStep("b", "2")), inproc.Sim(), m, kit.En)
			r.Observe(func(p kit.Progress) { kinds = append(kinds, p.Kind) })
			rep, err := r.RunAll(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if len(rep.Steps) != 2 || !kit.AllOK(rep.Steps[1].Results) || rep.Steps[1].Results[0].Seen != "2" {
				t.Errorf("mode %s: report %+v; want 2 steps, the second passed with %q", m, rep, "2")
			}
			if unsolved := rep.Steps[0].Unsolved; (m == kit.Do) != (len(unsolved) == 1 && !kit.AllOK(unsolved)) {
				t.Errorf("mode %s: unsolved %+v, want one failed check in mode do, and only there", m, unsolved)
			}
		})
		if kinds[0] != kit.Started || kinds[len(kinds)-1] != kit.Closed || kinds[len(kinds)-2] != kit.Finished {
			t.Errorf("mode %s: progress %v; want kinds[0] = %v, kinds[len(kinds)-1] = %v, kinds[len(kinds)-2] = %v", m, kinds, kit.Started, kit.Closed, kit.Finished)
		}
	}
}

func TestACheckThatHoldsUnsolvedIsAnError(t *testing.T) {
	step := writeStep("a", "1")
	step.Checks = []kit.Check{{Name: kit.T("always", "总是"), Probe: alwaysHolds}}
	runSimulated(t, lessonWithSteps(step), kit.Do, func(_ *kit.Runner, _ kit.Report, err error) {
		if !errors.Is(err, kit.ErrUnsolved) {
			t.Errorf("error %v, want ErrUnsolved", err)
		}
	})
	runSimulated(t, lessonWithSteps(step), kit.Watch, func(_ *kit.Runner, _ kit.Report, err error) {
		if err != nil {
			t.Errorf("mode watch: %v", err)
		}
	})
}

func TestAFailingCheckSaysWhatItSaw(t *testing.T) {
	step := writeStep("a", "1")
	step.Checks = []kit.Check{expectValue("a", "2")}
	runSimulated(t, lessonWithSteps(step), kit.Watch, func(_ *kit.Runner, rep kit.Report, err error) {
		if !errors.Is(err, kit.ErrChecks) || !strings.Contains(err.Error(), `awaited "a is 2", saw "1 (not 2)"`) {
			t.Errorf("error %v; want %v, an error containing %q", err, kit.ErrChecks, `awaited "a is 2", saw "1 (not 2)"`)
		}
		if took := rep.Steps[0].Results[0].Took; took < time.Second || took > 2*time.Second {
			t.Errorf("it was awaited for %v, want a second", took)
		}
	})
}

// If a node is paused for a moment, a single look can use up all the time that the check has.
func TestCheckProbesSeveralTimes(t *testing.T) {
	const minProbes = 5
	looks := 0
	step := kit.Step{Name: "s", Checks: []kit.Check{{Name: kit.T("slow", "慢"), Within: time.Second, Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		if looks++; looks < minProbes {
			return "", errors.Join(r.Lab.Clock().Sleep(ctx, 2*time.Second), errors.New("no answer"))
		}
		return "", nil
	}}}}
	runSimulated(t, lessonWithSteps(step), kit.Watch, func(_ *kit.Runner, _ kit.Report, err error) {
		if err != nil {
			t.Error(err)
		}
	})
}

// While a check waits, it reports what it sees: each thing once, and nothing if it holds at once.
func TestWaitingCheckReportsProgress(t *testing.T) {
	seeing := func(_ context.Context, r *kit.Run) (string, error) { return "11", errors.New("not 12") }
	ex := lessonWithSteps(kit.Step{Name: "s", Checks: []kit.Check{
		{Name: kit.T("at once", "马上"), Probe: alwaysHolds},
		{Name: kit.T("never", "从不"), Within: time.Minute, Probe: seeing},
	}})
	inproc.Bubble(t, func(t *testing.T) {
		r, told := kit.New(ex, inproc.Sim(), kit.Do, kit.En), []string(nil)
		r.Observe(func(p kit.Progress) {
			if p.Kind == kit.Awaiting {
				told = append(told, p.Step+": "+p.Seen)
			}
		})
		if err := errors.Join(r.Start(t.Context()), r.RunDo(t.Context())); err != nil {
			t.Fatal(err)
		}
		defer func() { _ = r.Close() }()
		r.Check(t.Context())
		if got := strings.Join(told, "; "); got != "s: 11 (not 12)" {
			t.Errorf("told %q, want %q", got, "s: 11 (not 12)")
		}
	})
}

// A check that is polled measures the same value again and again. Only the first is logged as an
// event.
func TestSameMeasureIsRecordedOnce(t *testing.T) {
	probe := 0
	step := kit.Step{Name: "s", Checks: []kit.Check{{Name: kit.T("m", "m"), Within: time.Second, Probe: func(_ context.Context, r *kit.Run) (string, error) {
		probe++
		r.Measure("round", "轮", min(probe, 2))
		if probe < 20 {
			return "", errors.New("again")
		}
		notes := 0
		for _, e := range r.Lab.Events() {
			if e.Kind == "lesson.measure" {
				notes++
			}
		}
		if notes != 2 {
			t.Errorf("%d events of two values, want 2", notes)
		}
		return "", nil
	}}}}
	runSimulated(t, lessonWithSteps(step), kit.Watch, func(_ *kit.Runner, rep kit.Report, err error) {
		if err != nil || len(rep.Measures) != 1 || rep.Measures[0].Value != "2" {
			t.Errorf("measures %v, error %v; want no error, len(rep.Measures) = 1, rep.Measures[0].Value = %q", rep.Measures, err, "2")
		}
	})
}

func TestPredictionsAreAnsweredFromTheRun(t *testing.T) {
	step := writeStep("a", "1")
	step.Answer = func(ctx context.Context, r *kit.Run) (string, error) {
		v, err := r.Lab.Node("node-1").Client().Get(ctx, "a").Result()
		kit.Key[string]("seen").Set(r, v)
		return "is-" + v, err
	}
	step.Question = &kit.Question{
		Text: kit.T("q", "问"), Choices: []kit.Choice{{"is-0", kit.T("zero", "零")}, {"is-1", kit.T("one", "一")}}, Explain: kit.T("It is {val:seen}.", "是 {val:seen}。"),
	}
	inproc.Bubble(t, func(t *testing.T) {
		r := kit.New(lessonWithSteps(step), inproc.Sim(), kit.Watch, kit.En)
		if err := r.Guess(2); err == nil {
			t.Error("a choice that is not there was taken")
		}
		if err := r.Guess(1); err != nil {
			t.Error(err)
		}
		rep, err := r.RunAll(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		want := kit.Outcome{Guess: 1, Correct: 1, Key: "is-1", Right: true, Choice: "one", Explain: "It is 1."}
		if o := rep.Steps[0].Outcome; o == nil || *o != want {
			t.Errorf("outcome %+v, want %+v", o, want)
		}
	})
}

// An answer that is not one of the choices is an error.
func TestAnUnknownAnswerIsAnError(t *testing.T) {
	step := writeStep("a", "1")
	step.Answer = func(context.Context, *kit.Run) (string, error) { return "tow", nil }
	step.Question = &kit.Question{Choices: []kit.Choice{{Key: "one"}, {Key: "two"}}}
	runSimulated(t, lessonWithSteps(step), kit.Watch, func(_ *kit.Runner, _ kit.Report, err error) {
		if err == nil || !strings.Contains(err.Error(), `t/x: step a: the answer is "tow", the choices are ["one" "two"]`) {
			t.Errorf("error %v; want an error containing %q", err, `t/x: step a: the answer is "tow", the choices are ["one" "two"]`)
		}
	})
}

func TestMissingCapabilitySkips(t *testing.T) {
	ex := lessonWithSteps(writeStep("a", "1"))
	ex.Needs = []backend.Capability{backend.CanRealRedis}
	runSimulated(t, ex, kit.Watch, func(_ *kit.Runner, _ kit.Report, err error) {
		var skip *kit.SkipError
		if !errors.As(err, &skip) || skip.Missing[0] != backend.CanRealRedis {
			t.Errorf("error %v, want a SkipError", err)
		}
	})
}

func TestCancelEndsAWaitingCheck(t *testing.T) {
	step := kit.Step{Name: "a", Checks: []kit.Check{expectValue("never", "x").In(time.Hour)}}
	inproc.Bubble(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		r := kit.New(lessonWithSteps(step), inproc.Sim(), kit.Watch, kit.En)
		r.Observe(func(p kit.Progress) {
			if p.Kind == kit.Did {
				time.AfterFunc(time.Minute, cancel)
			}
		})
		from := time.Now()
		_, err := r.RunAll(ctx)
		if err == nil || time.Since(from) > 2*time.Minute {
			t.Errorf("after %v: error %v; want an error, time.Since(from) at most 2*time.Minute", time.Since(from), err)
		}
		if st := r.Lab().Node("node-1").State(); st != view.StateKilled {
			t.Errorf("after RunAll the node is %s, want %v", st, view.StateKilled)
		}
	})
}

func TestAFailingDoEndsTheRun(t *testing.T) {
	boom := errors.New("boom")
	step := kit.Step{Name: "a", Do: func(context.Context, *kit.Run) error { return boom }, Checks: []kit.Check{expectValue("a", "1")}}
	runSimulated(t, lessonWithSteps(step), kit.Watch, func(r *kit.Runner, _ kit.Report, err error) {
		if !errors.Is(err, boom) || !strings.Contains(err.Error(), "t/x: step a") {
			t.Errorf("error %v; want %v, an error containing %q", err, boom, "t/x: step a")
		}
		if err := r.Close(); err != nil {
			t.Errorf("a second Close: %v", err)
		}
	})
}

// A node that refuses is a result; a node that does not exist is a mistake in the lesson.
func TestTypingAtNoNodeEndsTheRun(t *testing.T) {
	step := writeStep("a", "1")
	step.Commands[0].Node = "slave"
	runSimulated(t, lessonWithSteps(step), kit.Watch, func(_ *kit.Runner, _ kit.Report, err error) {
		if err == nil || !strings.Contains(err.Error(), `no node "slave" in this lab, which has [node-1]`) {
			t.Errorf("error %v; want an error containing %q", err, `no node "slave" in this lab, which has [node-1]`)
		}
	})
}

func TestTimeoutIsReportedAsSuch(t *testing.T) {
	never, other := expectValue("a", "2"), expectValue("a", "1")
	never.Within = time.Hour
	ex := lessonWithSteps(kit.Step{Name: "wait", Commands: []kit.Cmd{{"node-1", "SET a 1"}}, Checks: []kit.Check{never, other}})
	inproc.Bubble(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		rep, err := kit.New(ex, inproc.Sim(), kit.Watch, kit.En).RunAll(ctx)
		if !errors.Is(err, context.DeadlineExceeded) || errors.Is(err, kit.ErrChecks) {
			t.Errorf("RunAll = %v, want a timeout", err)
		}
		for i, want := range []string{"the time was up; last seen: 1 (not 2)", "the time was up"} {
			if res := rep.Steps[0].Results[i]; res.OK || !res.Stopped || res.Seen != want {
				t.Errorf("check %d: OK %v, stopped %v, seen %q; want it stopped with %q", i, res.OK, res.Stopped, res.Seen, want)
			}
		}
	})
}
