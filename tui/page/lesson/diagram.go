package lesson

import (
	"context"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/node/resp"
	"redislab/tui/topo"
)

// currentScene returns what the picture shows.
func (m *Model) currentScene() topo.Scene {
	s := topo.Scene{View: m.view, Keys: m.keyMarker.Landing, Cluster: m.inCluster(), Discreet: m.ex.Challenge && m.phase != passed && m.phase != finished}
	if len(s.View.Nodes) == 0 {
		s.View = m.plan.View()
	}
	s.Election, s.Progress = m.election()
	if m.director.held || m.electionInProgress() || m.keyMarker.step != m.at || m.stage.Moving(m.view) && !m.keyMarker.moving {
		s.Keys = topo.Landing{}
	}
	return s
}

func (m *Model) topology(w, h int) []string {
	return m.stage.Draw(m.currentScene(), m.common.Theme, m.common.Lang, w, h)
}

// keyMarker is the keys of the latest command, and when it was typed.
type keyMarker struct {
	topo.Landing
	step   int
	moving bool // slots were moving already; a later reshard replaces the keys on the stage
	number int  // counts the commands, because the answers about their keys may overtake each other

	typed *kit.Typed // by the lab, and not looked at yet
}

// markKeys puts the keys of a command on the slot bar. It asks the node which arguments are keys.
func (m *Model) markKeys(node, line, reply string) tea.Cmd {
	words, ok := resp.SplitArgs(line)
	if !m.inCluster() || m.session == nil || !ok || len(words) == 0 || node == kit.LabNode {
		return nil
	}
	m.keyMarker.number++
	next := keyMarker{topo.Landing{CrossSlot: strings.Contains(reply, "CROSSSLOT")}, m.at, m.stage.Moving(m.view), m.keyMarker.number, nil}
	gen, s, life := m.gen, m.session, m.ctx
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(life, viewTimeout)
		defer cancel()
		if len(words) == 3 && strings.EqualFold(words[0]+" "+words[1], "CLUSTER KEYSLOT") {
			next.Keys = words[2:]
		} else {
			next.Keys = replyStrings(listReply(ctx, s, node, append([]string{"COMMAND", "GETKEYS"}, words...)...))
		}
		return sessionMsg{gen, next}
	}
}

// markTypedKeys is land for the command that the lab has typed last.
func (m *Model) markTypedKeys() tea.Cmd {
	t := m.keyMarker.typed
	if m.keyMarker.typed = nil; t == nil {
		return nil
	}
	return m.markKeys(t.Cmd.Node, t.Cmd.Line, t.Reply)
}

func (m *Model) handleKeyMarker(l keyMarker) {
	if l.number == m.keyMarker.number {
		l.typed = m.keyMarker.typed
		m.keyMarker = l
	}
}
