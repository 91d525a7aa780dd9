package console

import (
	"fmt"
	"strings"

	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
)

// HideStateWhile keeps errors and advice from saying which nodes run, or what role they have, whenever hides returns
// true.
func (m *Model) HideStateWhile(hides func() bool) { m.hidesState = hides }

func (m Model) isStateHidden() bool { return m.hidesState != nil && m.hidesState() }

// whyNoTarget says why a name stands for no single target, and what to write instead. withRole are the targets that
// have it as their role.
func (m Model) whyNoTarget(name string, withRole []string) string {
	if len(withRole) > 0 && !m.isStateHidden() {
		return fmt.Sprintf(i18n.ConsoleSeveralNodesFmt.In(m.lang), name, strings.Join(withRole, ", "), withRole[0])
	}
	var all []string
	for _, t := range m.targets {
		all = append(all, "@"+t.ID)
	}
	return fmt.Sprintf(i18n.ConsoleNoNodeFmt.In(m.lang), name, strings.Join(all, ", "))
}

// adviceOnRefusal names a node that runs in place of one that has refused the connection, and says how to get there. It
// returns "" if there is none.
func (m Model) adviceOnRefusal(refused string) string {
	if m.isStateHidden() {
		return i18n.ConsoleTryOtherNode.In(m.lang)
	}
	presses, t, ok := m.nextLiveNode(refused)
	switch {
	case !ok:
		return ""
	case presses == 0:
		return fmt.Sprintf(i18n.ConsolePromptIsLiveFmt.In(m.lang), t.ID)
	case presses == 1:
		return fmt.Sprintf(i18n.ConsoleNextIsLiveFmt.In(m.lang), t.ID)
	}
	return fmt.Sprintf(i18n.ConsoleLaterIsLiveFmt.In(m.lang), t.ID, presses)
}

// nextLiveNode returns the first node from the prompt on that answers, and how often ctrl+t leads there. It prefers a
// sentinel in place of a sentinel, and otherwise a node with data.
func (m Model) nextLiveNode(refused string) (presses int, t Target, ok bool) {
	wantsSentinel := strings.HasPrefix(refused, string(view.SentinelRole))
	for i := range m.targets {
		next := m.targets[(m.targetIndex+i)%len(m.targets)]
		switch {
		case next.Role == "" || next.ID == refused:
		case wantsSentinel == (next.Role == string(view.SentinelRole)):
			return i, next, true
		case !ok:
			presses, t, ok = i, next, true
		}
	}
	return presses, t, ok
}
