package lesson

import (
	"cmp"

	"redislab/tui/internal/lesson/assertions"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// showCalls shows the go-redis calls of the checks or, in a playground, those of the program.
func (m *Model) showCalls() {
	if !m.step.Lesson().Free {
		m.showAssertions()
	} else if lines := m.program.callLines(); len(lines) > 0 {
		m.panel.showText(i18n.ProgramCallsTitle.In(m.common.Lang), lines, nil)
	} else {
		m.notice.say(i18n.NoProgramCalls)
	}
}

// showAssertions shows what the checks of the step on the screen really did.
func (m *Model) showAssertions() {
	index := m.step.text.stepOnScreen(m.window())
	lang, checks, results := m.common.Lang, m.step.Lesson().Steps[index].Checks, m.step.Results(index)
	var lines []string
	for i, c := range checks[:min(len(checks), len(results))] {
		name := m.run.expandPlaceholders(c.Name.In(lang))
		expected := cmp.Or(m.run.expandPlaceholders(c.Await.In(lang)), name)
		lines = append(append(lines, ""), results[i].Lines(m.common.Theme, lang, name, expected)...)
		lines = append(lines, m.proofLines(results[i])...)
	}
	if index == m.step.Index() && m.step.IsInProgress() { // before a prediction, they would give the answer away
		for _, c := range checks[min(len(checks), len(results)):] {
			lines = append(lines, "", "○ "+m.step.text.expand(c.Name).In(lang))
		}
	}
	if len(lines) == 0 {
		m.notice.say(i18n.AssertionsNotYet)
		return
	}
	m.panel.showText(i18n.AssertionsTitle.In(lang), lines[1:], nil)
}

// proofLines returns the parts of the replies that have decided a check, of which the transcript has only one line.
func (m *Model) proofLines(r assertions.Record) (lines []string) {
	const mark = "  ✓ "
	width, _ := rect{w: m.common.Width}.inner()
	for _, p := range r.Proofs(m.common.Lang) {
		if r.OK && p.Call != "" {
			lines = append(lines, widget.Indent(mark, p.Lines(m.common.Theme, width-widget.Width(mark)))...)
		}
	}
	return lines
}
