package teacher_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/tui/internal/class/roster"
	"redislab/tui/internal/class/roster/rostertest"
	"redislab/tui/internal/class/teacher"
	"redislab/tui/internal/page"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/widget"
)

func newTeacherScreen(r *roster.Roster) *teacher.Model {
	return newTeacherScreenWith(r, golden.PlainTheme())
}

func newTeacherScreenWith(r *roster.Roster, theme *widget.Theme) *teacher.Model {
	return teacher.New(teacher.Config{
		Roster: r, Theme: theme, Lang: kit.En, MaxStudents: 40, MemoryOf: func(string) int64 { return 6 << 20 },
		WelcomeLines: func(kit.Lang) []string { return []string{"ssh NAME@here"} }, TotalMemory: func() (int64, int64) { return 180 << 20, 4 << 30 },
	})
}

// pressInTeacher presses keys and returns the command of the last one.
func pressInTeacher(m *teacher.Model, keys ...string) (cmd tea.Cmd) {
	for _, key := range keys {
		msg := tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(key)}
		if special, ok := map[string]tea.KeyType{"enter": tea.KeyEnter, "esc": tea.KeyEsc, "ctrl+c": tea.KeyCtrlC}[key]; ok {
			msg = tea.KeyMsg{Type: special}
		}
		_, cmd = m.Update(msg)
	}
	return cmd
}

func TestTeacherScreens(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := rostertest.New()
		stuck := rostertest.Join(r, "王芳")
		stuck.RecordAttempt(state.Attempt{Guess: "master", Failed: 4})
		stuck.SetStatus(page.LearnerStatus{FailedCheck: kit.T("node-2 has the key", "node-2 有这个键")})
		rostertest.Join(r, "zhangwei-2")
		time.Sleep(75 * time.Second)
		for i := range 28 {
			rostertest.Join(r, fmt.Sprintf("20230101%02d", i)).RecordAttempt(state.Attempt{Guess: []string{"master", "both", "both"}[i%3], Answer: "both"})
		}
		for range 2 {
			r.AddLoginProblem(say.Textf("Rejected bo: wrong password", "已拒绝 bo：密码错误"))
		}
		for name, keys := range map[string][]string{"class": nil, "class-zh": {"L"}, "last": {"G"}, "chart": {"b"}, "answer-zh": {"Lb", "enter"}, "help": {"?"}} {
			for _, size := range [][2]int{{80, 24}, {120, 40}} {
				m := newTeacherScreen(r)
				pressInTeacher(m, keys...)
				for cells := range 12 { // a tiny window must not end the class
					m.Update(tea.WindowSizeMsg{Width: cells, Height: cells / 2})
					m.View()
				}
				m.Update(tea.WindowSizeMsg{Width: size[0], Height: size[1]})
				view := regexp.MustCompile(`\d\d:\d\d`).ReplaceAllString(m.View(), "09:00") // in any time zone
				golden.CompareScreen(t, fmt.Sprintf("%s-%dx%d", name, size[0], size[1]), view, size[0], size[1])
			}
		}
	})
}

func TestMessageReachesTheChosenStudent(t *testing.T) {
	r := rostertest.New()
	anna, bo := rostertest.Join(r, "anna"), rostertest.Join(r, "bo")
	m := newTeacherScreen(r)
	pressInTeacher(m, "j")
	bo.RecordAttempt(state.Attempt{Failed: 3}) // moves to the top
	m.Update(nil)                              // any message makes the screen read the roster
	pressInTeacher(m, "mquick: press p", "enter")
	if !strings.Contains(bo.Screen(), "quick: press p") || anna.Screen() != "anna typed []" {
		t.Errorf("got %s\n%s\nwant bo.Sees() to contain %q, anna.Sees() = %q", anna.Screen(), bo.Screen(), "quick: press p", "anna typed []")
	}
}

func TestWatchStudentScreen(t *testing.T) {
	const mark = "Your teacher sees this screen"
	r := rostertest.New()
	anna, bo := rostertest.Join(r, "anna"), rostertest.Join(r, "bo")
	anna.Typed = "\x1b]0;title\a\a"
	theme := golden.PlainTheme()
	theme.Plain = false
	m := newTeacherScreenWith(r, theme)
	pressInTeacher(m, "enter", "enter", "z")
	if !strings.Contains(anna.Screen(), mark) || strings.Contains(bo.Screen(), mark) || strings.Contains(anna.Typed, "z") {
		t.Errorf("got %s\n%s\nwant anna.Sees() to contain %q, bo.Sees() not to contain %q, anna.Typed not to contain %q",
			anna.Screen(), bo.Screen(), mark, mark, "z")
	}
	if view := m.View(); !strings.Contains(view, "anna typed [") || strings.ContainsAny(view, "\x1b\a") {
		t.Errorf("got %q; want it to contain %q, none of %q", view, "anna typed [", "\x1b\a")
	}
	if pressInTeacher(m, "esc"); strings.Contains(anna.Screen(), mark) || r.WatchedScreen() != "" {
		t.Error("still watching")
	}
}

func TestEndingAsksFirst(t *testing.T) {
	r := rostertest.New()
	if pressInTeacher(newTeacherScreen(r), "ctrl+c") == nil {
		t.Error("an empty class does not end at once")
	}
	rostertest.Join(r, "anna")
	for keys, want := range map[string]bool{"q": false, "ctrl+c": false, "q enter": false, "x ctrl+c": false, "q y": true, "ctrl+c ctrl+c": true} {
		if ends := pressInTeacher(newTeacherScreen(r), strings.Fields(keys)...) != nil; ends != want {
			t.Errorf("%s ends the class: %v, want %v", keys, ends, want)
		}
	}
}
