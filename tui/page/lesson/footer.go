package lesson

import (
	"fmt"
	"slices"

	"github.com/charmbracelet/bubbles/key"

	"redislab/exercises/kit"
	"redislab/tui/i18n"
	"redislab/tui/page"
	"redislab/tui/widget"
)

// footer shows what enter does and the keys that matter now on the left. The keys that always work keep their places on the right.
func (m *Model) footer() string {
	c, lang, k := m.common, m.common.Lang, m.step.keys
	election := m.stage.electionHints(m.canPauseElection(), m.events.takesArrows())
	switch {
	case m.panes.pager != nil:
		return c.Footer(m.panes.pagerHints()...)
	case m.menus.isOpen():
		return c.Footer(widget.KeyHint("enter", i18n.SelectKeyLabel.In(lang)), widget.KeyHint("↑↓", i18n.MoveKeyLabel.In(lang)),
			widget.KeyHint("esc", i18n.Cancel.In(lang)))
	case m.inspector != nil:
		return c.Footer(m.inspector.Hints()...)
	case m.stage.replay.showsFrame && m.console.Empty():
		return c.Footer(election...)
	case m.panes.focus == consolePane && !m.panes.watchingConsole():
		return m.consoleFooter(election)
	case m.slotsFocused():
		return c.Footer(m.events.slotHints(k)...)
	}
	var now []key.Binding
	switch {
	case m.run.busy(): // a failover is best watched while it happens
		now = slices.Concat(m.run.busyHints(), election, m.events.hints(k), m.events.openSlotsHint(k))
	case m.step.ex.Free:
		now = m.playgroundHints(election)
	default:
		now = m.stepHints(election)
	}
	return widget.TwoPartFooter(c.Theme, now, m.lastingHints(), c.Width)
}

// lastingHints returns the keys that work throughout the lesson, as many as the screen has room for.
func (m *Model) lastingHints() (hints []key.Binding) {
	actions := []page.Action{page.OpenConsole, page.GoBack, page.ShowHelp}
	switch isWide := m.common.Width >= minWideWidth; {
	case m.step.ex.Shown: // keep the footer short, so that the learner watches the picture
		actions[0] = page.ToggleLang
	case m.step.ex.Free:
		actions = slices.Insert(actions, 0, page.ShowAssertions)
	case isWide:
		actions = slices.Insert(actions, 0, page.OpenFaultMenu, page.OpenNode)
	}
	if m.panes.sideBySide() { // otherwise the edge of the pane names the key
		actions = slices.Insert(actions, 0, page.NextPane)
	}
	for _, a := range actions {
		hints = append(hints, m.step.keys.FooterHint(m.common.Lang, a, ""))
	}
	return hints
}

func (m *Model) playgroundHints(election []key.Binding) []key.Binding {
	lang, k := m.common.Lang, m.step.keys
	hints := []key.Binding{k.FooterHint(lang, page.OpenFaultMenu, ""), k.FooterHint(lang, page.OpenNode, i18n.OpenNodeTitle.In(lang))}
	return slices.Concat(hints, election, m.events.hints(k), m.step.testHints(), []key.Binding{k.FooterHint(lang, page.OpenClockMenu, "")},
		m.events.openSlotsHint(k), m.events.replicationHint(k))
}

// stepHints returns the keys that matter while the learner reads or decides.
func (m *Model) stepHints(election []key.Binding) (hints []key.Binding) {
	lang, k, step := m.common.Lang, m.step.keys, m.step
	addIf := func(matters bool, a page.Action, label string) {
		if matters {
			hints = append(hints, k.FooterHint(lang, a, label))
		}
	}
	label := m.primaryLabel()
	addIf(label != "", page.PrimaryAction, label)
	if step.phase == phasePredicting && m.panes.focus == stepPane && m.questionSeen() {
		hints = append(hints, widget.KeyHint("↑↓", i18n.ChooseKeyLabel.In(lang)))
	}
	addIf(step.canPlayOwnNodes(), page.PlayOwnNodes, "")
	searches := step.ex.Searchable && step.phase == phaseLearnersTurn
	addIf(step.isInProgress() && step.solutionHidden(), page.AskHint, "")
	addIf(searches && m.common.Width < minWideWidth, page.OpenFaultMenu, "")
	addIf(searches && m.common.SearchFaults != nil, page.SearchFaults, "")
	addIf(step.phase == phaseLearnersTurn || step.phase == phaseFailed && step.hasLearnerTask(), page.SolveStep, "")
	if m.run.own.areKept() {
		addIf(step.phase != phasePassed, page.RestartLesson, i18n.GoBackLabel.In(lang))
	} else {
		hasFailed := step.phase == phaseFailed || step.inTrouble()
		addIf(hasFailed && !step.mustReset(), page.RestartLesson, i18n.RestartStep.In(lang))
	}
	if step.ex.Shown {
		return slices.Concat(hints, step.testHints(), election)
	}
	hints = slices.Concat(hints, step.testHints(), election, m.events.hints(k), m.events.openSlotsHint(k), m.events.replicationHint(k))
	addIf(step.phase == phaseReady && step.mode == kit.Watch && step.current().Solvable(), page.ToggleMode, i18n.TypeItMyself.In(lang))
	return hints
}

