package app

import (
	"context"
	"errors"
	"slices"
	"testing"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/exercises/walkthrough"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/coding"
	"redislab/tui/internal/saved/state"
)

func (s *appDriver) wantLesson(id string) {
	s.t.Helper()
	if got := s.Status().Lesson.ID; got != id {
		s.t.Fatalf("open lesson = %q, want %q:\n%s", got, id, s.View())
	}
}

func inWatchMode(cfg *Config) { cfg.Mode = kit.Watch }

// An earlier release noted nothing about this course. It resumes at a step, offers its lines, and skips finished
// lessons.
func TestContinueFindsTheBuildPath(t *testing.T) {
	dir, path := t.TempDir(), exercises.BuildPath().Lessons
	recordFinishedLesson(t, dir, path[0], false)
	recordFinishedLesson(t, dir, path[2], false)
	s := newAppDriver(t, dir)
	must(t, s.diskStore.Pass(path[1].ID, "do", path[1].Steps[0].Name))
	s.wantText("▸ c  Continue", "Build it yourself")
	if s.press("c"); s.Status().Step != 1 {
		t.Errorf("resumed at step %d, want 1", s.Status().Step)
	}
	for _, ex := range slices.Concat(path[1:2], path[3:]) {
		if got, mode := s.Status().Lesson.ID, s.modes[len(s.modes)-1]; got != ex.ID || mode != kit.Watch {
			t.Fatalf("%q is open in mode %s, want %q in mode watch", got, mode, ex.ID)
		}
		s.finishLesson()
	}
	s.wantText("▸ s  The tour")
	if got := s.diskStore.Settings().Mode; got != "" {
		t.Errorf("mode = %q, want none", got)
	}
}

func TestNamedCourseOpensAndContinues(t *testing.T) {
	for _, c := range []kit.Chapter{exercises.Path(), exercises.BuildPath()} {
		dir, named := t.TempDir(), func(cfg *Config) { cfg.OpenCourseID = c.ID }
		recordFinishedLesson(t, dir, c.Lessons[0], false)
		must(t, newAppDriver(t, dir).diskStore.SetSettings(state.Settings{Lesson: "sentinel/majority"}))
		s := newAppDriver(t, dir, named, inWatchMode)
		runCmd(s.Model, s.Init())
		s.wantLesson(c.Lessons[1].ID)

		s = newAppDriver(t, dir)
		s.wantText("c  Continue", c.Title.En)
		s.press("c")
		s.finishLesson()
		s.wantLesson(c.Lessons[2].ID)
	}
}

// The first lessons of both paths are in the library too. Taking one there begins no path.
func TestNewcomersMeetNoPath(t *testing.T) {
	library, build := exercises.All(), exercises.BuildPath()
	dir := t.TempDir()
	s := newAppDriver(t, dir, inWatchMode)
	sendMsg(s.Model, page.OpenLesson{ID: build.Lessons[0].ID, CourseID: "document-1"}) // to go deeper
	s.finishLesson()
	if s = newAppDriver(t, dir); s.shows("Continue") {
		t.Errorf("a deeper lesson has begun a course:\n%s", s.View())
	}
	s.press("a enter")

	s = newAppDriver(t, dir)
	if s.shows(exercises.Path().Title.En) {
		t.Errorf("a lesson of the library has begun a course:\n%s", s.View())
	}
	s.press("c")
	s.wantLesson(library[0].ID)
	s.finishLesson()
	s.wantLesson(library[1].ID)
}

func TestChallengesEndWithAnOffer(t *testing.T) {
	for _, isGuest := range []bool{false, true} {
		s := newAppDriver(t, t.TempDir(), func(cfg *Config) {
			cfg.IsGuest = isGuest
			cfg.OpenWorkspace = func(context.Context) (coding.Workspace, error) { return nil, errors.New("no module") }
		})
		all := s.lessonList.Challenges()
		last := all[len(all)-1]
		for _, ex := range all[1 : len(all)-1] {
			must(t, s.diskStore.Finish(ex.ID, "do"))
		}
		s.press("x enter")
		s.wantLesson(all[0].ID)
		sendMsg(s.Model, page.OpenLesson{})
		s.wantLesson(last.ID)
		sendMsg(s.Model, page.OpenLesson{})
		if isGuest {
			s.wantText("n next: Library")
			s.press("n")
			s.wantText("› Library")
			continue
		}
		s.wantText("n next: Exercises in Go")
		if s.Update(s.pages.top().HandleKey(runesKey("n"))()); !is[*coding.Model](s.pages.top()) {
			t.Errorf("n doesn't open the exercises:\n%s", s.View())
		}
	}
}

func TestStartScreenSuggestsTheNextStage(t *testing.T) {
	s := newAppDriver(t, t.TempDir())
	s.wantText("▸ s  The tour")
	must(t, s.diskStore.Finish(exercises.TourID, "watch"))
	for _, d := range walkthrough.Routes() {
		s.wantText("▸ b  Five documents")
		s.press("enter")
		s.wantText("┌─ " + d.Title.En)
		for _, section := range d.Sections {
			for _, step := range section.Steps {
				must(t, s.diskStore.Pass(step.Lesson.ID, "watch", step.Name()))
			}
		}
		sendMsg(s.Model, page.OpenStartScreen)
		if practice := d.Sections[len(d.Sections)-1]; practice.AwaitsTask(s.lessonList) {
			s.press("b")
			s.wantText("┌─ " + d.Title.En)
			skipped := state.Attempt{Lesson: practice.Steps[0].Lesson.ID, IsTask: true, Result: state.Skipped}
			must(t, s.diskStore.RecordAttempt(skipped))
			sendMsg(s.Model, page.OpenStartScreen)
		}
	}
	s.wantText("▸ x  Challenges")
}
