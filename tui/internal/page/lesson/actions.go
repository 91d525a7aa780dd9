package lesson

import (
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/internal/lesson/step"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
)

// openActionMenu opens the one menu with all actions that are possible now.
func (m *Model) openActionMenu() {
	var choices []choice
	lang := m.common.Lang
	for _, group := range m.step.keys().Groups() {
		for _, b := range group.Keys {
			if _, isPossible := m.allows(b.Action); isPossible {
				act := func() tea.Cmd { return m.handleAction(b.Action) }
				choices = append(choices, choice{key: b.Help().Key, label: b.Label(lang), group: group.Name.In(lang), pick: act})
			}
		}
	}
	menu := m.menus.offer(i18n.ActionsTitle.In(lang), choices...)
	menu.HasTwoColumns, menu.listsActions = true, true
}

// allows reports whether an action is possible now, and says why it isn't.
func (m *Model) allows(a page.Action) (whyNot kit.Text, ok bool) {
	if m.step.HidesState() && slices.Contains(stateViews, a) {
		return i18n.PictureHidden, false
	}
	switch a {
	case page.ToggleFailoverLanes:
		return i18n.FailoversNeedSentinels, m.seen.hasAutoFailover()
	case page.ToggleBeliefs, page.ToggleSlots:
		return i18n.BeliefsNeedCluster, m.seen.inCluster()
	case page.ToggleReplicationView:
		return i18n.ReplicationNoReplicas, m.seen.hasReplicas()
	case page.ToggleCauses:
		return i18n.CausesWithheld, m.mayTellCauses()
	case page.PlayOwnNodes:
		return i18n.PlayAfterLastStep, m.own.canPlay()
	case page.SolveStep:
		return i18n.NotPossibleNow, m.step.CanSolve()
	case page.CheckNow:
		return i18n.NotPossibleNow, m.step.CanCheck()
	}
	return kit.Text{}, true
}

// needIdleLab are the actions that wait for the lab. The menu lists them meanwhile, so that its lines stay in place.
var needIdleLab = []page.Action{page.OpenFaultMenu, page.OpenLoadMenu, page.SearchFaults, page.SaveTest}

// handleAction does what a line of that menu stands for.
func (m *Model) handleAction(a page.Action) tea.Cmd {
	if why, isPossible := m.allows(a); !isPossible {
		m.notice.say(why)
		return nil
	}
	if slices.Contains(needIdleLab, a) && !m.run.isIdle() {
		m.notice.say(i18n.NotPossibleNow)
		return nil
	}
	switch a {
	case page.ToggleEvents, page.ToggleProgram, page.ToggleFailoverLanes, page.ToggleBeliefs, page.ToggleSlots,
		page.ToggleReplicationView, page.ToggleCauses:
		m.panel.toggle(panelView(a))
		m.events.slots.SetSize(m.layout().panel.inner())
		return m.events.pollSlots()
	case page.ToggleProjector:
		m.panel.toggleProjector()
	case page.EarlierStep:
		m.scrollToStep(-1)
	case page.LaterStep:
		m.scrollToStep(1)
	case page.Unfold:
		m.unfold()
	case page.ShowAssertions:
		m.showCalls()
	case page.SolveStep:
		m.askToSolve()
	case page.OpenFaultMenu:
		m.menus.openFaultMenu()
	case page.OpenNode:
		m.menus.askNodeToOpen(m.openNode)
	case page.OpenClockMenu:
		m.menus.openClockMenu()
	case page.OpenLoadMenu:
		m.menus.openLoadMenu()
	case page.SearchFaults:
		m.openSearchMenu()
	case page.RestartLesson:
		return m.askWhatToRestart()
	case page.PlayOwnNodes:
		return m.own.play()
	case page.ToggleLang, page.ShowHelp:
		return a.Cmd()
	case page.GoBack:
		return m.leave()
	case page.NoAction:
	default:
		m.uncoverTranscript()
		return m.step.handleAction(a)
	}
	return nil
}

// askToSolve asks before the lab solves the step.
func (m *Model) askToSolve() {
	lang := m.common.Lang
	yes := choice{key: "s", label: i18n.SolveYes.In(lang), pick: func() tea.Cmd { return m.step.feed(step.AskToSolve) }}
	menu := m.menus.offer(i18n.SolveConfirm.In(lang), yes, choice{key: "n", label: i18n.SolveNo.In(lang)})
	menu.Cursor, menu.Text = 1, i18n.SolveMayDiscard.In(lang)
	if m.own.areKept() {
		menu.Text = i18n.SolveMayGoBack.In(lang)
	}
}

// leave goes back at once if the learner would lose nothing. Otherwise it asks first.
func (m *Model) leave() tea.Cmd {
	if !m.step.HasWorkToLose() {
		return m.leaveNow()
	}
	m.askToLeave()
	return nil
}

func (m *Model) askToLeave() { m.menus.askToLeave(m.step.Lesson().Free, m.own.areKept(), m.leaveNow) }

func (m *Model) leaveNow() tea.Cmd { return m.Close(page.LeavePage{}) }
