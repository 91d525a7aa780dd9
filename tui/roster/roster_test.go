package roster_test

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/page"
	"redislab/tui/roster"
	"redislab/tui/roster/rostertest"
	"redislab/tui/state"
)

func wantRows(t *testing.T, r *roster.Roster, want string) {
	t.Helper()
	var rows []string
	for _, row := range r.Overview(kit.En).Rows {
		rows = append(rows, strings.TrimSpace(row.Name+" "+row.Why))
	}
	if got := strings.Join(rows, ", "); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestWhoIsStuck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, s := rostertest.New(), map[string]*rostertest.Student{}
		for name, status := range map[string]page.Status{
			"a": {Done: true}, "b": {}, "c": {}, "d": {Busy: true}, "e": {}, "f": {Typos: 3}, "g": {Blocked: true}, "h": {TimeStopped: true},
			"i": {TooSmall: true}, "j": {NoLab: errors.New("no memory")}, "k": {}, "l": {},
		} {
			s[name] = rostertest.Join(r, name)
			s[name].Set(status)
		}
		s["b"].Note(state.Attempt{Failed: 2})
		s["e"].Note(state.Attempt{Failed: 3})
		r.SetLink("k", roster.Silent, "")
		s["l"].Desk.Close()
		wantRows(t, r, "e checks fail, f 3 typos in a row, j lab didn't start, b, c, d, g, h, i, k, a finished, l")

		time.Sleep(55 * time.Second)
		s["b"].Press(tea.KeyDown)
		wantRows(t, r, "e checks fail, f 3 typos in a row, g broke the lab, h stopped the clock, i window too small, j lab didn't start, k connection lost, "+
			"c no key pressed, b, d, a finished, l")

		time.Sleep(roster.DefaultStuckAfter)
		r.SetLink("k", roster.Online, "")
		for _, name := range strings.Fields("d e f g h i j k") {
			s[name].Set(page.Status{})
			s[name].Note(state.Attempt{Passed: true})
		}
		s["b"].Note(state.Attempt{}) // opening the same step again is no progress
		wantRows(t, r, "b no progress, c no progress, d, e, f, g, h, i, j, k, a finished, l")
	})
}

func TestPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := rostertest.New()
		anna := rostertest.Join(r, "anna")
		r.Pause(true)
		for _, s := range []*rostertest.Student{anna, rostertest.Join(r, "late")} {
			screen := s.Sees()
			if s.Press(tea.KeyEnter); !strings.Contains(screen, "paused all screens") || s.Typed != "" {
				t.Errorf("typed %q on\n%s\nwant screen to contain %q, s.Typed = %q", s.Typed, screen, "paused all screens", "")
			}
		}
		time.Sleep(time.Hour)
		r.Pause(false)
		if wantRows(t, r, "anna, late"); r.Idle("anna") != 0 {
			t.Errorf("idle for %v, want 0", r.Idle("anna"))
		}
		if _, cmd := anna.Desk.Update(nil); cmd == nil || cmd() != (page.Resumed{After: time.Hour}) {
			t.Error("the program does not learn how long the pause was")
		}
		if anna.Press(tea.KeyEnter); anna.Sees() != "anna typed [enter]" {
			t.Errorf("got %v, want %q", anna.Sees(), "anna typed [enter]")
		}
	})
}

func TestMessagesStayUntilTheyAreRead(t *testing.T) {
	r := rostertest.New()
	anna := rostertest.Join(r, "anna")
	r.Message("anna", "first")
	r.Message("", "second")
	for _, want := range []string{"first", "second"} {
		anna.Sees()
		if anna.Press(tea.KeyEnter); !strings.Contains(anna.Sees(), want) || !r.Overview(kit.En).Rows[0].Unread {
			t.Errorf("want %q on\n%s", want, anna.Sees())
		}
		anna.Press(tea.KeyEsc)
	}
	if anna.Sees() != "anna typed []" {
		t.Errorf("got %v, want %q", anna.Sees(), "anna typed []")
	}
}

func TestOnlyTheFirstPredictionCounts(t *testing.T) {
	r := rostertest.New()
	anna := rostertest.Join(r, "anna")
	anna.Note(state.Attempt{Guess: "master", Answer: "both", Passed: true})
	anna.Note(state.Attempt{Guess: "both", Answer: "both", Passed: true})
	if p := r.Overview(kit.En).Polls[0]; p.Votes != 1 || p.Choices[0].Percent != 100 || p.Choices[0].Right || !p.Choices[1].Right {
		t.Errorf("got %+v; want p.Votes = 1, p.Choices[0].Percent = 100, p.Choices[0].Right = false, p.Choices[1].Right = true", p)
	}
}
