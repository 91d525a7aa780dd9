package lesson

import (
	"fmt"
	"slices"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/commands"
	"redislab/tui/internal/ui/i18n"
)

// maxRewindChoices is how many of the latest actions the menu offers to go back to.
const maxRewindChoices = 6

// openRewindMenu asks how far a playground should go back: to its start, or to the moment before an action. A new lab
// then begins in the state of that moment. If the backend can't keep states, it repeats the earlier actions.
func (m *Model) openRewindMenu() tea.Cmd {
	lang, ex := m.common.Lang, m.step.Lesson()
	restart := func(from kit.Exercise) tea.Cmd { return m.Close(restartMsg{wholeLesson: true, ex: &from}) }
	fromStart := func() tea.Cmd { return restart(ex.Again(lab.Scenario{})) }
	if m.run.session == nil || ex.Again == nil {
		if !m.rewound { // otherwise the repeated actions may be the reason why the lab failed
			fromStart = func() tea.Cmd { return m.Close(restartMsg{wholeLesson: true}) }
		}
		return m.menus.ask(i18n.PlaygroundRestartConfirm.In(lang), m.menus.yesOrNo(fromStart))
	}
	done := m.run.session.Scenario()
	choices := []choice{{label: i18n.RewindToStart.In(lang), pick: fromStart}}
	for i, typed := range slices.Backward(done.Lines) {
		if len(choices) > maxRewindChoices {
			break
		}
		label := fmt.Sprintf(i18n.RewindBeforeAction.In(lang), displayLine(typed), (done.End - typed.At).Round(time.Second))
		choices = append(choices, choice{label: label, pick: func() tea.Cmd {
			if was := m.run.session.CheckpointBefore(i); was != nil {
				return restart(ex.Back(was))
			}
			return restart(ex.Again(done.Before(typed.At)))
		}})
	}
	return m.menus.ask(i18n.RewindTitle.In(lang), choices)
}

// displayLine returns a line as it was typed, with the node's name unless it went to the lab.
func displayLine(t commands.TypedLine) string {
	if t.Node == "" {
		return t.Line
	}
	return "@" + t.Node + " " + t.Line
}
