package lesson

import (
	"fmt"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab"
	"redislab/tui/i18n"
	"redislab/tui/widget"
)

// loadRates are the rates that the menu offers for each program, in requests a second.
var loadRates = []int{1, 20, 200, 1000, 0}

// openLoadMenu opens the menu of the programs that use the playground.
func (m *menusModel) openLoadMenu() {
	lang := m.common.Lang
	if !m.run.isIdle() {
		m.notice.say(i18n.NotPossibleNow)
		return
	}
	kinds := []lab.LoadKind{lab.LoadWrites, lab.LoadReads, lab.LoadMessages, lab.LoadWrites}
	items := []widget.MenuItem{
		{Key: "w", Label: i18n.LoadWrites.In(lang), Note: i18n.LoadWritesNote.In(lang)}, {Key: "r", Label: i18n.LoadReads.In(lang), Note: i18n.LoadReadsNote.In(lang)},
		{Key: "m", Label: i18n.LoadMessages.In(lang), Note: i18n.LoadMessagesNote.In(lang)},
		{Key: "l", Label: i18n.LoadLargeWrites.In(lang), Note: i18n.LoadLargeNote.In(lang)},
	}
	m.pushMenu(widget.NewMenu(i18n.ClientProgramsTitle.In(lang), items), func(i int) tea.Cmd {
		labels := make([]string, len(loadRates))
		for j, rate := range loadRates {
			labels[j] = fmt.Sprintf(i18n.LoadRate.In(lang), rate)
			if rate == 0 {
				labels[j] = i18n.LoadNone.In(lang)
			}
		}
		m.openChoiceMenu(items[i].Label, labels, func(j int) tea.Cmd {
			line := fmt.Sprintf("load %s %d", kinds[i], loadRates[j])
			if items[i].Key == "l" {
				line += " 100k"
			}
			return m.injectFault(line)
		})
		return nil
	})
}
