package lesson

import (
	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
)

// Traits implements page.Page.
func (m *Model) Traits() page.Traits {
	return page.Traits{
		Input: page.AllInput, HasLegend: true,
		Keys: page.PromptKeys(), HelpTitle: i18n.HelpPromptHeading, HelpNote: i18n.HelpAtNodeSyntax,
	}
}

// Visit returns what the page was created with.
func (m *Model) Visit() Visit { return m.run.visit }

// HandleKey implements page.Page.
func (m *Model) HandleKey(key tea.KeyMsg) tea.Cmd {
	if key.Type == tea.KeyCtrlC {
		return m.Interrupt()
	}
	return m.Update(key)
}
