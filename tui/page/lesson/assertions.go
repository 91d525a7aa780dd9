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
		lines = append(append(lines, ""), assertions.Lines(m.common.Theme, lang, name, expected, results[i])...)
	}
	if len(lines) == 0 {
		m.notice.say(i18n.AssertionsNotYet)
		return
	}
	m.panes.showText(i18n.AssertionsTitle.In(lang), lines[1:], nil)
}

// saveTest saves everything that was done as a Go test. It shows the test below the command that runs it.
func (m *stepModel) saveTest() {
	lang := m.common.Lang
	if !m.run.isIdle() {
		m.notice.say(i18n.NotPossibleNow)
		return
	}
	saved, err := m.run.session.SaveTest(m.run.ctx, lang, m.common.IsGuest)
	if err != nil {
		m.notice.set(say.In(lang, err))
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
	m.panes.showText(title, append(lines, strings.Split("\n"+strings.ReplaceAll(saved.Source, "\t", "  "), "\n")...), nil)
}

// testHints returns the keys that lead from a lesson to a test, once they have something to show.
func (m *stepModel) testHints() (hints []key.Binding) {
	hasResults := len(m.steps[m.reading].results) > 0
	if hasResults {
		hints = append(hints, m.keys.FooterHint(m.common.Lang, page.ShowAssertions, ""))
	}
	if m.ex.Shown && hasResults || m.phase == phasePlayground {
		hints = append(hints, m.keys.FooterHint(m.common.Lang, page.SaveTest, ""))
	}
	return hints
}
