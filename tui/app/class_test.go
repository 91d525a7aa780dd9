package app

import (
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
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
		w := &world{store: newStore()}
		for _, id := range strings.Fields(c.finished) {
			w.store.finished[id+"do"] = true
		}
		cfg := w.config()
		cfg.Chapters[0].ID, cfg.Planned, cfg.Begin, cfg.Last = exercises.PathID, true, c.openLessonAt, c.last
		m := New(cfg)
		m.common.Later = func(tea.Cmd) tea.Cmd { return nil }
		carryOut(m, m.Init())
		if s := m.Status(); s.Lesson.ID != c.want || s.Done != (c.want == "") {
			t.Errorf("%+v: at %q, done: %v; want s.Lesson.ID = %v, s.Done = (c.want == \"\")", c, s.Lesson.ID, s.Done, c.want)
		}
		m.Abandon()
	}
}

func TestNoModeBeforeTheChoice(t *testing.T) {
	cfg := (&world{store: newStore()}).config()
	cfg.Mode = ""
	if view := New(cfg).View(); strings.Contains(view, "mode: ") {
		t.Errorf("got %v, want it not to contain %q", view, "mode: ")
	}
}
