package lesson

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/charmbracelet/bubbles/key"

	"redislab/lab/say"
	"redislab/tui/i18n"
	"redislab/tui/internal/assertions"
	"redislab/tui/internal/savedtest"
	"redislab/tui/page"
	"redislab/tui/widget"
)

// showText opens the pager.
func (m *Model) showText(title string, lines []string) {
	m.pager, m.foundScenario = &widget.Pager{Title: title, Text: lines}, nil
	m.SetSize()
}

// showAssertions shows what the checks of the step on the screen really did.
func (m *Model) showAssertions() {
	lang, checks, results := m.common.Lang, m.ex.Steps[m.readingStep].Checks, m.steps[m.readingStep].results
	var lines []string
	for i, c := range checks[:min(len(checks), len(results))] {
		name := m.expandPlaceholders(c.Name.In(lang))
		expected := cmp.Or(m.expandPlaceholders(c.Await.In(lang)), name)
		lines = append(append(lines, ""), assertions.Lines(m.common.Theme, lang, name, expected, results[i])...)
	}
	if len(lines) == 0 {
		m.setNotice(i18n.AssertionsNotYet.In(lang))
		return
	}
	m.showText(i18n.AssertionsTitle.In(lang), lines[1:])
}

// saveTest saves everything that was done as a Go test. It shows the test below the command that runs it.
func (m *Model) saveTest() {
	lang := m.common.Lang
	if m.session == nil || m.busy() {
		m.setNotice(i18n.NotPossibleNow.In(lang))
		return
	}
	saved, err := m.session.SaveTest(m.ctx, lang, m.common.IsGuest)
	if err != nil {
		m.setNotice(say.In(lang, err))
		return
	}
	title, lines := fmt.Sprintf(i18n.TestSaved.In(lang), saved.File), []string{i18n.TestRunHint.In(lang)}
	if m.common.IsGuest {
		lines[0] = i18n.TestSavedOnServer.In(lang)
	}
	for _, command := range saved.Commands {
		lines = append(lines, "  "+m.common.Theme.Accent.Render(command))
	}
	if saved.NeedsClone {
		lines = append(lines, fmt.Sprintf(i18n.TestNeedsClone.In(lang), savedtest.ClonePlaceholder))
	}
	m.console.Print(title + "\n" + strings.Join(saved.Commands, "\n"))
	m.showText(title, append(lines, strings.Split("\n"+strings.ReplaceAll(saved.Source, "\t", "  "), "\n")...))
}

// testHints returns the keys that lead from a lesson to a test, once they have something to show.
func (m *Model) testHints() (hints []key.Binding) {
	hasResults := len(m.steps[m.readingStep].results) > 0
	if hasResults {
		hints = append(hints, m.keys.FooterHint(m.common.Lang, page.ShowAssertions, ""))
	}
	if m.ex.Shown && hasResults || m.phase == phasePlayground {
		hints = append(hints, m.keys.FooterHint(m.common.Lang, page.SaveTest, ""))
	}
	return hints
}
