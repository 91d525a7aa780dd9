package widget

import (
	tea "github.com/charmbracelet/bubbletea"
	"github.com/charmbracelet/lipgloss"
)

// FramesPerSecond is how often a screen may change. Bubbletea wakes up for every frame, even if there is nothing to draw.
const FramesPerSecond = 20

// Theme is the set of styles. A character or a word always repeats what a colour says, so that nothing is lost without
// colour.
type Theme struct {
	Dark, Plain bool
	ASCII       bool // screens go through the function ToASCII

	Title, Faint, Bold, Accent, Key, Primary lipgloss.Style
	Good, Bad, Warn, Selected, Border, Focus lipgloss.Style

	ShardStyles []lipgloss.Style // a colour for each group of a master and its replicas; none of them means good or bad

	targets []tea.Msg // not nil during Locate
}

// NewTheme returns the styles for a renderer. It mostly uses the terminal's sixteen base colours, which follow the
// terminal's own palette and are readable on dark and light backgrounds.
func NewTheme(r *lipgloss.Renderer, dark, plain bool) *Theme {
	base := r.NewStyle()
	colour := func(c string) lipgloss.Style { return base.Foreground(lipgloss.Color(c)) }
	accent, faint, title, warn := "30", "243", "5", "130" // cyan and yellow are too pale on white
	hues := []string{"26", "127", "29", "94", "55", "24"}
	if dark {
		accent, faint, title, warn = "14", "245", "13", "3"
		hues = []string{"75", "176", "79", "216", "141", "152"}
	}
	var shards []lipgloss.Style
	for _, hue := range hues {
		shards = append(shards, colour(hue))
	}
	return &Theme{
		Dark: dark, Plain: plain, ShardStyles: shards,
		Title:    colour(title).Bold(true), // not red, which stands for errors
		Faint:    colour(faint),
		Bold:     base.Bold(true),
		Accent:   colour(accent),
		Key:      colour(accent).Bold(true),
		Primary:  base.Reverse(true).Bold(true),
		Good:     colour("2"),
		Bad:      colour("1").Bold(true),
		Warn:     colour(warn),
		Selected: colour(accent).Bold(true),
		Border:   colour(faint),
		Focus:    colour(accent),
	}
}
