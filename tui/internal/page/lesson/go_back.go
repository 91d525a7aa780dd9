package lesson

import (
	"fmt"
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/internal/lesson/step"
	"redislab/tui/internal/saved/kept"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// resetStep goes back to the checkpoint from the start of the current step. It returns false if no kept lab runs.
func (o *ownNodes) resetStep() (cmd tea.Cmd, ok bool) {
	if o.keeper == nil {
		return nil, false
	}
	return o.goTo(o.keeper.StepStarts(o.step.Index())[o.step.Index()]), true
}

// beginAt sets where the next lab begins.
func (o *ownNodes) beginAt(s kept.Start) { o.start = s }

// goTo saves the learner's nodes, and takes the lesson to another start.
func (o *ownNodes) goTo(s kept.Start) tea.Cmd {
	o.continues = false
	var next tea.Msg = OpenAt{o.history, s}
	if s.Step == o.step.Index() { // the page keeps the step's prediction
		next = restartMsg{start: &s}
	}
	return o.saveFirst(saveRequest{
		save:   func() error { return o.keeper.LeaveFor(s) },
		then:   func() tea.Cmd { return o.page.stopLab(next) },
		isLast: true,
	})
}

// openGoBackMenu asks where a hands-on lab should go back to.
func (o *ownNodes) openGoBackMenu() tea.Cmd {
	keeper, lang, step := o.keeper, o.common.Lang, o.step.Index()
	if keeper == nil {
		return o.openCheckpointMenu()
	}
	starts := keeper.StepStarts(step)
	none := i18n.GoBackNone.In(lang) // such lines stay, so that the others keep their numbers
	undo := choice{label: i18n.GoBackUndo.In(lang), whyNot: none}
	before := keeper.Undo()
	if before.Exists() {
		undo = o.choiceFor(undo.label+i18n.Colon.In(lang)+o.stepLabel(before.Start()), before.Start())
	}
	earlier := choice{label: i18n.GoBackEarlier.In(lang), next: func() tea.Cmd { return o.openStepMenu(starts[:step]) }}
	if step == 0 {
		earlier.whyNot = none
	}
	choices := []choice{
		o.choiceFor(i18n.GoBackThisStep.In(lang), starts[step]), undo, earlier,
		{label: i18n.GoBackAny.In(lang), next: o.openCheckpointMenu},
	}
	passed, selected := o.history.PassedBefore(starts[step]), 0
	if o.step.BeganBroken() && passed.Exists() {
		selected = len(choices)
		choices = append(choices, o.choiceFor(i18n.GoBackPassed.In(lang), passed.Start()))
	}
	menu := o.menus.offer(i18n.RewindTitle.In(lang), choices...)
	menu.Text, menu.Cursor = i18n.GoBackText.In(lang), selected
	return nil
}

func (o *ownNodes) openStepMenu(starts []kept.Start) tea.Cmd {
	var choices []choice
	for _, s := range starts {
		choices = append(choices, o.choiceFor(o.stepLabel(s), s))
	}
	o.menus.offer(i18n.RewindTitle.In(o.common.Lang), choices...).Cursor = len(choices) - 1
	return nil
}

// openCheckpointMenu offers all checkpoints, and new nodes. After a failed start, it selects the next older checkpoint.
func (o *ownNodes) openCheckpointMenu() tea.Cmd {
	lang := o.common.Lang
	all := o.history.List()
	var choices []choice
	for _, c := range all {
		choices = append(choices, o.choiceFor(o.stepLabel(c.Start()), c.Start()))
	}
	choices = append(choices, o.choiceFor(i18n.GoBackNew.In(lang), kept.Start{Step: o.step.Index()}))
	failed := -1
	if o.step.HasFailedToStart() && o.start.Step == o.start.From.Step {
		failed = slices.IndexFunc(all, func(c kept.Checkpoint) bool { return c.ID == o.start.From.ID })
	}
	if failed >= 0 {
		choices[failed].note = fmt.Sprintf(i18n.CheckpointFailed.In(lang), savedAt(all[failed]))
	}
	o.menus.offer(i18n.CheckpointsTitle.In(lang), choices...).Cursor = failed + 1
	return nil
}

// maxStepLabelWidth leaves room for a checkpoint's time in a narrow terminal.
const maxStepLabelWidth = 32

func (o *ownNodes) stepLabel(s kept.Start) string {
	history, lang := o.history, o.common.Lang
	if history.IsFinished(s) {
		return i18n.CheckpointFinished.In(lang)
	}
	label := o.step.text.numbered(s.Step, history.Lesson.Steps[s.Step].Title.In(lang))
	return widget.Truncate(label, maxStepLabelWidth)
}

// choiceFor returns the line of a menu that leads to a start, and says which nodes the learner gets there.
func (o *ownNodes) choiceFor(label string, s kept.Start) choice {
	lang, note := o.common.Lang, savedAt(s.From)
	switch {
	case !s.From.Exists():
		note = i18n.CheckpointNone.In(lang)
	case s.From.Step < s.Step:
		note = fmt.Sprintf(i18n.CheckpointReplays.In(lang), o.step.text.mention(s.From.Step))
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
		o.step.feed(step.TryAlone) // the learner wants to try it without the lab's help
		return o.goTo(s)
	}}
}
