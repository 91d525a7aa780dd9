package lesson

import (
	"context"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/node/resp"
	"redislab/tui/topo"
)

// onStage returns what the picture shows.
func (m *Model) onStage() topo.Scene {
	s := topo.Scene{View: m.view, Keys: m.landing.Landing, Cluster: m.inCluster(), Discreet: m.ex.Challenge && m.phase != passed && m.phase != finished}
	if len(s.View.Nodes) == 0 {
		s.View = m.plan.View()
	}
	s.Election, s.Progress = m.election()
	if m.director.held || m.electing() || m.landing.step != m.at || m.stage.Moving(m.view) && !m.landing.moving {
		s.Keys = topo.Landing{}
	}
	return s
}

func (m *Model) topology(w, h int) []string {
	return m.stage.Draw(m.onStage(), m.common.Theme, m.common.Lang, w, h)
}

// landing is the keys of the latest command, and when it was typed.
type landing struct {
	topo.Landing
	step   int
	moving bool // slots were moving already; a later reshard replaces the keys on the stage
	number int  // counts the commands, because the answers about their keys may overtake each other

	typed *kit.Typed // by the lab, and not looked at yet
}

// land puts the keys of a command on the slot bar. It asks the node which arguments are keys.
func (m *Model) land(node, line, reply string) tea.Cmd {
	words, ok := resp.SplitArgs(line)
	if !m.inCluster() || m.session == nil || !ok || len(words) == 0 || node == kit.LabNode {
		return nil
	}
	m.landing.number++
	next := landing{topo.Landing{CrossSlot: strings.Contains(reply, "CROSSSLOT")}, m.at, m.stage.Moving(m.view), m.landing.number, nil}
	gen, s, life := m.gen, m.session, m.life
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(life, lookLimit)
		defer cancel()
		if len(words) == 3 && strings.EqualFold(words[0]+" "+words[1], "CLUSTER KEYSLOT") {
			next.Keys = words[2:]
		} else {
			next.Keys = texts(answer(ctx, s, node, append([]string{"COMMAND", "GETKEYS"}, words...)...))
		}
		return stamped{gen, next}
	}
}

// landTyped is land for the command that the lab has typed last.
func (m *Model) landTyped() tea.Cmd {
	t := m.landing.typed
	if m.landing.typed = nil; t == nil {
		return nil
	}
	return m.land(t.Cmd.Node, t.Cmd.Line, t.Reply)
}

func (m *Model) landed(l landing) {
	if l.number == m.landing.number {
		l.typed = m.landing.typed
		m.landing = l
	}
}
