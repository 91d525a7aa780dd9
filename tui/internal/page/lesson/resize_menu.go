package lesson

import (
	"fmt"
	"slices"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab/view"
	"redislab/tui/internal/lesson/console"
	"redislab/tui/internal/ui/i18n"
)

// growth is the addition of a node, which the menu types at the prompt line by line.
type growth struct {
	typeLine func(line string) tea.Cmd // nil outside of a playground

	lines   []string // nil while no node is being added
	running int      // the index of the line that runs now
	node    string
	taker   string // the master without slots that a reshard is offered for afterwards; "" for none
}

func (g *growth) stop() { *g = growth{typeLine: g.typeLine} }

// typeLabLine runs a line for the lab at the prompt, which shows its output as it comes.
func (m *Model) typeLabLine(line string) tea.Cmd {
	m.uncoverTranscript()
	m.step.text.beginTurn()
	return m.console.send(m.console.InputFor(kit.AtLab(line)))
}

// continueGrowth types the next line after one has succeeded, and offers the reshard after the last one.
func (m *Model) continueGrowth(done console.DoneMsg) tea.Cmd {
	g, l := &m.menus.growth, m.run.lab()
	if g.lines == nil || done.Line() != g.lines[g.running] {
		return nil
	}
	hasFailed := done.GivenUp || l == nil || l.Node(g.node) == nil || done.ChangesTopology() && !done.ProgramSucceeded()
	g.running++
	if !hasFailed && g.running < len(g.lines) {
		return m.typeLabLine(g.lines[g.running])
	}
	isLearnerBusy := m.menus.isOpen() || !m.console.Empty() // a menu would take their next keys
	if !hasFailed && g.taker != "" && !isLearnerBusy {
		m.menus.offerReshard(g.taker, g.lines)
	}
	g.stop()
	return nil
}

func (m *menusModel) canResize() bool { return m.growth.typeLine != nil && m.run.lab() != nil }

// resizeItem returns the line of the faults menu that adds and removes nodes.
func (m *menusModel) resizeItem() faultMenuItem {
	item := faultMenuItem{label: i18n.ResizeItem.In(m.common.Lang)}
	item.askMore = func(string) tea.Cmd { return m.askResize() }
	item.Menu.Key, item.Menu.Note = "n", i18n.ResizeNote
	if m.growth.lines != nil {
		item.disabledReason = i18n.NotPossibleNow.In(m.common.Lang)
	}
	return item
}

func (m *menusModel) askResize() tea.Cmd {
	lang := m.common.Lang
	var choices []choice
	if m.seen.inCluster() {
		master := choice{key: "m", label: i18n.ResizeAddMaster.In(lang), note: i18n.ResizeMasterNote.In(lang)}
		master.pick = m.addMaster
		if !takesNewMaster(m.seen.view) {
			master.whyNot = i18n.ResizeNeedsHealth.In(lang)
		}
		choices = append(choices, master)
	}
	choices = append(choices, m.followerChoice(view.Replica, i18n.ResizeAddReplica, i18n.ResizeReplicaNote))
	if m.seen.hasSentinels() {
		choices = append(choices, m.followerChoice(view.SentinelRole, i18n.ResizeAddSentinel, i18n.ResizeSentinelNote))
	}
	remove := choice{key: "x", label: i18n.ResizeRemove.In(lang), note: i18n.ResizeRemoveNote.In(lang)}
	remove.next = m.askRemoval
	return m.ask(i18n.ResizeTitle.In(lang), append(choices, remove))
}

// takesNewMaster reports whether redis-cli --cluster add-node would neither refuse nor wait for a frozen node.
func takesNewMaster(v view.View) bool {
	isSilent := func(n view.NodeView) bool { return !n.Answers() && !n.Ended() }
	_, missing := v.WithoutOutsiders().Serving(nil)
	return len(missing) == 0 && len(v.Moving()) == 0 && !slices.ContainsFunc(v.Nodes, isSilent)
}

