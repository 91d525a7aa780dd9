package lessontest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/inproc"
)

// Bench is a lesson's lab in simulated time, on which a test tries checks and actions one by one.
type Bench struct {
	*kit.Run
	t *testing.T
}

// OnBench starts the lab of an exercise, and calls test in place of its steps.
func OnBench(t *testing.T, ex kit.Exercise, test func(*testing.T, Bench)) {
	inproc.Bubble(t, func(t *testing.T) {
		b := Bench{t: t}
		keepRun := func(_ context.Context, r *kit.Run) error {
			b.Run = r
			return nil
		}
		ex.ID = "test/bench"
		ex.Steps = []kit.Step{{Name: "bench", Do: keepRun}}
		runner := kit.New(ex, inproc.Sim(), kit.Do, kit.En)
		defer func() { _ = runner.Close() }()
		if err := errors.Join(runner.Start(t.Context()), runner.RunDo(t.Context())); err != nil {
			t.Fatal(err)
		}
		test(t, b)
	})
}

// Do runs actions, which must succeed.
func (b Bench) Do(actions ...expect.Action) {
	b.t.Helper()
	if err := expect.Sequence(actions...)(b.t.Context(), b.Run); err != nil {
		b.t.Fatal(err)
	}
}

// At types lines at a node, or at [kit.LabNode].
func (b Bench) At(node string, lines ...string) {
	b.t.Helper()
	for _, line := range lines {
		b.Do(expect.TypeLines(kit.At(node, line)))
	}
}

// Holds waits until a check holds. What the check sees must contain want.
func (b Bench) Holds(c kit.Check, want string) {
	b.t.Helper()
	b.Do(expect.Await(c))
	seen, err := c.Probe(b.t.Context(), b.Run)
	if err != nil || !strings.Contains(seen, b.Expand(want)) {
		b.t.Errorf("%s: saw %q, %v; want %q", c.Name.En, seen, err, want)
	}
}

// Fails expects a check to fail now, with want in what it sees or in its error.
func (b Bench) Fails(c kit.Check, want string) {
	b.t.Helper()
	seen, err := c.Probe(b.t.Context(), b.Run)
	if err == nil || !strings.Contains(fmt.Sprint(seen, ": ", err), b.Expand(want)) {
		b.t.Errorf("%s: saw %q, %v; want a failure with %q", c.Name.En, seen, err, want)
	}
}

// Lost checks whether a check says that it can no longer hold.
func (b Bench) Lost(c kit.Check, want bool) {
	b.t.Helper()
	if got := c.Lost(b.Run); got != want {
		b.t.Errorf("%s: Lost = %t, want %t", c.Name.En, got, want)
	}
}

// Answers checks the key that a Step.Answer returns. An empty want stands for an error.
func (b Bench) Answers(answer func(context.Context, *kit.Run) (string, error), want string) {
	b.t.Helper()
	got, err := answer(b.t.Context(), b.Run)
	if got != want || (err != nil) != (want == "") {
		b.t.Errorf("answer = %q, %v; want %q", got, err, want)
	}
}
