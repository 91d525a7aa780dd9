package lesson

import (
	"context"
	"slices"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/node/resp"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/lesson/console"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/widget"
)

// stageModel is the picture of the topology. It marks typed keys on the slot bar, and shows elections in slow motion.
type stageModel struct {
	common *page.Common
	run    *labRun
	seen   *labState
	step   *stepModel

	replay    replayDirector
	keyMarker keyMarker
	redirects redirectFilter
	height    stageHeight
}

func (m *stageModel) reset() {
	m.replay, m.keyMarker, m.height = replayDirector{}, keyMarker{}, stageHeight{}
}

// Update handles the next picture of an election, and the keys of typed commands.
func (m *stageModel) Update(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case beatTickMsg:
		return m.advanceReplay()
	case console.DoneMsg:
		return m.markKeysOnSlotBar(msg.Target, msg.Line(), msg.Output)
	case *kit.Typed:
		m.keyMarker.pendingCommand = msg
	case keyMarker:
		if msg.commandSeq == m.keyMarker.commandSeq {
			msg.pendingCommand = m.keyMarker.pendingCommand
			m.keyMarker = msg
		}
	}
	return nil
}

func (m *stageModel) stepNow() int { return m.step.Index() }

// sceneOf returns the scene of a view, with what the lesson's topology says about it.
func (m *stageModel) sceneOf(v view.View) topo.Scene {
	s := topo.Scene{View: v, IsCluster: m.seen.inCluster(), NeedsFooter: true}
	s.HasOwnHosts = strings.Contains(m.seen.topologySpec.Text, " host")
	s.HasDeployment = s.HasOwnHosts || slices.ContainsFunc(m.seen.topologySpec.Nodes, func(n backend.NodeSpec) bool {
		return n.Host != "" && !n.Cluster || strings.Contains(n.Host, "/") || slices.ContainsFunc(n.Directives, backend.Directive.IsDeploymentSetting)
	})
	return s
}

// currentScene returns what the picture shows.
func (m *stageModel) currentScene() topo.Scene {
	s := m.sceneOf(m.seen.view)
	s.Keys, s.HideSolution = m.keyMarker.TypedKeys, m.step.IsOpenChallenge()
	s.NeedsAddrs = m.step.Current().IsTask
	s.View.Redirects = m.redirects.ofStep(m.stepNow(), s.View.Redirects)
	if len(s.View.Nodes) == 0 {
		s.View = m.seen.topologySpec.View()
	}
	// The picture must not answer the question.
	if nodes := s.View.Nodes; len(nodes) == 1 && m.step.OffersChoice(string(nodes[0].Role)) {
		s.View.Nodes = slices.Clone(nodes)
		s.View.Nodes[0].Role = ""
	}
	s.Election, s.BeatProgress = m.shownElection()
	if m.replay.showsFrame || m.electionInProgress() || m.keyMarker.step != m.stepNow() || m.seen.isResharding() && !m.keyMarker.wasResharding {
		s.Keys = topo.TypedKeys{}
	}
	return s
}

// drawTopology draws the layout that suits a height h, in only so many rows.
func (m *stageModel) drawTopology(w, h, rows int) []string {
	if m.step.HidesState() {
		return m.addressBook(w)
	}
	if len(m.seen.view.Nodes) == 0 && m.step.own.areKept() { // the lesson's plan would pass for the learner's nodes
		return nil
	}
	scene := m.currentScene()
	scene.ShownRows = rows
	return m.seen.picture.Draw(scene, m.common.Theme, m.common.Lang, w, h)
}

// keyMarker is the keys of the latest command, and when it was typed.
type keyMarker struct {
	topo.TypedKeys
	step          int
	wasResharding bool // slots were moving already; a later reshard replaces the keys on the stage
	commandSeq    int  // counts the commands, because the answers about their keys may overtake each other

	pendingCommand *kit.Typed // by the lab, and not looked at yet
}

// markKeysOnSlotBar puts the keys of a command on the slot bar. It asks the node which arguments are keys.
func (m *stageModel) markKeysOnSlotBar(node, line, reply string) tea.Cmd {
	words, ok := resp.SplitArgs(line)
	if !m.seen.inCluster() || m.run.session == nil || !ok || len(words) == 0 || node == kit.LabNode {
		return nil
	}
	m.keyMarker.commandSeq++
	next := keyMarker{topo.TypedKeys{CrossSlot: strings.Contains(reply, "CROSSSLOT")}, m.stepNow(), m.seen.isResharding(), m.keyMarker.commandSeq, nil}
	return m.run.query(func(ctx context.Context, s Session) tea.Msg {
		if len(words) == 3 && strings.EqualFold(words[0]+" "+words[1], "CLUSTER KEYSLOT") {
			next.Keys = words[2:]
		} else {
			next.Keys = listReply(ctx, s, node, append([]string{"COMMAND", "GETKEYS"}, words...)...).Strings()
		}
		return next
	})
}

// markTypedKeys is markKeysOnSlotBar for the command that the lab has typed last.
func (m *stageModel) markTypedKeys() tea.Cmd {
	t := m.keyMarker.pendingCommand
	if m.keyMarker.pendingCommand = nil; t == nil {
		return nil
	}
	return m.markKeysOnSlotBar(t.Cmd.Node, t.Cmd.Line, t.Reply)
}

// stageWidth returns how many of the screen's cells the stage takes. On a very wide screen its parts would be too far apart.
func stageWidth(screen int) int { return min(screen-2, 150) }

// View returns the stage in the middle of its room.
func (m *stageModel) View(r rect) (lines []string) {
	w := stageWidth(r.w)
	for _, l := range widget.FitBlock(m.drawTopology(w, m.height.layout, r.h), w, r.h) {
		lines = append(lines, strings.Repeat(" ", (r.w-w)/2)+m.common.Theme.Target(l, stageTarget{}))
	}
	return lines
}
