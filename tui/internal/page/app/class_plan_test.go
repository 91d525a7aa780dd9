package app

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/course"
	"redislab/exercises/documents"
)

func TestWhereAClassBegins(t *testing.T) {
	const first, second = "single/first", "single/second"
	for _, c := range []struct{ openLessonAt, last, finished, want string }{
		{want: first},
		{last: "last/week", want: first},
		{last: second, want: second},
		{last: first, finished: first, want: second},
		{openLessonAt: second, last: first, want: second},
		{openLessonAt: second, finished: second},
		{finished: first + " " + second},
	} {
		w := &fakeApp{store: newMemoryStore()}
		for _, id := range strings.Fields(c.finished) {
			w.store.finished[id+"do"] = true
		}
		cfg := w.config()
		cfg.HasClassPlan, cfg.FirstLessonID, cfg.LastLessonID = true, c.openLessonAt, c.last
		m := New(cfg)
		m.common.WrapWaitingCmd = func(tea.Cmd) tea.Cmd { return nil }
		runCmd(m, m.Init())
		if s := m.Status(); s.Lesson.ID != c.want || s.PlanDone != (c.want == "") {
			t.Errorf("%+v: at %q, done: %v; want %q, and done only if that is empty", c, s.Lesson.ID, s.PlanDone, c.want)
		}
		m.CancelBackgroundWork()
	}
}

func TestNoModeBeforeTheChoice(t *testing.T) {
	cfg := (&fakeApp{store: newMemoryStore()}).config()
	cfg.Mode = ""
	if view := New(cfg).View(); strings.Contains(view, "mode: ") {
		t.Errorf("got %v, want it not to contain %q", view, "mode: ")
	}
}

func TestAPlanThatWasFinishedBeforeItsPracticeStaysFinished(t *testing.T) {
	const lastSection = `"documents/build-cluster": {"steps": {"do": ["suspect", "elect"]}}`
	for lessons, want := range map[string]bool{lastSection: true, "": false} {
		dir := t.TempDir()
		progress := []byte(`{"version": 1, "lessons": {` + lessons + `}}`)
		must(t, os.WriteFile(filepath.Join(dir, "progress.json"), progress, 0o600))
		if got := newAppDriver(t, dir).isLaterPractice(course.Lesson{ID: documents.ProtectID}); got != want {
			t.Errorf("after {%s}: the practice is left out = %t, want %t", lessons, got, want)
		}
	}
}
