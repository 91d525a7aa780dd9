package teacher_test

import (
	"strings"
	"testing"

	"redislab/lab/say"
	"redislab/tui/internal/class/roster/rostertest"
)

func TestAlertStaysInSight(t *testing.T) {
	r := rostertest.New()
	anna := rostertest.Join(r, "anna")
	r.SetAlert(say.Textf("the disk is full", ""))
	m := newTeacherScreen(r)
	for _, key := range []string{"esc", "b", "esc", "enter", "esc"} {
		pressInTeacher(m, key)
		if anna.Screen(); !strings.Contains(m.View(), "the disk is full") {
			t.Errorf("no alert after %s:\n%s", key, m.View())
		}
	}
	if pressInTeacher(m, "q"); !strings.Contains(m.View(), "not saved") {
		t.Errorf("the question before the end doesn't warn:\n%s", m.View())
	}
}

func TestWatchedScreenCannotReorderText(t *testing.T) {
	r := rostertest.New()
	anna := rostertest.Join(r, "anna")
	anna.Typed = "a\u202e\u2067b"
	m := newTeacherScreen(r)
	pressInTeacher(m, "enter")
	anna.Desk.Update(nil)
	if anna.Screen(); !strings.Contains(m.View(), "typed [ab]") {
		t.Errorf("screen = %q, want the typed text without its control characters", m.View())
	}
}
