package page

import (
	"redislab/lab/say"
	"redislab/tui/internal/ui/i18n"
)

// KeyGroup is a part of a lab's menu.
type KeyGroup struct {
	Name say.Text
	Keys KeyMap
}

// Groups divides a lab's keys into those that act, look, save and leave. An action acts unless it is listed here.
func (m KeyMap) Groups() []KeyGroup {
	act, look := KeyGroup{Name: i18n.ActGroup}, KeyGroup{Name: i18n.LookGroup}
	save, leave := KeyGroup{Name: i18n.SaveGroup}, KeyGroup{Name: i18n.LeaveGroup}
	for _, b := range m {
		group := &act
		switch b.Action {
		case AskHint, ShowPicture, ShowAssertions, Unfold, EarlierStep, LaterStep, OpenNode, ToggleProgram, ToggleMessages,
			ToggleCauses, ToggleEvents, ToggleFailoverLanes, ToggleBeliefs, ToggleSlots, ToggleReplicationView,
			ToggleProjector, ToggleLang, ShowHelp:
			group = &look
		case SaveScenario, SaveTest:
			group = &save
		case SkipTask, PlayOwnNodes, GoBack:
			group = &leave
		}
		group.Keys = append(group.Keys, b)
	}
	return []KeyGroup{act, look, save, leave}
}
