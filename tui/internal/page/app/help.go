package app

import (
	"slices"
	"strings"

	"github.com/charmbracelet/bubbles/help"
	"github.com/charmbracelet/bubbles/key"
	"github.com/charmbracelet/lipgloss"

	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// helpView draws the help. It is made from the key maps, so it lists exactly the keys that work. Further pages may
// explain the signs in the pictures.
func (m *Model) helpView() []string {
	c, lang, traits := m.common, m.common.Lang, m.pages.top().Traits()
	var lines []string
	end := i18n.HelpClose.In(lang)
	if m.helpPage == 1 {
		list := help.New()
		list.Styles.FullKey, list.Styles.FullDesc = c.Theme.Key.Padding(0, 1), lipgloss.NewStyle()
		keys := list.FullHelpView([][]key.Binding{traits.Keys.Help(lang)})
		lines = strings.Split(c.Theme.Bold.Render(traits.HelpTitle.In(lang))+"\n"+keys, "\n")
		if note := traits.HelpNote.In(lang); note != "" {
			lines = slices.Concat(lines, []string{""}, widget.WrapLines(note, 72))
		}
		if traits.HasLegend {
			end = i18n.HelpShowSymbolsHint.In(lang)
		}
	} else {
		for _, l := range strings.Split(i18n.Legend()[m.helpPage-2].In(lang), "\n") {
			symbol, meaning, _ := strings.Cut(l, "  ")
			lines = append(lines, c.Theme.Key.Render(symbol)+"  "+meaning)
		}
		if m.helpPage <= len(i18n.Legend()) {
			end = i18n.HelpMoreSymbolsHint.In(lang)
		}
	}
	lines = append(lines, "", c.Theme.Faint.Render(end))
	if len(lines)+2 > c.Height {
		lines = slices.DeleteFunc(lines, func(l string) bool { return l == "" })
	}
	box := widget.Box{Title: i18n.HelpTitle.In(lang), Width: min(widget.MaxWidth(lines)+4, c.Width), Height: min(len(lines)+2, c.Height), Focused: true}
	return box.Render(c.Theme, lines)
}