func (m *menusModel) addMaster() tea.Cmd {
	l, masters := m.run.lab(), m.runningMasters()
	if l == nil || len(masters) == 0 {
		return nil
	}
	id := l.Parts().Reshape.NextNodeID(view.Master)
	join := "redis-cli --cluster add-node " + id + " " + masters[0]
	if member := l.Node(masters[0]); member == nil || member.Spec().Password() != "" { // keep it off the screen
		join = "add-node " + id
	}
	return m.grow(id, id, "new-node "+id, join)
}

func (m *menusModel) grow(node, taker string, lines ...string) tea.Cmd {
	m.growth = growth{typeLine: m.growth.typeLine, lines: lines, node: node, taker: taker}
	return m.growth.typeLine(lines[0])
}

// followerChoice returns the line that adds a replica or a sentinel. It asks for the master if there are several.
func (m *menusModel) followerChoice(role view.Role, label, note kit.Text) choice {
	lang, masters, slotsOf := m.common.Lang, m.runningMasters(), m.slotCounts()
	id := m.run.lab().Parts().Reshape.NextNodeID(role)
	var choices []choice
	for _, master := range masters {
		taker := ""
		if m.seen.inCluster() && slotsOf[master] == 0 {
			taker = master
		}
		replicas := fmt.Sprintf(i18n.ResizeReplicasFmt.In(lang), m.seen.view.Node(master).Replicas)
		add := func() tea.Cmd { return m.grow(id, taker, fmt.Sprintf("new-node %s %s-of %s", id, role, master)) }
		choices = append(choices, choice{label: master, note: replicas, pick: add})
	}
	c := choice{key: string(role[:1]), label: label.In(lang), note: note.In(lang)}
	switch len(choices) {
	case 0:
		c.whyNot = i18n.NotPossibleNow.In(lang)
	case 1:
		c.pick = choices[0].pick
	default:
		c.next = func() tea.Cmd { return m.ask(i18n.ResizeAskMaster.In(lang), choices) }
	}
	return c
}

// askRemoval lists all nodes. The lab itself refuses those that may hold the last copy, and says why.
func (m *menusModel) askRemoval() tea.Cmd {
	lang, slotsOf := m.common.Lang, m.slotCounts()
	var choices []choice
	for _, n := range m.seen.view.Nodes {
		c := choice{label: n.ID, pick: func() tea.Cmd { return m.growth.typeLine("remove-node " + n.ID) }}
		switch {
		case n.State != view.StateUp:
			c.note = i18n.NodeStateNames[n.State].In(lang)
		case n.Role == view.Master && !m.seen.inCluster():
			c.whyNot = i18n.MasterMark.In(lang)
		case slotsOf[n.ID] > 0:
			c.note = fmt.Sprintf(i18n.ResizeGivesFmt.For(slotsOf[n.ID]).In(lang), slotsOf[n.ID])
		case n.MasterID != "":
			c.note = fmt.Sprintf(i18n.ResizeReplicaOfFmt.In(lang), n.MasterID)
		}
		choices = append(choices, c)
	}
	menu := m.offer(i18n.ResizeAskRemoval.In(lang), choices...)
	if last := len(choices) - 1; last > 0 && choices[last].whyNot == "" { // the newest node is the likeliest to go
		menu.Cursor = last
	}
	return nil
}

// offerReshard offers slots to a master without any. It repeats the lines that ran, since it covers the transcript.
func (m *menusModel) offerReshard(taker string, ran []string) {
	lang, slotsOf := m.common.Lang, m.slotCounts()
	var choices []choice
	for _, from := range m.runningMasters() {
		if count := min(menuReshardSlots, (slotsOf[from]+1)/2); count > 0 {
			label := fmt.Sprintf(i18n.ResizeTakeFmt.For(count).In(lang), count, from)
			choices = append(choices, choice{label: label, pick: m.runs(reshardLine(count, from, taker))})
		}
	}
	later := choice{key: "n", label: i18n.ResizeLater.In(lang), note: i18n.ResizeLaterNote.In(lang)}
	menu := m.offer(fmt.Sprintf(i18n.ResizeOfferFmt.In(lang), taker), append(choices, later)...)
	menu.Text = "✓ " + strings.Join(ran, "\n✓ ")
}
