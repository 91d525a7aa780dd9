package lesson

import (
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/ui/i18n"
)

// goalNodes are the nodes that a task's text and goal name, by their roles. A task takes its roles anew after a reset,
// and restored nodes may have failed over.
type goalNodes map[string]string

// namedByGoal returns the current step's nodes. It leaves out the roles that would give a diagnosis away.
func (m *stepText) namedByGoal() goalNodes {
	step, l := m.Current(), m.run.lab()
	page, _ := m.Lesson().Page(kit.En) // a lesson without prose names no nodes there
	shown := []string{page.Steps[step.Name].Body}
	for _, c := range step.Checks {
		shown = append(shown, c.Name.En)
	}
	nodes := goalNodes{}
	for _, role := range step.Roles {
		isShown := slices.ContainsFunc(shown, func(text string) bool { return strings.Contains(text, role.String()) })
		node := m.run.expandPlaceholders(role.String())
		if isShown && l != nil && l.Node(node) != nil {
			nodes[role.Name] = node
		}
	}
	return nodes
}

// writeGoalChanges tells a learner who begins a task again which nodes are not the same as last time.
func (m *stepText) writeGoalChanges() {
	if !m.Current().IsTask {
		return
	}
	before, now := m.lastGoal, m.namedByGoal()
	m.lastGoal = now
	var changes []kit.Text
	for _, role := range m.Current().Roles {
		old, node := before[role.Name], now[role.Name]
		if old != "" && node != "" && node != old {
			changes = append(changes, i18n.Format(i18n.InPlaceOfFmt, node, old))
		}
	}
	if len(changes) > 0 {
		m.say(transcript.Warning, i18n.Format(i18n.GoalChangedFmt, say.Join(changes, ", and ", "，")))
	}
}
