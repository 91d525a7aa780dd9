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
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/page/app"
	"redislab/tui/internal/page/follow"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/i18n"
)

// These tests keep the manual's screens current. If one fails, copy the lines that have changed from its message to the page.

// forEachGuide runs a test for the guide in each language.
func forEachGuide(t *testing.T, test func(t *testing.T, guide string, lang kit.Lang)) {
	for lang, guide := range map[kit.Lang]string{kit.En: "../../README.md", kit.Zh: "../../README.zh.md"} {
		t.Run(string(lang), func(t *testing.T) { test(t, guide, lang) })
	}
}

func TestManualShowsStartScreen(t *testing.T) {
	forEachGuide(t, func(t *testing.T, guide string, lang kit.Lang) {
		s := settings{backend: "inproc", ports: "free", lang: string(lang), stateDir: t.TempDir()}
		cfg, _, err := newAppConfig(s)
		if err != nil {
			t.Fatal(err)
		}
		cfg.Theme = golden.PlainTheme()
		cfg.OpenWorkspace = practiceFlags{}.opener
		cfg.StartWatching = func() follow.Source { return nil } // as in a terminal
		m, _ := app.New(cfg).Update(tea.WindowSizeMsg{Width: 80, Height: 24})
		checkManualScreen(t, guide, "start", m.View())
	})
}

// Package teacher keeps that golden file current.
func TestManualShowsTeachersScreen(t *testing.T) {
	screen, err := os.ReadFile("../class/teacher/testdata/class-80x24.txt")
	if err != nil {
		t.Fatal(err)
	}
	checkManualScreen(t, "../../CLASS.md", "teacher", string(screen))
}

func checkManualScreen(t *testing.T, page, name, screen string) {
	t.Helper()
	for _, line := range golden.ManualScreen(t, page, name) {
		if !strings.Contains(screen, line) {
			t.Fatalf("%s shows the line\n%s\nbut the screen is\n%s", page, line, screen)
		}
	}
}

// Package lesson keeps those golden files current.
func TestManualShowsFailover(t *testing.T) {
	forEachGuide(t, func(t *testing.T, guide string, lang kit.Lang) {
		name := kit.T("sentinel-after-80x24.txt", "zh-sentinel-after-80x24.txt").In(lang)
		checkManualScreen(t, guide, "failover", textOf(t, "../page/lesson/testdata/"+name))
	})
}

// The diagram is animated, so each line has to appear at some moment of the first step.
func TestManualShowsTour(t *testing.T) {
	testset.All.Only(t)
	forEachGuide(t, func(t *testing.T, guide string, lang kit.Lang) {
		cues := []cue{{"] " + i18n.AnswerKeyLabel.In(lang), "2"}, {"[enter] " + i18n.SendKeyLabel.In(lang), "enter"}}
		s := settings{openLessonID: exercises.TourID, lang: string(lang)}
		followGuide(t, s, cues, golden.ManualScreen(t, guide, "tour"))
	})
}

func TestManualShowsTaskAndItsSolution(t *testing.T) {
	testset.All.Only(t)
	forEachGuide(t, func(t *testing.T, guide string, lang kit.Lang) {
		send := cue{"[enter] " + i18n.SendKeyLabel.In(lang), "enter"}
		goOn := cue{kit.T("All checks passed", "✓ 检查全部通过").In(lang), "enter"}
		cues := []cue{{"▸ ○ 1 ", "enter"}, send, goOn, send, {"OK", ""}, send, goOn}
		for _, line := range golden.ManualScreen(t, guide, "task") {
			cues = append(cues, cue{wantText: line})
		}
		for _, command := range golden.ManualScreen(t, guide, "solution") {
			cues = append(cues, cue{kit.T("[enter] check", "[enter] 检查").In(lang), command}, cue{command, "enter"})
		}
		solved := kit.T("✓ city is still paris", "✓ 没有重新写入，city 的值仍是 paris").In(lang)
		followGuide(t, settings{openDocumentID: "document-1", lang: string(lang)}, cues, []string{solved})
	})
}

// followGuide opens a page at 80×24 and follows cues. Each of the lines must then appear on the screen.
func followGuide(t *testing.T, s settings, cues []cue, lines []string) {
	inproc.Bubble(t, func(t *testing.T) {
		sim := backendChoice{name: "sim", open: func(settings) (backend.Backend, error) { return inproc.Sim(), nil }}
		s.backend, s.ports, s.stateDir = "inproc", "7001", t.TempDir()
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
