package documents_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

// breakInTask leaves a task, and goes on with it.
func (l *learner) breakInTask() {
	l.leaveAndResume()
	if !l.CanResume() || !l.IsBuilding() {
		l.t.Fatal("the task begins again, want it to go on")
	}
	l.enter()
}

func (l *learner) typeLines(lines ...kit.Cmd) {
	_, err := l.run.Type(l.t.Context(), lines...)
	l.must(err)
}

// tryWithBreaks begins the task, and leaves it before the first line, after each wait, and at the end.
func (l *learner) tryWithBreaks(lines []kit.Cmd) []kit.Result {
	const settle = 15 * time.Second
	l.enter()
	l.breakInTask()
	l.must(l.run.Sleep(l.t.Context(), settle))
	for _, line := range lines {
		l.typeLines(line)
		if strings.HasPrefix(line.Line, "wait ") {
			l.breakInTask()
			l.must(l.run.Sleep(l.t.Context(), settle))
		}
	}
	l.breakInTask()
	return l.Check(l.t.Context())
}

func TestBreaksChangeNoVerdictOfATaskThatBuilds(t *testing.T) {
	testset.All.Only(t)
	for _, ex := range documents.Lessons() {
		task := ex.Tasks[0]
		if !task.Builds {
			continue
		}
		t.Run(ex.ID, func(t *testing.T) {
			var saved kit.Exercise
			inproc.Bubble(t, func(t *testing.T) { saved = atTask(t, ex.WithTask(0)).checkpoint() })
			try := func(name string, lines []kit.Cmd, want bool) {
				t.Run(name, func(t *testing.T) {
					inproc.Bubble(t, func(t *testing.T) {
						results := newLearner(t, saved).tryWithBreaks(lines)
						failed := slices.IndexFunc(results, func(r kit.Result) bool { return !r.OK })
						if failed >= 0 && want {
							t.Errorf("saw %q, want %q", results[failed].Seen, results[failed].Awaited)
						} else if failed < 0 && !want {
							t.Error("the checks hold after a pitfall")
						}
					})
				})
			}
			try("solution", task.Commands, true)
			if !testset.Release.Runs() {
				return
			}
			for _, route := range task.OtherRoutes {
				try(route.Name, route.Commands, true)
			}
			for _, pitfall := range task.Pitfalls {
				try(pitfall.Name, pitfall.Commands, false)
			}
		})
	}
}

// Each breach is undone at once, so that only the rule's own memory and watch can show it.
func TestRulesOutlastABreak(t *testing.T) {
	testset.All.Only(t)
	breaches := map[string]string{documents.ArrangeID: "heal-undone", documents.AssembleID: "typed-again-with-mark"}
	for id, name := range breaches {
		ex := lessonByID(id).WithTask(0)
		pitfalls := ex.Tasks[0].Pitfalls
		lines := pitfalls[slices.IndexFunc(pitfalls, func(p kit.Pitfall) bool { return p.Name == name })].Commands
		t.Run(id, func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				l := atTask(t, ex)
				l.enter()
				l.breakInTask()
				l.must(l.run.Sleep(t.Context(), 15*time.Second))
				if breach := l.Trouble().Breach; breach != (kit.Text{}) {
					t.Fatalf("breach = %q after a break, want none", breach.En)
				}
				l.typeLines(lines...)
				l.breakInTask() // before the next poll
				if l.Trouble().Breach == (kit.Text{}) {
					t.Error("the broken rule holds again after a break")
				}
			})
		})
	}
}

func TestMarkedKeyRaisesNoFalseAlarmAfterABreak(t *testing.T) {
	testset.All.Only(t)
	const key, year = "key:test:1", 365 * 24 * time.Hour
	for name, change := range map[string]func(context.Context, *redis.Client) error{
		"moved-by-restore": func(ctx context.Context, c *redis.Client) error {
			return c.RestoreReplace(ctx, key, 0, c.Dump(ctx, key).Val()).Err()
		},
		"a-year-older": func(ctx context.Context, c *redis.Client) error {
			return c.Expire(ctx, key, c.TTL(ctx, key).Val()-year).Err()
		},
	} {
		t.Run(name, func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				l := atTask(t, lessonByID(documents.AssembleID).WithTask(0))
				l.enter()
				l.must(change(t.Context(), l.Lab().MustNode(l.Expand("{val:move-source}")).Client()))
				l.breakInTask()
				l.must(l.run.Sleep(t.Context(), 15*time.Second))
				l.solve()
				l.pass()
			})
		})
	}
}

// Earlier releases saved every begun task as open, without all that its rules need to go on.
func TestTaskLeftWithAnEarlierReleaseBeginsAgain(t *testing.T) {
	testset.All.Only(t)
	inproc.Bubble(t, func(t *testing.T) {
		l := atTask(t, lessonByID(documents.ArrangeID).WithTask(0))
		l.enter()
		saved := l.checkpoint()
		saved.FromValues.Values["task-state"] = kit.SavedValue{JSON: `"open"`, Text: "open"}
		l.must(l.Close())
		l.open(saved)
		if l.CanResume() || l.IsBuilding() {
			t.Error("the task goes on, want it to begin again")
		}
	})
}
