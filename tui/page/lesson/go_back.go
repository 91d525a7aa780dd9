package lesson

import (
	"fmt"
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/i18n"
	"redislab/tui/internal/kept"
	"redislab/tui/widget"
)

// goTo saves the learner's nodes, and takes the lesson to another start.
func (m *Model) goTo(s kept.Start) tea.Cmd {
	own := m.run.own
	m.run.own.continues = false
	var next tea.Msg = OpenAt{own.history, s}
	if s.Step == m.step.index { // the page keeps the step's prediction
		next = restartMsg{start: &s}
	}
	return m.saveFirst(saveRequest{
		save:   func() error { return own.keeper.LeaveFor(s) },
		then:   func() tea.Cmd { return m.stopLab(next) },
		isLast: true,
	})
}

// openGoBackMenu asks where a hands-on lab should go back to.
func (m *Model) openGoBackMenu() {
	keeper, lang, step := m.run.own.keeper, m.common.Lang, m.step.index
	if keeper == nil {
		m.openCheckpointMenu()
		return
	}
	starts := keeper.StepStarts(step)
	none := i18n.GoBackNone.In(lang) // such lines stay, so that the others keep their numbers
	undo := choice{label: i18n.GoBackUndo.In(lang), whyNot: none}
	before := keeper.Undo()
	if before.Exists() {
		undo = m.choiceFor(undo.label+i18n.Colon.In(lang)+m.stepLabel(before.Start()), before.Start())
	}
	earlier := choice{label: i18n.GoBackEarlier.In(lang), open: func() { m.openStepMenu(starts[:step]) }}
	if step == 0 {
		earlier.whyNot = none
	}
	choices := []choice{
		m.choiceFor(i18n.GoBackThisStep.In(lang), starts[step]), undo, earlier,
		{label: i18n.GoBackAny.In(lang), open: m.openCheckpointMenu},
	}
	passed, selected := m.run.own.history.PassedBefore(starts[step]), 0
	beganBroken := m.step.unmet() != nil && !m.step.state().setupDone
	if beganBroken && passed.Exists() {
		selected = len(choices)
		choices = append(choices, m.choiceFor(i18n.GoBackPassed.In(lang), passed.Start()))
	}
	m.menus.offer(i18n.RewindTitle.In(lang), i18n.GoBackText.In(lang), choices)
	m.menus.top().Cursor = selected
}

func (m *Model) openStepMenu(starts []kept.Start) {
	var choices []choice
	for _, s := range starts {
		choices = append(choices, m.choiceFor(m.stepLabel(s), s))
	}
	m.menus.offer(i18n.RewindTitle.In(m.common.Lang), "", choices)
	m.menus.top().Cursor = len(choices) - 1
}

// openCheckpointMenu offers all checkpoints, and new nodes. After a failed start, it selects the next older checkpoint.
func (m *Model) openCheckpointMenu() {
	own, lang := m.run.own, m.common.Lang
	all := own.history.List()
	var choices []choice
	for _, c := range all {
		choices = append(choices, m.choiceFor(m.stepLabel(c.Start()), c.Start()))
	}
	choices = append(choices, m.choiceFor(i18n.GoBackNew.In(lang), kept.Start{Step: m.step.index}))
	failed := -1
	if m.step.phase == phaseStartFailed && own.start.Step == own.start.From.Step {
		failed = slices.IndexFunc(all, func(c kept.Checkpoint) bool { return c.ID == own.start.From.ID })
	}
	if failed >= 0 {
		choices[failed].note = fmt.Sprintf(i18n.CheckpointFailed.In(lang), savedAt(all[failed]))
	}
	m.menus.offer(i18n.CheckpointsTitle.In(lang), "", choices)
	m.menus.top().Cursor = failed + 1
}

// maxStepLabelWidth leaves room for a checkpoint's time in a narrow terminal.
const maxStepLabelWidth = 32

func (m *Model) stepLabel(s kept.Start) string {
	history, lang := m.run.own.history, m.common.Lang
	if history.IsFinished(s) {
		return i18n.CheckpointFinished.In(lang)
	}
	label := m.step.numbered(s.Step, history.Lesson.Steps[s.Step].Title.In(lang))
	return widget.Truncate(label, maxStepLabelWidth)
}

// choiceFor returns the line of a menu that leads to a start, and says which nodes the learner gets there.
func (m *Model) choiceFor(label string, s kept.Start) choice {
	lang, note := m.common.Lang, savedAt(s.From)
	switch {
	case !s.From.Exists():
		note = i18n.CheckpointNone.In(lang)
	case s.From.Step < s.Step:
		note = fmt.Sprintf(i18n.CheckpointReplays.In(lang), m.step.mention(s.From.Step))
	case s.From.Kind == kept.Passed:
		note = fmt.Sprintf(i18n.CheckpointPassed.In(lang), note)
	case s.From.Kind == kept.Broken:
		note = fmt.Sprintf(i18n.CheckpointBroken.In(lang), note)
	case s.From.Kind == kept.Left:
		note = fmt.Sprintf(i18n.CheckpointLeft.In(lang), note)
	case s.From.Kind == kept.WentBack:
		note = fmt.Sprintf(i18n.CheckpointWentBack.In(lang), note)
	}
	return choice{label: label, note: note, pick: func() tea.Cmd {
		m.step.cancelSolving() // the learner wants to try it without the lab's help
		return m.goTo(s)
	}}
}
