package lesson_test

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/node/testkit/testset"
)

func TestATaskSaysThatItsGoalHasChanged(t *testing.T) {
	testset.All.Only(t)
	ex := lessonByID(documents.SentinelsID)
	task := ex.Tasks[slices.IndexFunc(ex.Tasks, func(s kit.Step) bool { return s.Name == "task" })]
	task.Roles = slices.Clone(task.Roles)
	wanted := &task.Roles[slices.IndexFunc(task.Roles, func(r kit.Role) bool { return r.Name == "wanted-master" })]
	var barred atomic.Value
	candidates := wanted.Candidates
	wanted.Candidates = func(ctx context.Context, r *kit.Run) ([]string, error) {
		nodes, err := candidates(ctx, r)
		return slices.DeleteFunc(nodes, func(id string) bool { return id == barred.Load() }), err
	}
	ex.Tasks = []kit.Step{task}

	wander(t, ex, 1, func(w *wanderer) {
		w.takeSteps("", func() {})
		beginTask := func() string {
			for offer := w.awaitOffer(); !w.m.IsLearnersTurn(); offer = w.awaitOffer() {
				w.follow(offer)
			}
			return w.m.View()
		}
		goBack := func() string {
			w.press("/", "r", "1")
			w.watch(maxSilence)
			return beginTask()
		}
		beginTask()
		if screen := goBack(); strings.Contains(screen, "has changed") {
			t.Errorf("the goal is the same, but the screen says:\n%s", screen)
		}
		first := w.named("wanted-master")
		barred.Store(first)
		screen := goBack()
		want := "It now names " + w.named("wanted-master") + " in place of " + first
		if !strings.Contains(compact(screen), compact(want)) {
			t.Errorf("the screen lacks %q:\n%s", want, screen)
		}
	})
}
