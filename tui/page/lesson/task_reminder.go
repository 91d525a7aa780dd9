package lesson

import (
	"slices"

	"redislab/exercises/kit"
	"redislab/tui/internal/assertions"
	"redislab/tui/widget"
)

// On a narrow screen, the console and the checks take the place of the step's text. So the console repeats the task,
// and the text repeats the check that fails.

// reminderHeight is how many lines the task takes above the console.
const reminderHeight = 2

func (m *stepModel) needsReminder() bool {
	hasTask := m.hasLearnerTask() && m.isInProgress() || m.unmet() != nil
	return m.run.session != nil && hasTask && !m.panes.sideBySide()
}

// reminderLines returns the step's title and the next command. After the last command, or if the commands are hidden,
// it returns the check to meet. It returns nil if the console needs no reminder.
func (m *stepModel) reminderLines(w int) []string {
	if !m.needsReminder() {
		return nil
	}
	t := m.common.Theme
	lines := []string{t.Title.Render(widget.Truncate(m.current().Title.In(m.common.Lang), w))}
	if next, ok := m.console.NextRequired(); ok {
		input := assertions.ShortenIDs(kit.At(next.Target, next.Line).Input())
		command := widget.WrapStyled(t.Accent, input, w)
		lines = append(lines, truncateLines(command, reminderHeight)...)
	} else if i := m.firstOpenCheck(); i >= 0 {
		name, _, seen := m.checkParts(i, w)
		lines = slices.Concat(lines, name[:1], seen[:min(1, len(seen))])
	}
	return widget.FitBlock(lines[max(0, len(lines)-reminderHeight):], w, reminderHeight)
}

// firstOpenCheck returns the index of the first check that isn't known to hold, or -1.
func (m *stepModel) firstOpenCheck() int {
	i := slices.IndexFunc(m.results(), func(r assertions.Record) bool { return !r.OK })
	if i < 0 {
		i = len(m.results())
	}
	if len(m.results()) == 0 {
		i = m.state().holding
	}
	if i >= len(m.current().Checks) {
		return -1
	}
	return i
}

// showsFailingCheck reports whether the text ends with a check that has failed, or that the lab waits for.
func (m *stepModel) showsFailingCheck() bool {
	wasChecked := m.phase == phaseFailed || m.checks.isShownRunning()
	return wasChecked && m.needsReminder() && m.firstOpenCheck() >= 0
}

// failingCheckLines returns that check, for below the commands.
func (m *stepModel) failingCheckLines(w int) []string {
	if !m.showsFailingCheck() {
		return nil
	}
	return m.linesOfCheck(m.firstOpenCheck(), w, inFull)
}
