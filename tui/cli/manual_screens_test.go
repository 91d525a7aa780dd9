package cli

import (
	"context"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/node/testset"
	"redislab/tui/app"
	"redislab/tui/golden"
	"redislab/tui/page/follow"
)

// These tests keep the manual's screens current. If one fails, copy the lines that have changed from its message to the page.

func TestManualShowsStartScreen(t *testing.T) {
	cfg, _, err := newAppConfig(settings{backend: "inproc", ports: "free", lang: "en", stateDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	cfg.Theme = golden.PlainTheme()
	cfg.OpenWorkspace = practiceFlags{}.opener
	cfg.StartWatching = func() follow.Source { return nil } // as in a terminal, where the menu offers to follow a tutorial
	m, _ := app.New(cfg).Update(tea.WindowSizeMsg{Width: 80, Height: 24})
	checkManualScreen(t, "../README.md", "start", m.View())
}

// Package teacher keeps that golden file current.
func TestManualShowsTeachersScreen(t *testing.T) {
	screen, err := os.ReadFile("../teacher/testdata/class-80x24.txt")
	if err != nil {
		t.Fatal(err)
	}
	checkManualScreen(t, "../CLASS.md", "teacher", string(screen))
}

func checkManualScreen(t *testing.T, page, name, screen string) {
	t.Helper()
	for _, line := range golden.ManualScreen(t, page, name) {
		if !strings.Contains(screen, line) {
			t.Fatalf("%s shows the line\n%s\nbut the screen is\n%s", page, line, screen)
		}
	}
}

// Package lesson keeps that golden file current.
func TestManualShowsFailover(t *testing.T) {
	screen, err := os.ReadFile("../page/lesson/testdata/sentinel-after-80x24.txt")
	if err != nil {
		t.Fatal(err)
	}
	checkManualScreen(t, "../README.md", "failover", string(screen))
}

// The diagram is animated, so each line has to appear at some moment of the first step.
func TestManualShowsTour(t *testing.T) {
	testset.All.Only(t)
	followGuide(t, settings{openLessonID: exercises.TourID}, []cue{predict, sendOffer},
		golden.ManualScreen(t, "../README.md", "tour"))
}

func TestManualShowsTaskAndItsSolution(t *testing.T) {
	testset.All.Only(t)
	const passed = "All checks passed"
	cues := []cue{
		{"1 A single node", "enter"}, sendOffer, {passed, "enter"}, sendOffer, {"OK", ""}, sendOffer, {passed, "enter"},
	}
	for _, line := range golden.ManualScreen(t, "../README.md", "task") {
		cues = append(cues, cue{wantText: line})
	}
	for _, command := range golden.ManualScreen(t, "../README.md", "solution") {
		cues = append(cues, cue{"[enter] check", command}, cue{command, "enter"})
	}
	followGuide(t, settings{openDocumentID: "document-1"}, cues, []string{"✓ city is still paris"})
}

// followGuide opens a page at 80×24 and follows cues. Each of the lines must then appear on the screen.
func followGuide(t *testing.T, s settings, cues []cue, lines []string) {
	inproc.Bubble(t, func(t *testing.T) {
		sim := backend{name: "sim", open: func(settings) (lab.Backend, error) { return inproc.Sim(), nil }}
		s.backend, s.ports, s.lang, s.stateDir = "inproc", "7001", "en", t.TempDir()
		cfg, reg, err := newAppConfigOn(sim, s)
		if err != nil {
			t.Fatal(err)
		}
		cfg.Theme, cfg.Mode = golden.PlainTheme(), kit.Watch
		n := &newcomer{Model: app.New(cfg), cues: cues, unseen: lines, passed: func() bool { return true }}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		p := tea.NewProgram(n, tea.WithInput(nil), tea.WithOutput(io.Discard), tea.WithoutRenderer(), tea.WithoutSignalHandler(), tea.WithContext(ctx))
		go p.Send(tea.WindowSizeMsg{Width: 80, Height: 24})
		if _, err := p.Run(); err != nil {
			t.Errorf("%v: want the cues %q, and then\n%s\nbut the screen is\n%s",
				err, n.cues, strings.Join(n.unseen, "\n"), n.View())
		}
		n.CancelBackgroundWork()
		if err := reg.CloseAll(); err != nil {
			t.Error(err)
		}
	})
}