// consoleFooter is the footer while letters are text.
func (m *Model) consoleFooter(election []key.Binding) string {
	lang, keys := m.common.Lang, page.ConsoleKeys()
	escape := keys.FooterHint(lang, page.GoBack, "")
	var now []key.Binding
	switch {
	case m.console.Asking():
		now, escape = []key.Binding{keys.FooterHint(lang, page.PrimaryAction, "")}, widget.KeyHint("esc", i18n.Cancel.In(lang))
	case m.console.CanDetach():
		now, escape = []key.Binding{widget.KeyHint("ctrl+c", i18n.Cancel.In(lang))}, widget.KeyHint("esc", i18n.JobToBackground.In(lang))
	case m.console.Busy():
		escape = widget.KeyHint("esc", i18n.StopWaiting.In(lang))
	case m.run.busy() && m.console.Empty():
		now, escape = append(m.run.paceHints(), election...), widget.KeyHint("esc", i18n.Cancel.In(lang))
	case m.console.Empty():
		now = []key.Binding{keys.FooterHint(lang, page.PrimaryAction, m.primaryLabel())}
		if _, ok := m.console.Suggested(); ok {
			now = append(now, keys.FooterHint(lang, page.LaterStep, ""))
		}
		now = slices.Concat(now, election, []key.Binding{keys.FooterHint(lang, page.NextPane, ""), keys.FooterHint(lang, page.Up, "")})
	default:
		label := ""
		if b, ok := m.pageKeyOnPrompt(); ok {
			label = b.Label(lang)
		}
		now = []key.Binding{keys.FooterHint(lang, page.PrimaryAction, label), widget.KeyHint("tab", i18n.CompleteWordLabel.In(lang)),
			keys.FooterHint(lang, page.NextPane, ""), keys.FooterHint(lang, page.Up, "")}
	}
	return widget.TwoPartFooter(m.common.Theme, now, []key.Binding{escape, keys.FooterHint(lang, page.ShowHelp, "")}, m.common.Width)
}

// primaryLabel says what enter does now, or returns "" if it does nothing.
func (m *Model) primaryLabel() string {
	lang := m.common.Lang
	if m.hasUnreadText() {
		return i18n.SeeAnswer.In(lang)
	}
	if m.step.showsEarlier() || m.step.phase == phasePredicting && !m.step.mustReset() && !m.questionSeen() {
		return fmt.Sprintf(i18n.BackToStep.In(lang), m.step.number())
	}
	if m.step.mustGoBack() {
		return i18n.GoBackLabel.In(lang)
	}
	if m.step.mustReset() {
		return i18n.RestartStep.In(lang)
	}
	if m.step.isPassed() && m.step.answerUnread() {
		return i18n.SeeAnswer.In(lang)
	}
	switch m.step.phase {
	case phaseStartFailed:
		return i18n.Retry.In(lang)
	case phasePredicting:
		return i18n.AnswerKeyLabel.In(lang)
	case phaseReady:
		if m.step.hasLearnerTask() {
			return i18n.BeginStep.In(lang)
		}
		if m.step.isReadOnlyStep() {
			return i18n.CheckKeyLabel.In(lang)
		}
		return i18n.RunStep.In(lang)
	case phaseLearnersTurn:
		return i18n.CheckKeyLabel.In(lang)
	case phaseFailed:
		return i18n.CheckAgain.In(lang)
	case phasePassed:
		return i18n.NextStep.In(lang)
	case phaseFinished:
		if m.common.Walk != nil {
			return i18n.WalkOnKeyLabel.In(lang)
		}
		if m.step.ex.Shown {
			return i18n.DemoWhatNext.In(lang)
		}
		return i18n.NextLesson.In(lang)
	}
	return ""
}
