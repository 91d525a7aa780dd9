package roster_test

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/tui/internal/class/roster"
	"redislab/tui/internal/class/roster/rostertest"
	"redislab/tui/internal/page"
	"redislab/tui/internal/saved/state"
)

func wantRows(t *testing.T, r *roster.Roster, want string) {
	t.Helper()
	var rows []string
	for _, row := range r.Overview(kit.En).Rows {
		rows = append(rows, strings.TrimSpace(row.Name+" "+row.NeedReason))
	}
	if got := strings.Join(rows, ", "); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestWhoIsStuck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, s := rostertest.New(), map[string]*rostertest.Student{}
		for name, status := range map[string]page.LearnerStatus{
			"a": {PlanDone: true}, "b": {}, "c": {}, "d": {LabBusy: true}, "e": {}, "f": {TyposInARow: 3}, "g": {StepUnsolvable: true}, "h": {ClockPaused: true},
			"i": {WindowTooSmall: true}, "j": {StartErr: errors.New("no memory")}, "k": {}, "l": {},
		} {
			s[name] = rostertest.Join(r, name)
			s[name].SetStatus(status)
		}
		s["b"].RecordAttempt(state.Attempt{Failed: 2})
		s["e"].RecordAttempt(state.Attempt{Failed: 3})
		r.SetConnState("k", roster.Unresponsive, "")
		s["l"].Desk.Close()
		wantRows(t, r, "e checks fail, f 3 typos in a row, j lab didn't start, b, c, d, g, h, i, k, a finished, l")

		time.Sleep(55 * time.Second)
		s["b"].Press(tea.KeyDown)
		wantRows(t, r, "e checks fail, f 3 typos in a row, g broke the lab, h stopped the clock, i window too small, j lab didn't start, k connection lost, "+
			"c no key pressed, b, d, a finished, l")

		time.Sleep(roster.DefaultStuckAfter)
		r.SetConnState("k", roster.Online, "")
		for _, name := range strings.Fields("d e f g h i j k") {
			s[name].SetStatus(page.LearnerStatus{})
			s[name].RecordAttempt(state.Attempt{Passed: true})
		}
		s["b"].RecordAttempt(state.Attempt{}) // opening the same step again is no progress
		wantRows(t, r, "b no progress, c no progress, d, e, f, g, h, i, j, k, a finished, l")
	})
}

func TestPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := rostertest.New()
		anna := rostertest.Join(r, "anna")
		r.SetPaused(true)
		for _, s := range []*rostertest.Student{anna, rostertest.Join(r, "late")} {
			screen := s.Screen()
			if s.Press(tea.KeyEnter); !strings.Contains(screen, "paused all screens") || s.Typed != "" {
				t.Errorf("typed %q on\n%s\nwant screen to contain %q, s.Typed = %q", s.Typed, screen, "paused all screens", "")
			}
		}
		time.Sleep(time.Hour)
		r.SetPaused(false)
		if wantRows(t, r, "anna, late"); r.IdleTime("anna") != 0 {
			t.Errorf("idle for %v, want 0", r.IdleTime("anna"))
		}
		if _, cmd := anna.Desk.Update(nil); cmd == nil || cmd() != (page.Resumed{PausedFor: time.Hour}) {
			t.Error("the program does not learn how long the pause was")
		}
		if anna.Press(tea.KeyEnter); anna.Screen() != "anna typed [enter]" {
			t.Errorf("got %v, want %q", anna.Screen(), "anna typed [enter]")
		}
	})
}

func TestMessagesStayUntilTheyAreRead(t *testing.T) {
	r := rostertest.New()
	anna := rostertest.Join(r, "anna")
	r.SendMessage("anna", "first")
	r.SendMessage("", "second")
	for _, want := range []string{"first", "second"} {
		anna.Screen()
		if anna.Press(tea.KeyEnter); !strings.Contains(anna.Screen(), want) || !r.Overview(kit.En).Rows[0].HasUnreadMessage {
			t.Errorf("want %q on\n%s", want, anna.Screen())
		}
		anna.Press(tea.KeyEsc)
	}
	if anna.Screen() != "anna typed []" {
		t.Errorf("got %v, want %q", anna.Screen(), "anna typed []")
	}
}

func TestOnlyTheFirstPredictionCounts(t *testing.T) {
	r := rostertest.New()
	anna := rostertest.Join(r, "anna")
	anna.RecordAttempt(state.Attempt{Guess: "master", Answer: "both", Passed: true})
	anna.RecordAttempt(state.Attempt{Guess: "both", Answer: "both", Passed: true})
	if p := r.Overview(kit.En).Polls[0]; p.Votes != 1 || p.Choices[0].Percent != 100 || p.Choices[0].IsCorrect || !p.Choices[1].IsCorrect {
		t.Errorf("got %+v; want p.Votes = 1, p.Choices[0].Percent = 100, p.Choices[0].Right = false, p.Choices[1].Right = true", p)
	}
}

func TestRowShowsTheTaskAndItsTries(t *testing.T) {
	r := rostertest.New()
	anna := rostertest.Join(r, "anna")
	anna.RecordAttempt(state.Attempt{Failed: 1})
	task := course.LessonStep{Name: "repair", Title: kit.T("Repair the link", "修复连接")}
	anna.SetStatus(page.LearnerStatus{Task: &task})
	r.RecordAttempt("anna", state.Attempt{Lesson: rostertest.Lesson().ID, Step: "repair", IsTask: true, Failed: 2})
	row := r.Overview(kit.En).Rows[0]
	if row.Step != "task" || row.Detail != "Repair the link" || row.FailedTries != 2 {
		t.Errorf("row = %+v, want the task, its title and 2 failed tries", row)
	}
}
