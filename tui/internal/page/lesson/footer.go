package lesson

import (
	"fmt"
	"slices"

	"github.com/charmbracelet/bubbles/key"

	"redislab/exercises/kit"
	"redislab/tui/internal/draw/beliefs"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// footer shows what enter does and the keys that matter now on the left. The menu and the help stay on the right.
func (m *Model) footer(w transcript.Window) string {
	c := m.common
	switch {
	case m.panel.pager != nil:
		return c.Footer(m.panel.pagerHints()...)
	case m.menus.isOpen():
		return c.Footer(m.hint("enter", i18n.SelectKeyLabel), m.hint("↑↓", i18n.MoveKeyLabel), m.hint("esc", i18n.Cancel))
	case m.inspector != nil:
		return c.Footer(m.inspector.Hints()...)
	case m.panel.mapHasKeys:
		return c.Footer(m.events.slotHints()...)
	}
	primary, action := key.Binding{}, m.enterAction(w)
	switch {
	case action != enterWaits:
		primary = m.hint("enter", m.enterLabel(action))
	case m.step.CanAnswer():
		primary = m.hint(fmt.Sprintf("1-%d", len(m.step.Current().Question.Choices)), i18n.AnswerKeyLabel)
	}
	now, lasting := m.emptyPromptHints(w), []key.Binding{m.hint("/", i18n.MenuKeyLabel), m.hint("?", i18n.HelpKeyLabel)}
	if action == enterSendsLine {
		now = []key.Binding{
			m.hint("tab", i18n.CompleteWordLabel), m.hint("esc", i18n.Cancel), m.hint("ctrl+t", i18n.NextNode),
		}
		lasting = []key.Binding{m.hint("f1", i18n.HelpKeyLabel)}
	}
	return widget.TwoPartFooter(c.Theme, slices.Insert(now, 0, primary), lasting, c.Width)
}

func (m *Model) hint(key string, label kit.Text) key.Binding {
	return widget.KeyHint(key, label.In(m.common.Lang))
}

// emptyPromptHints returns the keys that matter most first, since a narrow footer drops the last ones.
func (m *Model) emptyPromptHints(w transcript.Window) []key.Binding {
	election := m.stage.electionHints(m.events.takesArrows())
	switch {
	case m.stage.replay.showsFrame:
		return election
	case m.showsProjector():
		return append(election, m.hint("esc", i18n.CloseView))
	case m.panel.view == slotMap:
		return append(election, m.hint("tab", i18n.SlotsKeyLabel), m.hint("esc", i18n.CloseView))
	case m.panel.view != noPanel:
		return slices.Concat(m.events.hints(), election,
			[]key.Binding{m.hint("esc", i18n.CloseView), m.hint("↑↓", i18n.ScrollKeys)})
	case w.IsScrolled():
		return []key.Binding{m.hint("↑↓", i18n.ScrollKeys)}
	case m.run.busy():
		return append(election, m.hint("esc", i18n.Cancel))
	}
	why := m.actionHint(len(m.causes.found) > 0 && m.showsFirstCause(), page.ToggleCauses, i18n.CausesKeyLabel)
	return slices.Concat(why, m.stepHints(), election, m.panelHints())
}

// actionHint returns the hint for an action of the menu, if the action matters and the lesson has it.
func (m *Model) actionHint(matters bool, a page.Action, label kit.Text) []key.Binding {
	if !matters {
		return nil
	}
	letter := m.step.keys().FooterHint(m.common.Lang, a, "").Help().Key
	if letter == "" {
		return nil
	}
	return []key.Binding{m.hint("/"+letter, label)}
}

func (m *Model) stepHints() []key.Binding {
	step := m.step
	isStuck := step.IsStuck()
	isOnOwn := step.IsInProgress() && step.Mode() != kit.Watch
	searches := step.Lesson().Searchable && step.IsLearnersTurn()
	goBack := i18n.RestartStep
	if m.own.areKept() {
		goBack, isStuck = i18n.GoBackLabel, isStuck || step.HasFailedToStart()
	}
	return slices.Concat(
		m.actionHint(step.CanSkipTask() && step.IsFinished(), page.SkipTask, i18n.SkipTaskLabel),
		m.actionHint(m.own.canPlay(), page.PlayOwnNodes, i18n.PlayOwnNodes),
		m.actionHint(isOnOwn && step.HidesSolution(), page.AskHint, i18n.AskHint),
		m.actionHint(step.HasOwnRoute(), page.CheckNow, i18n.CheckNow),
		m.actionHint(searches, page.OpenFaultMenu, i18n.FaultsKeyLabel),
		m.actionHint(searches, page.SearchFaults, i18n.SearchFaults),
		m.actionHint((isStuck || isOnOwn && step.Current().IsTask) && !step.MustReset(), page.RestartLesson, goBack),
		m.actionHint((isOnOwn || isStuck) && step.CanSolve(), page.SolveStep, i18n.SolveKeyLabel),
		m.actionHint(step.CanSkipTask() && !step.IsFinished(), page.SkipTask, i18n.SkipTaskLabel),
		m.actionHint(step.HasSettledResults() && !step.HidesState(), page.ShowAssertions, i18n.AssertionsKeyLabel),
		m.actionHint(step.Lesson().Free, page.OpenNode, i18n.OpenNodeLabel),
		m.actionHint(step.Lesson().Shown && step.IsPassed(), page.SaveTest, i18n.SaveTestLabel),
		m.actionHint(step.Lesson().Shown, page.ToggleLang, i18n.OtherLanguageName),
	)
}

// panelHints returns the keys of the views that have something to show now.
func (m *Model) panelHints() []key.Binding {
	if m.step.HidesState() {
		return nil
	}
	seen, isFree := m.seen, m.step.Lesson().Free
	hasFailover := seen.masterFailing() || m.stage.replayable()
	return slices.Concat(
		m.actionHint(seen.hasAutoFailover() && hasFailover, page.ToggleFailoverLanes, i18n.LanesKeyLabel),
		m.actionHint(isFree && beliefs.HasDisagreement(seen.view), page.ToggleBeliefs, i18n.BeliefsKeyLabel),
		m.actionHint(seen.hasDisconnectedReplica(), page.ToggleReplicationView, i18n.ReplicationKeyLabel),
		m.actionHint(isFree && !m.layout().isBeside, page.ToggleProgram, i18n.ProgramFiguresLabel),
		m.actionHint(isFree, page.SaveTest, i18n.SaveTestLabel),
		m.actionHint(isFree && seen.inCluster(), page.ToggleSlots, i18n.SlotsKeyLabel),
	)
}
