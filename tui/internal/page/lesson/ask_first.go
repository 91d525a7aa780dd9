package lesson

import (
	"fmt"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/internal/ui/i18n"
)

// InitOrAsk is like Init, but asks first if the lab wouldn't begin where the learner has left their nodes: on another
// backend, or at another step.
func (m *Model) InitOrAsk() tea.Cmd { return m.own.initOrAsk() }

func (o *ownNodes) initOrAsk() tea.Cmd {
	lang := o.common.Lang
	last, isElsewhere := o.history.Elsewhere()
	if !isElsewhere {
		return o.initOrAskForStep()
	}
	goOn := choice{label: i18n.ElsewhereGoOn.In(lang), note: i18n.CheckpointNone.In(lang), pick: o.initOrAskForStep}
	if o.start.From.Exists() {
		goOn.note = fmt.Sprintf(i18n.ElsewhereOlderNodes.In(lang), savedAt(o.start.From))
	}
	leave := choice{label: i18n.ElsewhereLeave.In(lang), pick: o.page.leaveNow}
	menu := o.menus.offer(i18n.ElsewhereTitle.In(lang), goOn, leave)
	menu.Text, menu.onDismiss = fmt.Sprintf(i18n.ElsewhereLost.In(lang), last.Backend), o.page.leaveNow
	if last.Current.Exists() {
		menu.Text = fmt.Sprintf(i18n.ElsewhereSaved.In(lang), last.Backend, savedAt(last.Current))
	}
	return nil
}

func (o *ownNodes) initOrAskForStep() tea.Cmd {
	lang := o.common.Lang
	current := o.history.Current()
	if o.continues || !current.Exists() {
		return o.page.Init()
	}
	text := fmt.Sprintf(i18n.MoveRestores.In(lang), savedAt(o.start.From))
	switch {
	case !o.start.From.Exists():
		text = i18n.MoveBuilds.In(lang)
	case o.start.From.Step < o.start.Step:
		text = i18n.MoveReplays.In(lang)
	}
	stay := func() tea.Cmd { return o.page.stopLab(OpenAt{o.history, current.Start()}) }
	menu := o.menus.offer(i18n.MoveTitle.In(lang),
		choice{label: i18n.MoveHere.In(lang), pick: o.page.Init},
		choice{label: i18n.MoveNot.In(lang), note: o.stepLabel(current.Start()), pick: stay})
	menu.Text, menu.onDismiss = text+i18n.MoveCanBeUndone.In(lang), o.page.leaveNow
	return nil
}
