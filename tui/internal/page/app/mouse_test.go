package app

import (
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab/commands"
	"redislab/tui/internal/page"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/i18n"
)

func (s *appDriver) click(text string) {
	s.t.Helper()
	x, y := golden.Find(s.t, s.View(), text)
	for _, action := range []tea.MouseAction{tea.MouseActionPress, tea.MouseActionRelease} {
		sendMsg(s.Model, tea.MouseMsg{X: x, Y: y, Button: tea.MouseButtonLeft, Action: action})
	}
}

func TestMouseOpensEntriesAndLessons(t *testing.T) {
	for _, lang := range kit.Langs() {
		s := newAppDriver(t, t.TempDir())
		sendMsg(s.Model, page.SetMode{Mode: kit.Do})
		s.common.SetLang(lang)
		s.click(i18n.MenuMore.In(lang))
		s.click(i18n.MenuLibrary.In(lang))
		title := string([]rune(lessonOf("replication/first-write").Title.In(lang))[:8])
		if s.click(title); s.lesson() != nil {
			t.Fatal("the first click opened a lesson, want it only selected")
		}
		if s.click(title); s.Status().Lesson.ID != "replication/first-write" {
			t.Fatalf("the second click didn't open replication/first-write:\n%s", s.View())
		}
		s.press("/f")
		kill, _ := commands.Lookup("kill")
		s.click(kill.Menu.Note.In(lang))
		s.click(i18n.MasterMark.In(lang))
		if calls := strings.Join(s.sessions[0].Calls(), "; "); !strings.Contains(calls, "kill node-1") {
			t.Errorf("calls = %s, want kill node-1\n%s", calls, s.View())
		}
	}
}

func TestMouseOpensADocumentFromThePreview(t *testing.T) {
	s := newAppDriver(t, t.TempDir())
	s.press("j")
	s.click("Build and grow a cluster")
	s.wantText("Sections", "Build and grow a cluster")
}

func TestDragSaysHowToSelectText(t *testing.T) {
	s := newAppDriver(t, t.TempDir())
	sendMsg(s.Model, tea.MouseMsg{Button: tea.MouseButtonLeft, Action: tea.MouseActionMotion})
	s.wantText("press f2")
	for _, want := range []tea.Msg{tea.DisableMouse(), tea.EnableMouseCellMotion()} {
		if _, cmd := s.Update(tea.KeyMsg{Type: tea.KeyF2}); cmd() != want {
			t.Errorf("f2 sends %T, want %T", cmd(), want)
		}
	}
}
