package headless_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/tui/internal/lesson/headless"
)

func headlessChapters() []kit.Chapter {
	lesson := func(id string) kit.Exercise { return kit.Exercise{ID: id, Title: kit.T(id, id), Topology: lab.Single} }
	return []kit.Chapter{
		{ID: "single", Title: kit.T("Single", "单"), Lessons: []kit.Exercise{lesson("single/first"), lesson("single/same")}},
		{ID: "replication", Title: kit.T("Replication", "复制"), Lessons: []kit.Exercise{lesson("replication/read-only"), lesson("replication/same")}},
	}
}

func TestMatchLessons(t *testing.T) {
	for _, c := range []struct {
		words string
		want  string
		err   string
	}{
		{"all", "single/first single/same replication/read-only replication/same", ""},
		{"single", "single/first single/same", ""},
		{"read-only", "replication/read-only", ""},
		{"single/first single all", "single/first single/same replication/read-only replication/same", ""},
		{"same", "", `unknown lesson "same"; did you mean single/same or replication/same?`},
		{"replication/read-olny", "", "did you mean replication/read-only?"},
		{"singel", "", "did you mean single?"},
		{"quux", "", `unknown lesson "quux"; redislab list shows them all`},
	} {
		got, err := headless.MatchLessons(exercises.SummarizeChapters(headlessChapters()...), strings.Fields(c.words))
		var ids []string
		for _, ex := range got {
			ids = append(ids, ex.ID)
		}
		if strings.Join(ids, " ") != c.want || (err == nil) != (c.err == "") || err != nil && !strings.Contains(err.Error(), c.err) {
			t.Errorf("%s: got %v, %v; want %q, %q", c.words, ids, err, c.want, c.err)
		}
	}
}

func TestParseTopology(t *testing.T) {
	for in, want := range map[string]int{"single": 1, "one-to-one": 2, "one-to-many": 3, "one-to-many:5": 6, "tree": 5, "tree:2,2": 7, "sentinel": 6, "sentinel:5": 8, "sentinel:1,1": 3, "cluster": 6, "cluster:4,2": 12, "replication/read-only": 1} {
		if got, err := headless.ParseTopology(headlessChapters(), in); err != nil || len(got.Nodes) != want || got.Validate() != nil {
			t.Errorf("%q: %d nodes, %v; want no error, len(got.Nodes) = %v, got.Validate() = nil", in, len(got.Nodes), err, want)
		}
	}
	for _, in := range []string{"", "single:2", "one-to-many:0", "one-to-many:2,2", "one-to-many:x", "tree:50,50", "sentinel:0", "sentinel:3,2,1", "sentinel:160,150", "cluster:0", "cluster:3,1,1", "tree:99999999999999999999", "all"} {
		if _, err := headless.ParseTopology(headlessChapters(), in); err == nil {
			t.Errorf("%q: no error", in)
		}
	}
}

// headlessLesson returns a lesson with a step for the learner to solve. If broken is set, its check never
// holds.
func headlessLesson(id string, broken bool, needs ...backend.Capability) kit.Exercise {
	check := kit.Check{Name: kit.T("k is v", "k 是 v"), Within: 50 * time.Millisecond, Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		got, err := r.Lab.Node("node-1").Client().Get(ctx, "k").Result()
		if err == nil && broken {
			err = errors.New("not today")
		}
		return got, err
	}}
	return kit.Exercise{ID: id, Title: kit.T("Title", "标题"), Topology: lab.Single, Needs: needs, Steps: []kit.Step{
		{Name: "set", Commands: []kit.Cmd{{Node: "node-1", Line: "SET k v"}}, Checks: []kit.Check{check}},
		{Name: "rest", Checks: []kit.Check{check, check}},
	}}
}

func runHeadless(t *testing.T, lessons ...kit.Exercise) (headless.Summary, string) {
	t.Helper()
	var out bytes.Buffer
	sum := headless.Run(context.Background(), headless.Options{
		Lessons: lessons, Mode: kit.Do, Lang: kit.En, LessonTimeout: time.Minute, Backend: "inproc", ResultOut: &out,
		OpenBackend: func() (backend.Backend, error) { return inproc.New(), nil },
	})
	return sum, out.String()
}

func TestRunPasses(t *testing.T) {
	sum, out := runHeadless(t, headlessLesson("a/good", false), headlessLesson("a/skipped", false, backend.CanRealRedis))
	full := headless.Score{Passed: 3, Total: 3, Percent: 100}
	if !sum.OK || sum.Passed != 1 || sum.Skipped != 1 || sum.Score != full {
		t.Errorf("got %+v; want OK, 1 passed, 1 skipped, and the score %+v", sum, full)
	}
	for _, want := range []string{"unsolved: 0/1", "node-1> SET k v", "✓ k is v — saw: v", "passed: 3 of 3 checks", "skipped: a/skipped needs [real]"} {
		if !strings.Contains(out, want) {
			t.Errorf("%q is missing in\n%s", want, out)
		}
	}
}

