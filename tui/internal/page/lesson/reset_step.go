package lesson

import (
	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/internal/lesson/step"
	"redislab/tui/internal/saved/kept"
	"redislab/tui/internal/ui/i18n"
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
	if cmd, ok := m.own.resetStep(); ok {
		return cmd
	}
	return m.Close(restartMsg{})
}

// restart starts a new lab, for the whole lesson or for its current step.
func (m *Model) restart(again restartMsg) tea.Cmd {
	topology := m.seen.topologySpec
	switch {
	case again.start != nil:
		m.own.beginAt(*again.start)
	case again.ex != nil:
		topology, m.rewound = again.ex.Topology(), true
		m.step.load(*again.ex, 0, m.step.ChosenMode())
	case again.wholeLesson:
		m.step.load(*m.step.Lesson(), 0, m.step.ChosenMode())
	}
	m.reset(topology)
	return m.Init()
}

// askWhatToRestart asks whether to restart the step or the whole lesson.
func (m *Model) askWhatToRestart() tea.Cmd {
	switch {
	case m.step.Lesson().Free:
		return m.openRewindMenu()
	case m.own.areKept():
		return m.own.openGoBackMenu()
	}
	restart := func(label kit.Text, wholeLesson bool) choice {
		return choice{label: label.In(m.common.Lang), pick: func() tea.Cmd {
			m.step.feed(step.TryAlone) // the learner wants to try it without the lab's help
			return m.Close(restartMsg{wholeLesson: wholeLesson})
		}}
	}
	// A challenge has only one step, and hints already given still count.
	choices := []choice{restart(i18n.RestartStep, false), restart(i18n.RestartLesson, !m.step.Lesson().Challenge)}
	m.menus.offer(i18n.RestartMenuTitle.In(m.common.Lang), choices...).Text = i18n.RestartDiscards.In(m.common.Lang)
	return nil
}

// resetOrAsk resets a step that can't go on. It asks first if that can't be undone, or may not go back far enough.
func (m *Model) resetOrAsk() tea.Cmd {
	if m.own.areKept() && !m.step.MustGoBack() {
		return m.resetStep()
	}
	return m.askWhatToRestart()
}
