package widget_test

import (
	"fmt"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/widget"
)

func TestForeignTextCannotControlTheTerminal(t *testing.T) {
	const text = "\x1b[1ma\x1b[2J\u202eb"
	if got, want := widget.StripControls(text), " [1ma [2J b"; got != want {
		t.Errorf("StripControls = %q, want %q", got, want)
	}
	if got, want := widget.StripControlsKeepStyles(text), "\x1b[1ma [2Jb"; got != want {
		t.Errorf("StripControlsKeepStyles = %q, want %q", got, want)
	}
}

func TestLocateFindsNestedTargets(t *testing.T) {
	theme := golden.PlainTheme()
	draw := func() string { return "主" + theme.Target("a "+theme.Target("n-1", "inner"), "outer") + " z" }
	for x, want := range map[int]string{1: "[] ", 2: "[outer] a", 6: "[outer inner] n-1", 7: "[] "} {
		p := theme.Locate(draw, x, 0)
		if got := fmt.Sprint(p.Targets, " ", p.Word); got != want {
			t.Errorf("cell %d has %q, want %q", x, got, want)
		}
	}
}

func TestSequencesOfKeys(t *testing.T) {
	isEven := func(row int) bool { return row%2 == 0 }
	for want, keys := range map[string]widget.Keys{
		"[a b]":     widget.SplitRunes(tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune("ab")}),
		"[[ab]]":    widget.SplitRunes(tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune("ab"), Paste: true}),
		"[enter q]": widget.Press("enter", "↑↓", "q"),
		"[down]":    widget.Arrows(1, 2, isEven),
		"[up up]":   widget.Arrows(4, 0, isEven),
	} {
		if got := fmt.Sprint(keys); got != want {
			t.Errorf("keys = %s, want %s", got, want)
		}
	}
}