// The output is in the learner's language, including what checks saw.
func TestRunInChinese(t *testing.T) {
	var out bytes.Buffer
	ex := headlessLesson("a/bad", false)
	ex.Steps[1].Checks[0].Probe = func(context.Context, *kit.Run) (string, error) { return "", errors.New("not yet") }
	sum := headless.Run(context.Background(), headless.Options{
		Lessons: []kit.Exercise{ex}, Mode: kit.Do, Lang: kit.Zh, Backend: "inproc", ResultOut: &out,
		OpenBackend: func() (backend.Backend, error) { return inproc.New(), nil },
	})
	headless.PrintSummary(&out, sum, kit.Zh)
	for _, want := range []string{"✓ k 是 v — 看到：v", "✗ k 是 v — 看到：not yet", "未通过：2/3 项检查", "失败：模式 do"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing in\n%s", want, out.String())
		}
	}
}

// Checks of steps that were not reached count as failed.
func TestRunFails(t *testing.T) {
	sum, out := runHeadless(t, headlessLesson("a/bad", true), headlessLesson("a/good", false))
	half := headless.Score{Passed: 3, Total: 6, Percent: 50}
	if sum.OK || sum.Failed != 1 || sum.Passed != 1 || sum.Score != half {
		t.Errorf("got %+v; want not OK, 1 failed, 1 passed, and the score %+v", sum, half)
	}
	if l := sum.Lessons[0]; l.Status != "failed" || l.Steps[0].OK || l.Steps[1].Reached || !strings.Contains(l.Error, "not today") {
		t.Errorf("got %+v; want l.Status = %q, l.Steps[0].OK = false, l.Steps[1].Reached = false, l.Error to contain %q", l, "failed", "not today")
	}
	if !strings.Contains(out, "✗ k is v — saw: v (not today)") {
		t.Errorf("output\n%s\nwant it to contain %q", out, "✗ k is v — saw: v (not today)")
	}
}

// If a step's checks hold before it is solved, they prove nothing, and the lesson fails.
func TestRunNoticesChecksThatProveNothing(t *testing.T) {
	ex := headlessLesson("a/idle", false)
	ex.Steps[0].Checks[0].Probe = func(context.Context, *kit.Run) (string, error) { return "always", nil }
	sum, _ := runHeadless(t, ex)
	if sum.OK || !strings.Contains(sum.Lessons[0].Error, kit.ErrUnsolved.Error()) {
		t.Errorf("got %+v; want sum.OK = false, sum.Lessons[0].Error to contain %q", sum.Lessons[0], kit.ErrUnsolved.Error())
	}
}

func TestEmptyRunFails(t *testing.T) {
	if sum, _ := runHeadless(t, headlessLesson("a/skipped", false, backend.CanRealRedis)); sum.OK {
		t.Error("only skipped lessons pass")
	}
	if sum, _ := runHeadless(t); sum.OK {
		t.Error("no lessons pass")
	}
}

func TestRunTimesOut(t *testing.T) {
	ex := headlessLesson("a/slow", true)
	ex.Steps[0].Checks[0].Within = time.Hour
	sum := headless.Run(context.Background(), headless.Options{Lessons: []kit.Exercise{ex}, Mode: kit.Watch, Lang: kit.En, LessonTimeout: 300 * time.Millisecond,
		OpenBackend: func() (backend.Backend, error) { return inproc.New(), nil }})
	if sum.OK || !strings.Contains(sum.Lessons[0].Error, "not done within 300ms (--timeout)") {
		t.Errorf("got %+v; want sum.OK = false, sum.Lessons[0].Error to contain %q", sum.Lessons[0], "not done within 300ms (--timeout)")
	}
}

func TestBackendThatDoesNotOpen(t *testing.T) {
	sum := headless.Run(context.Background(), headless.Options{Lessons: []kit.Exercise{headlessLesson("a/x", false)}, Mode: kit.Watch,
		OpenBackend: func() (backend.Backend, error) { return nil, fmt.Errorf("no server here") }})
	if sum.OK || sum.Lessons[0].Error != "no server here" {
		t.Errorf("got %+v; want sum.OK = false, sum.Lessons[0].Error = %q", sum.Lessons[0], "no server here")
	}
}
