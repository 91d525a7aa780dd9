package lesson

import (
	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/i18n"
	"redislab/tui/internal/kept"
)

// restartMsg is sent when the old lab has closed. It restarts the lesson or only its current step.
type restartMsg struct {
	wholeLesson bool
	ex          *kit.Exercise // the exercise to start instead; nil for the same one
	start       *kept.Start   // where a hands-on lab begins instead; nil for the same start
}

// resetStep restores the lab to the beginning of the current step. A hands-on lab goes back to a checkpoint. Any other
// starts anew, and repeats the earlier steps.
func (m *Model) resetStep() tea.Cmd {
	keeper, step := m.run.own.keeper, m.step.index
	if keeper != nil {
		return m.goTo(keeper.StepStarts(step)[step])
	}
	return m.Close(restartMsg{})
}

// restartIfNeeded returns the step's command, or restarts the step if it asks for that.
func (m *Model) restartIfNeeded(cmd tea.Cmd, needsRestart bool) tea.Cmd {
	if needsRestart {
		return m.resetStep()
	}
	return cmd
}

// restart starts a new lab, for the whole lesson or for its current step.
func (m *Model) restart(again restartMsg) tea.Cmd {
	topology := m.seen.topologySpec
	switch {
	case again.start != nil:
		m.run.own.start = *again.start
	case again.ex != nil:
		topology, m.rewound = again.ex.Topology(), true
		m.step.load(*again.ex, 0)
	case again.wholeLesson:
		m.step.load(m.step.ex, 0)
	}
	m.reset(topology)
	return m.Init()
}

// askWhatToRestart asks whether to restart the step or the whole lesson.
func (m *Model) askWhatToRestart() {
	lang := m.common.Lang
	if m.step.ex.Free {
		m.openRewindMenu()
		return
	}
	if m.run.own.areKept() {
		m.openGoBackMenu()
		return
	}
	m.menus.openChoiceMenu(i18n.RestartMenuTitle.In(lang), []string{i18n.RestartStep.In(lang), i18n.RestartLesson.In(lang)}, func(i int) tea.Cmd {
		m.menus.closeAll()
		m.step.cancelSolving() // the learner wants to try it without the lab's help
		if i == 0 {
			return m.resetStep()
		}
		return m.Close(restartMsg{wholeLesson: !m.step.ex.Challenge}) // a challenge has only one step, and hints already given still count
	})
	m.menus.top().Text = i18n.RestartDiscards.In(lang)
}

// resetOrAsk resets a step that can't go on. It asks first if that can't be undone, or may not go back far enough.
func (m *Model) resetOrAsk() tea.Cmd {
	if m.run.own.areKept() && !m.step.mustGoBack() {
		return m.resetStep()
	}
	m.askWhatToRestart()
	return nil
}
