package cli

import (
	"flag"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"
	"github.com/charmbracelet/lipgloss"
	"github.com/charmbracelet/x/ansi"
	"github.com/muesli/termenv"

	"redislab/exercises/play"
	"redislab/node/testset"
	"redislab/tui/app"
	"redislab/tui/golden"
	"redislab/tui/widget"
)

var pictureFile = flag.String("picture", "", "write a picture of the demonstration to this file")

// TestPicture watches the demonstration on real nodes, and keeps the screen that shows the whole failover: make picture
func TestPicture(t *testing.T) {
	if *pictureFile == "" {
		testset.Release.Only(t)
		*pictureFile = filepath.Join(t.TempDir(), "screen.svg")
	}
	cfg, reg, err := configure(settings{backend: "inproc", ports: "free", lang: "en", stateDir: t.TempDir(), lesson: play.Demo().ID})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := reg.CloseAll(); err != nil {
			t.Error(err)
		}
	}()
	colours := lipgloss.NewRenderer(io.Discard)
	colours.SetColorProfile(termenv.ANSI256)
	cfg.Theme = widget.NewTheme(colours, true, false)
	w := &watcher{Model: app.New(cfg), steps: []watched{
		{"When can the program write again?", "2"}, {"▸ 2.", "enter"}, {"failover took", ""},
	}}
	p := tea.NewProgram(w, tea.WithInput(nil), tea.WithOutput(io.Discard), tea.WithoutRenderer(), tea.WithoutSignalHandler(), tea.WithContext(t.Context()))
	go p.Send(tea.WindowSizeMsg{Width: 100, Height: 24})
	if _, err := p.Run(); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(*pictureFile, []byte(golden.SVG(w.last)), 0o644); err != nil {
		t.Fatal(err)
	}
}

// watched is a text to wait for, and the key to press when it is there.
type watched struct{ text, key string }

// watcher is somebody who follows the demonstration.
type watcher struct {
	tea.Model
	steps []watched
	last  string // screen
}

func (w *watcher) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	m, cmd := w.Model.Update(msg)
	w.Model = m
	w.last = m.View()
	if !strings.Contains(ansi.Strip(w.last), w.steps[0].text) {
		return w, cmd
	}
	key := w.steps[0].key
	if w.steps = w.steps[1:]; len(w.steps) == 0 {
		return w, tea.Quit
	}
	press := tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(key)}
	if key == "enter" {
		press = tea.KeyMsg{Type: tea.KeyEnter}
	}
	return w, tea.Batch(cmd, func() tea.Msg { return press })
}
