package lesson

import (
	"fmt"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/i18n"
)

// InitOrAsk is like Init, but asks first if the lab wouldn't begin where the learner has left their nodes: on another
// backend, or at another step.
func (m *Model) InitOrAsk() tea.Cmd {
	own, lang := &m.run.own, m.common.Lang
	last, isElsewhere := own.history.Elsewhere()
	if !isElsewhere {
		return m.initOrAskForStep()
	}
	goOn := choice{label: i18n.ElsewhereGoOn.In(lang), note: i18n.CheckpointNone.In(lang), pick: func() tea.Cmd {
		own.asksToMove = false
		return m.initOrAskForStep()
	}}
	if own.start.From.Exists() {
		goOn.note = fmt.Sprintf(i18n.ElsewhereOlderNodes.In(lang), savedAt(own.start.From))
	}
	leave := choice{label: i18n.ElsewhereLeave.In(lang), pick: func() tea.Cmd {
		own.asksToMove = false
		return m.leaveNow()
	}}
	text := fmt.Sprintf(i18n.ElsewhereLost.In(lang), last.Backend)
	if last.Current.Exists() {
		text = fmt.Sprintf(i18n.ElsewhereSaved.In(lang), last.Backend, savedAt(last.Current))
	}
	own.asksToMove = true
	m.menus.offer(i18n.ElsewhereTitle.In(lang), text, []choice{goOn, leave})
	return nil
}

func (m *Model) initOrAskForStep() tea.Cmd {
	own, lang := &m.run.own, m.common.Lang
	current := own.history.Current()
	if own.continues || !current.Exists() {
		return m.Init()
	}
	text := fmt.Sprintf(i18n.MoveRestores.In(lang), savedAt(own.start.From))
	switch {
	case !own.start.From.Exists():
		text = i18n.MoveBuilds.In(lang)
	case own.start.From.Step < own.start.Step:
		text = i18n.MoveReplays.In(lang)
	}
	move := func() tea.Cmd {
		own.asksToMove = false
		return m.Init()
	}
	stay := func() tea.Cmd {
		own.asksToMove = false
		return m.stopLab(OpenAt{own.history, current.Start()})
	}
	own.asksToMove = true
	m.menus.offer(i18n.MoveTitle.In(lang), text+i18n.MoveCanBeUndone.In(lang), []choice{
		{label: i18n.MoveHere.In(lang), pick: move},
		{label: i18n.MoveNot.In(lang), note: m.stepLabel(current.Start()), pick: stay},
	})
	return nil
}
