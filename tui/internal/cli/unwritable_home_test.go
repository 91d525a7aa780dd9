package cli

import (
	"os"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/internal/page/app"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/i18n"
)

func TestOpensWithoutWritableHome(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", "")
	t.Setenv("LOCALAPPDATA", "")
	for lang, home := range map[string]string{"en": os.DevNull, "zh": ""} { // not even root can write below DevNull
		t.Setenv("HOME", home)
		cfg, _, err := newAppConfig(settings{backend: "inproc", ports: "free", lang: lang})
		if err != nil {
			t.Fatalf("HOME=%s: %v", home, err)
		}
		cfg.Theme = golden.PlainTheme()
		screen := app.New(cfg)
		screen.Update(tea.WindowSizeMsg{Width: 80, Height: 24})
		warning := i18n.NothingSaved.In(cfg.Lang)
		if !strings.Contains(screen.View(), warning) {
			t.Errorf("the screen lacks %q:\n%s", warning, screen.View())
		}
		screen.Update(tea.KeyMsg{Type: tea.KeyDown})
		if strings.Contains(screen.View(), warning) {
			t.Error("the warning still hides the header after a key")
		}
	}
}
