package kit_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/view"
)

// In this lesson the learner must kill one node and must not kill another.
func TestTroubleListsUnexpectedChanges(t *testing.T) {
	kill := kit.Step{Name: "kill", Commands: []kit.Cmd{kit.AtLab("kill node-2")}, Checks: []kit.Check{{Name: kit.T("c", "c"), Probe: alwaysHolds,
		Lost: func(r *kit.Run) bool { return r.Lab.MustNode("node-1").State() == view.StateKilled }}}}
	ex := lessonWithSteps(writeStep("a", "1"), kill, writeStep("b", "2"))
	ex.Topology = func() lab.Topology { return lab.OneToMany(2) }
	for _, c := range []struct {
		before, during, after string // lines for the lab, in the second step
		want                  string
	}{
		{"", "", "", "{{ } [] []}"},
		{"kill node-3", "", "", "{{ } [{node-3 killed}] []}"},
		{"kill node-3 | restart node-3", "", "", "{{ } [{node-3 up}] []}"}, // node-3 may have lost its data
		{"cut node-1 node-3", "", "", "{{ } [] [cut node-1 node-3]}"},
		{"", "kill node-2", "", "{{ } [] []}"},
		{"", "kill node-3", "", "{{ } [{node-3 killed}] []}"},
		{"", "kill node-3 | restart node-3", "", "{{ } [] []}"}, // the learner has put it right
		{"", "kill node-1", "", "{{c c} [] []}"},
		{"", "kill node-2 node-3", "check", "{{ } [{node-3 killed}] []}"}, // the next step may need node-3
	} {
		inproc.Bubble(t, func(t *testing.T) {
			r := kit.New(ex, inproc.Sim(), kit.Do, kit.En)
			must := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			enter := func(lines string) {
				for _, line := range strings.FieldsFunc(lines, func(r rune) bool { return r == '|' }) {
					must(r.Lab().Do(t.Context(), line))
				}
			}
			must(r.Start(t.Context()))
			defer func() { must(r.Close()) }()
			must(r.SkipTo(t.Context(), 1))
			if r.Step().Name != "kill" || r.Lab().Node("node-1").Client().Get(t.Context(), "a").Val() != "1" {
				t.Errorf("at step %s, without what the steps before do", r.Step().Name)
			}
			enter(c.before)
			if c.before == "" {
				must(r.RunDo(t.Context()))
			}
			enter(c.during)
			if c.after != "" {
				r.Check(t.Context())
			}
			trouble := r.Trouble()
			if got := fmt.Sprintf("{{%s %s} %v %v}", trouble.Lost.En, trouble.Lost.Zh, trouble.Changed, trouble.Faults); got != c.want {
				t.Errorf("%+v: %s, want %v", c, got, c.want)
			}
		})
	}
}

// A node that the step ends with SHUTDOWN is no trouble. Otherwise the next step would restart for ever.
func TestRequestedShutdownIsExpected(t *testing.T) {
	end := kit.Step{Name: "end", Commands: []kit.Cmd{kit.At("node-2", "SHUTDOWN NOSAVE")}, Checks: []kit.Check{{Name: kit.T("c", "c"), Probe: func(_ context.Context, r *kit.Run) (string, error) {
		if r.Lab.MustNode("node-2").State() == view.StateUp {
			return "", errors.New("it is up")
		}
		return "", nil
	}}}}
	ex := lessonWithSteps(end, writeStep("b", "2"))
	ex.Topology = lab.OneToOne
	inproc.Bubble(t, func(t *testing.T) {
		r := kit.New(ex, inproc.Sim(), kit.Do, kit.En)
		if err := errors.Join(r.Start(t.Context()), r.SkipTo(t.Context(), 1)); err != nil {
			t.Fatal(err)
		}
		defer func() { _ = r.Close() }()
		if trouble := r.Trouble(); !trouble.None() {
			t.Errorf("got %+v, want no problems", trouble)
		}
	})
}

// If the master was not killed yet, Check says so at once instead of waiting for the effects of the kill.
func TestChecksDoNotWaitForPendingCommands(t *testing.T) {
	never := kit.Check{Name: kit.T("c", "c"), Within: time.Minute, Probe: func(context.Context, *kit.Run) (string, error) { return "", errors.New("no") }}
	for _, c := range []struct{ asked, done, seen string }{
		{"kill node-1", "", "not done yet: @lab kill node-1"},
		{"kill node-1 node-2", "kill node-1", "not done yet: @lab kill node-1 node-2"},
		{"kill node-1", "stop node-1", "no"},
		{"kill master", "kill node-1", "no"},
		{"cut node-1 node-2 replication", "", "not done yet: @lab cut node-1 node-2 replication"},
		{"cut node-1 node-2 replication", "isolate node-2", "no"},
		{"heal", "", "not done yet: @lab heal"},
		{"heal", "heal node-1 node-2", "no"},
	} {
		ex := lessonWithSteps(kit.Step{Name: "s", Commands: []kit.Cmd{kit.AtLab(c.asked)}, Checks: []kit.Check{never}})
		ex.Topology = lab.OneToOne
		inproc.Bubble(t, func(t *testing.T) {
			r := kit.New(ex, inproc.Sim(), kit.Do, kit.En)
			if err := errors.Join(r.Start(t.Context()), r.RunDo(t.Context())); err != nil {
				t.Fatal(err)
			}
			defer func() { _ = r.Close() }()
			if c.done != "" {
				if err := r.Lab().Do(t.Context(), c.done); err != nil {
					t.Fatal(err)
				}
			}
			res := r.Check(t.Context())[0]
			if res.Seen != c.seen || (res.Took >= never.Within) != (c.seen == "no") {
				t.Errorf("%+v: saw %q after %s; want %q, and the full wait only if that is \"no\"", c, res.Seen, res.Took, c.seen)
			}
		})
	}
}
