package lesson

import (
	"fmt"
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/i18n"
	"redislab/tui/widget"
)

// While a need of the step is unmet, its reason and repair take the place of the step's commands. The page peeks until
// the need holds, and then goes on where it was.

// stepOffer is what the page asks the learner to type.
type stepOffer struct {
	unmet    *kit.Unmet // nil if the step has what it needs
	commands []kit.Cmd  // as last passed to the console
	isSaved  bool       // the nodes were saved since this need became unmet
}

func (m *stepModel) unmet() *kit.Unmet { return m.state().offer.unmet }

// mustGoBack reports whether a need is unmet that no command repairs.
func (m *stepModel) mustGoBack() bool { return m.unmet() != nil && len(m.unmet().Repair) == 0 }

// offeredCommands returns the repair, or else the step's commands as far as the learner may see them.
func (m *stepModel) offeredCommands() []kit.Cmd {
	switch {
	case m.unmet() != nil:
		return m.unmet().Repair
	case m.mode == kit.Watch || m.isPassed():
		return nil
	}
	return m.visibleCommands()
}

// updateOffer takes over what the session has last seen of the step's needs and roles.
func (m *stepModel) updateOffer() {
	if len(m.current().Needs)+len(m.current().Roles) == 0 {
		return
	}
	offer, unmet := &m.state().offer, m.run.session.Trouble().Unmet
	isNews := unmet != nil && (offer.unmet == nil || offer.unmet.Why != unmet.Why)
	offer.unmet = unmet
	if isNews {
		offer.isSaved = false
		m.notice.clear()
		m.console.Print("✗ " + unmet.In(m.common.Lang))
		m.panes.scrollTo(stepPane, offsetAtEnd)
	}
	if slices.Equal(offer.commands, m.offeredCommands()) {
		return
	}
	m.suggestCommands()
	if m.isGoalReached() { // a repair or another route has done the step's work
		m.console.Suggest(nil, nil)
	}
}

// saveBeforeRepair saves the learner's nodes once for each repair that the page offers.
func (m *stepModel) saveBeforeRepair() tea.Cmd {
	offer, keeper := &m.state().offer, m.run.own.keeper
	if offer.unmet == nil || m.mustGoBack() || offer.isSaved || !keeper.IsActive() {
		return nil
	}
	offer.isSaved = true
	return m.run.tagWithSession(func() tea.Msg {
		_ = keeper.BeforeRepair() // see warnIfUnsaved
		return savedBeforeRepairMsg{}
	})
}

type savedBeforeRepairMsg struct{}

// isGoalReached reports whether all checks held at the last peek, in a step that accepts any route.
func (m *stepModel) isGoalReached() bool {
	return len(m.current().Needs) > 0 && m.unmet() == nil && m.state().holding == len(m.current().Checks)
}

// waitForRepair drops the results of an attempt that an unmet need has ended.
func (m *stepModel) waitForRepair() tea.Cmd {
	st := m.state()
	st.results, st.holding, st.checkProgress = nil, 0, ""
	m.phase, m.err, m.solveAfterRestart = phaseReady, nil, false
	if st.setupDone {
		m.phase = phaseLearnersTurn
	}
	if m.panes.focus == checksPane {
		m.panes.showPane(stepPane)
	}
	return tea.Batch(m.requestView(false), m.schedulePeek())
}

func (m *stepModel) unmetLines(w int) []string {
	lang := m.common.Lang
	lines := widget.WrapStyled(m.common.Theme.Warn, fmt.Sprintf(i18n.UnmetReason.In(lang), m.unmet().In(lang)), w)
	if m.mustGoBack() {
		return append(lines, widget.WrapLines(i18n.UnmetGoBackHint.In(lang), w)...)
	}
	return m.appendCommands(lines, i18n.UnmetRepairHeading.In(lang), m.unmet().Repair, w)
}

func (m *stepModel) unmetStatus() string {
	switch {
	case m.mustGoBack():
		return i18n.UnmetGoBack.In(m.common.Lang)
	case m.panes.focus == consolePane:
		return i18n.UnmetRepairInConsole.In(m.common.Lang)
	}
	return i18n.UnmetRepair.In(m.common.Lang)
}

// failureLines says in full why the lab's part of the step has failed. The status line has room only for the beginning.
func (m *stepModel) failureLines(w int) []string {
	if m.phase != phaseFailed || m.err == nil || len(m.results()) > 0 {
		return nil
	}
	return widget.WrapStyled(m.common.Theme.Bad, "✗ "+errorLine(m.common.Lang, m.err), w)
}
