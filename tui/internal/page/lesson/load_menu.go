package lesson

import (
	"fmt"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
)

// loadRates are the rates that the menu offers for each program, in requests a second.
var loadRates = []int{1, 20, 200, 1000, 0}

// openLoadMenu opens the menu of the programs that use the playground.
func (m *menusModel) openLoadMenu() {
	m.offer(i18n.ClientProgramsTitle.In(m.common.Lang),
		m.loadChoice("w", i18n.LoadWrites, i18n.LoadWritesNote, view.LoadWrites, ""),
		m.loadChoice("r", i18n.LoadReads, i18n.LoadReadsNote, view.LoadReads, ""),
		m.loadChoice("m", i18n.LoadMessages, i18n.LoadMessagesNote, view.LoadMessages, ""),
		m.loadChoice("l", i18n.LoadLargeWrites, i18n.LoadLargeNote, view.LoadWrites, " 100k"))
}

// loadChoice returns the line that asks for a program's rate. size ends its command.
func (m *menusModel) loadChoice(key string, label, note kit.Text, kind view.LoadKind, size string) choice {
	lang := m.common.Lang
	var rates []choice
	for _, rate := range loadRates {
		c := choice{label: fmt.Sprintf(i18n.LoadRate.In(lang), rate)}
		if rate == 0 {
			c.label = i18n.LoadNone.In(lang)
		}
		c.pick = m.runs(fmt.Sprintf("load %s %d%s", kind, rate, size))
		rates = append(rates, c)
	}
	askRate := func() tea.Cmd { return m.ask(label.In(lang), rates) }
	return choice{key: key, label: label.In(lang), note: note.In(lang), next: askRate}
}
