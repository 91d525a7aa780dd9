package lesson

import (
	"cmp"

	"github.com/charmbracelet/bubbles/key"

	"redislab/exercises/play"
	"redislab/tui/i18n"
	"redislab/tui/page"
)

// showCalls shows the go-redis calls of the checks or, in a playground, those of the program.
func (m *Model) showCalls() {
	if !m.step.ex.Free {
		m.step.showAssertions()
	} else if lines := m.program.callLines(); len(lines) > 0 {
		m.panes.showText(i18n.ProgramCallsTitle.In(m.common.Lang), lines, nil)
	} else {
		m.notice.say(i18n.NoProgramCalls)
	}
}

// showAssertions shows what the checks of the step on the screen really did.
func (m *stepModel) showAssertions() {
	lang, checks, results := m.common.Lang, m.ex.Steps[m.reading].Checks, m.steps[m.reading].results
	var lines []string
	for i, c := range checks[:min(len(checks), len(results))] {
		name := m.run.expandPlaceholders(c.Name.In(lang))
		expected := cmp.Or(m.run.expandPlaceholders(c.Await.In(lang)), name)
		lines = append(append(lines, ""), results[i].Lines(m.common.Theme, lang, name, expected)...)
	}
	if len(lines) == 0 {
		m.notice.say(i18n.AssertionsNotYet)
		return
	}
	m.panes.showText(i18n.AssertionsTitle.In(lang), lines[1:], nil)
}

// testHints returns the keys that lead from a lesson to a test, once they have something to show.
func (m *stepModel) testHints() (hints []key.Binding) {
	hasResults := len(m.steps[m.reading].results) > 0
	if hasResults {
		hints = append(hints, m.keys.FooterHint(m.common.Lang, page.ShowAssertions, ""))
	}
	if m.ex.Shown && hasResults || m.phase == phasePlayground && m.ex.ID != play.OwnNodesID {
		hints = append(hints, m.keys.FooterHint(m.common.Lang, page.SaveTest, ""))
	}
	return hints
}
