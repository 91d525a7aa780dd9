package cli

import (
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/internal/page/app"
	"redislab/tui/internal/testkit/golden"
)

func TestADocumentsNameOpensItsSections(t *testing.T) {
	s := settings{backend: "inproc", ports: "free", lang: "en", stateDir: t.TempDir()}
	if err := s.acceptLessonArg(Command(), []string{"document-2"}); err != nil {
		t.Fatal(err)
	}
	cfg, _, err := newAppConfig(s)
	if err != nil {
		t.Fatal(err)
	}
	cfg.Theme = golden.PlainTheme()
	screen, _ := app.New(cfg).Update(tea.WindowSizeMsg{Width: 80, Height: 24})
	if want := "▸ ○ 1 What a cluster is"; !strings.Contains(screen.View(), want) {
		t.Errorf("the screen lacks %q:\n%s", want, screen.View())
	}
}
