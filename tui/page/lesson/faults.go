package lesson

import (
	"fmt"
	"slices"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab"
	"redislab/lab/netfault"
	"redislab/tui/i18n"
	"redislab/tui/widget"
)

// fault is one line of the faults menu. It says what the fault affects and which command causes it.
type fault struct {
	key, label, recordIfChanged string
	verb                        string
	need                        lab.Capability // "" if it needs none
	target                      target
	states                      []lab.NodeState // the node must be in one of them; nil means any
}

// target is what a fault affects.
type target int

const (
	onNothing target = iota
	onNode
	onIsolatedNode // a node with some or all of its links
	onLink
	onDirection
	onSides // two groups of nodes
)

// faults returns the menu, the most common faults first.
func faults(lang i18n.Lang) []fault {
	up, paused, ended := lab.StateUp, lab.StatePaused, []lab.NodeState{lab.StateKilled, lab.StateStopped}
	onLinks := func(key string, kind netfault.Kind, need lab.Capability) fault {
		words := i18n.FaultKinds[kind]
		return fault{key, words.Name.In(lang), words.Note.In(lang), string(kind), need, onLink, nil}
	}
	return []fault{
		{"k", i18n.FaultKill.In(lang), i18n.NoteKill.In(lang), "kill", "", onNode, []lab.NodeState{up, paused}},
		{"s", i18n.FaultStop.In(lang), i18n.NoteStop.In(lang), "stop", "", onNode, []lab.NodeState{up}},
		{"r", i18n.FaultRestart.In(lang), i18n.NoteRestart.In(lang), "restart", "", onNode, append(ended, up)},
		{"p", i18n.FaultPause.In(lang), i18n.NotePause.In(lang), "pause", lab.CanPause, onNode, []lab.NodeState{up}},
		{"u", i18n.FaultResume.In(lang), "", "resume", lab.CanPause, onNode, []lab.NodeState{paused}},
		onLinks("c", netfault.Cut, lab.CanFault),
		{"o", i18n.FaultOneWay.In(lang), i18n.NoteOneWay.In(lang), "cut-one-way", lab.CanOneWay, onDirection, nil},
		{"i", i18n.FaultIsolate.In(lang), i18n.NoteIsolate.In(lang), "isolate", lab.CanFault, onIsolatedNode, nil},
		{"g", i18n.FaultPartition.In(lang), i18n.NotePartition.In(lang), "partition", lab.CanFault, onSides, nil},
		onLinks("d", netfault.Delay, lab.CanDelay),
		onLinks("x", netfault.Drop, lab.CanDelay),
		{"h", i18n.FaultHeal.In(lang), i18n.NoteHeal.In(lang), "heal", lab.CanFault, onNothing, nil},
	}
}

func (m *Model) openFaults() {
	if m.session == nil || m.busy() {
		m.setNotice(i18n.NotPossibleNow.In(m.common.Lang))
		return
	}
	lang, caps, all := m.common.Lang, m.session.Capabilities(), faults(m.common.Lang)
	items := make([]widget.Item, len(all))
	for i, f := range all {
		items[i] = widget.Item{Key: f.key, Label: f.label, Note: f.recordIfChanged}
		switch {
		case f.need != "" && !caps.Has(f.need):
			items[i].Disabled = i18n.NotOnBackend.In(lang)
		case (f.target == onNode || f.target == onIsolatedNode) && !slices.ContainsFunc(m.view.Nodes, f.canApply):
			items[i].Disabled = i18n.NotPossibleNow.In(lang)
		case (f.target == onLink || f.target == onDirection) && len(m.links(f)) == 0:
			items[i].Disabled = i18n.NotPossibleNow.In(lang)
		case f.target == onSides && len(m.view.Nodes) < 2:
			items[i].Disabled = i18n.NotPossibleNow.In(lang)
		}
	}
	m.pushMenu(widget.NewMenu(i18n.FaultsTitle.In(lang), items), func(i int) tea.Cmd { return m.askTarget(all[i]) })
}

func (m *Model) pushMenu(menu widget.Menu, pick func(i int) tea.Cmd) {
	m.menus = append(m.menus, openMenu{Menu: menu, pick: pick})
}

// itemKeys are the keys for the lines of a menu. They leave out q, which closes menus.
const itemKeys = "123456789abcdefghijklmnoprstuvwxyz"

// openChoiceMenu opens a menu.
func (m *Model) openChoiceMenu(title string, labels []string, pick func(i int) tea.Cmd) {
	items := make([]widget.Item, len(labels))
	for i, label := range labels {
		items[i].Label = label
	}
	m.openNumberedMenu(title, items, pick)
}

// openNumberedMenu opens a menu whose lines have keys by their position.
func (m *Model) openNumberedMenu(title string, items []widget.Item, pick func(i int) tea.Cmd) {
	for i := range items[:min(len(items), len(itemKeys))] {
		items[i].Key = itemKeys[i : i+1]
	}
	m.pushMenu(widget.NewMenu(title, items), pick)
}

// askNode asks for the node of a fault. It lists all nodes, so that each keeps its key when another one is down.
func (m *Model) askNode(f fault, pick func(id string) tea.Cmd) {
	nodes := m.view.Nodes
	items := make([]widget.Item, len(nodes))
	for i, n := range nodes {
		items[i].Label = n.ID
		if !f.canApply(n) {
			items[i].Disabled = i18n.States[n.State].In(m.common.Lang)
		}
	}
	m.openNumberedMenu(fmt.Sprintf(i18n.FaultWhich.In(m.common.Lang), f.label), items, func(i int) tea.Cmd { return pick(nodes[i].ID) })
}

// askTarget asks for the target of the fault.
func (m *Model) askTarget(f fault) tea.Cmd {
	lang := m.common.Lang
	switch f.target {
	case onNode, onIsolatedNode:
		m.askNode(f, func(id string) tea.Cmd {
			if f.target == onIsolatedNode {
				return m.askTrafficClass(f, [2]string{id, netfault.AnyNode}, f.verb+" "+id)
			}
			return m.injectFault(f.verb + " " + id)
		})
	case onLink, onDirection:
		links := m.links(f)
		labels := make([]string, len(links))
		for i, l := range links {
			labels[i] = m.linkLabel(f, l)
		}
		m.openChoiceMenu(fmt.Sprintf(i18n.FaultLink.In(lang), f.label), labels, func(i int) tea.Cmd { return m.askSize(f, links[i]) })
	case onSides:
		m.askPartitionSides(f, map[string]bool{}, 0)
	default:
		return m.injectFault(f.verb)
	}
	return nil
}

// askSize asks for the size of a fault that has one.
func (m *Model) askSize(f fault, l [2]string) tea.Cmd {
	lang := m.common.Lang
	line := f.verb + " " + l[0] + " " + l[1]
	sizes := netfault.Kind(f.verb).Choices()
	if len(sizes) == 0 {
		return m.askTrafficClass(f, l, line)
	}
	labels := make([]string, len(sizes))
	for i, size := range sizes {
		rule, _ := netfault.ParseRule(line + " " + size) // netfault's own choices are always valid
		labels[i] = rule.Size()
	}
	m.openChoiceMenu(i18n.FaultKinds[netfault.Kind(f.verb)].Size.In(lang), labels, func(i int) tea.Cmd { return m.askTrafficClass(f, l, line+" "+sizes[i]) })
	return nil
}

// askTrafficClass asks which kind of traffic the fault affects, if there is more than one kind between its ends.
func (m *Model) askTrafficClass(f fault, ends [2]string, line string) tea.Cmd {
	between := m.trafficClasses(ends)
	if len(between) < 2 {
		return m.injectFault(line)
	}
	lang := m.common.Lang
	names := map[lab.Class]string{lab.ReplicationLink: i18n.TrafficReplication.In(lang), lab.SentinelLink: i18n.TrafficSentinel.In(lang), lab.BusLink: i18n.TrafficBus.In(lang)}
	labels, lines := []string{i18n.TrafficAll.In(lang)}, []string{line}
	for _, c := range between {
		labels, lines = append(labels, names[c]), append(lines, line+" "+string(c))
	}
	if slices.Contains(ends[:], netfault.AnyNode) { // clients are an end of their own
		clients := strings.Replace(line, netfault.AnyNode, lab.ClientEnd, 1)
		if f.target == onIsolatedNode {
			clients = "cut " + lab.ClientEnd + " " + ends[0]
		}
		labels, lines = append(labels, i18n.TrafficClient.In(lang)), append(lines, clients)
	}
	m.openChoiceMenu(fmt.Sprintf(i18n.FaultClass.In(lang), f.label), labels, func(i int) tea.Cmd { return m.injectFault(lines[i]) })
	return nil
}

// trafficClasses lists the kinds of traffic between two ends. Any two nodes of a cluster may replicate each other, and all are on
// its bus. With sentinels, a node that keeps data has links to replicas or its master, and to the sentinels.
func (m *Model) trafficClasses(ends [2]string) []lab.Class {
	switch {
	case slices.Contains(ends[:], lab.ClientEnd):
		return nil
	case m.inCluster():
		return []lab.Class{lab.ReplicationLink, lab.BusLink}
	case m.hasSentinels() && slices.Contains(ends[:], netfault.AnyNode) && !slices.ContainsFunc(ends[:], m.isSentinel):
		return []lab.Class{lab.ReplicationLink, lab.SentinelLink}
	}
	return nil
}

func (m *Model) isSentinel(id string) bool {
	for _, n := range m.view.Nodes {
		if n.ID == id {
			return n.Role == lab.SentinelRole
		}
	}
	return false
}

// askPartitionSides lets the learner choose the nodes on one side of a partition, one at a time. All others are on the other side.
func (m *Model) askPartitionSides(f fault, chosen map[string]bool, cursor int) {
	lang := m.common.Lang
	var here, there []string
	items := []widget.Item{{}}
	for i, n := range m.view.Nodes {
		mark := "○ "
		if chosen[n.ID] {
			mark = "● "
			here = append(here, n.ID)
		} else {
			there = append(there, n.ID)
		}
		items = append(items, widget.Item{Key: itemKeys[i%len(itemKeys):][:1], Label: mark + n.ID})
	}
	items[0] = widget.Item{Key: "x", Label: i18n.PartitionApply.In(lang)}
	if len(here) == 0 || len(there) == 0 {
		items[0].Disabled = i18n.PartitionSides.In(lang)
	} else {
		items[0].Note = strings.Join(here, ",") + " | " + strings.Join(there, ",")
	}
	menu := widget.NewMenu(i18n.PartitionTitle.In(lang), items)
	menu.Cursor = max(cursor, 1)
	m.pushMenu(menu, func(i int) tea.Cmd {
		if i == 0 {
			return m.injectFault(f.verb + " " + strings.Join(here, ",") + " " + strings.Join(there, ","))
		}
		id := m.view.Nodes[i-1].ID
		chosen[id] = !chosen[id]
		m.menus = m.menus[:len(m.menus)-1]
		m.askPartitionSides(f, chosen, i)
		return nil
	})
}

func (m *Model) injectFault(line string) tea.Cmd {
	m.menus = nil
	return m.runLabCommand(line)
}

// canApply reports whether the node's state allows the fault.
func (f fault) canApply(n lab.NodeView) bool {
	return f.states == nil || slices.Contains(f.states, n.State)
}

// links lists the pairs of ends. Links for replication come first, then all links of a node together (if nodes have other
// links too), then the other pairs, then each node's clients. The order is that of the lesson's topology, and nodes that were added
// come last, so that a link keeps its key after a failover.
func (m *Model) links(f fault) [][2]string {
	var used, others, added [][2]string
	nodes, master := m.view.Nodes, map[string]string{}
	for _, n := range m.plan.Nodes {
		master[n.ID] = n.Follows
	}
	add := func(list *[][2]string, a, b string) {
		for _, id := range []string{a, b} {
			if _, planned := master[id]; !planned && id != netfault.AnyNode && id != lab.ClientEnd {
				list = &added
			}
		}
		*list = append(*list, [2]string{a, b})
	}
	for i, a := range nodes {
		for _, b := range nodes[i+1:] {
			if master[a.ID] == b.ID || master[b.ID] == a.ID {
				add(&used, a.ID, b.ID)
			} else {
				add(&others, a.ID, b.ID)
			}
		}
	}
	for _, n := range nodes {
		if m.hasAutoFailover() {
			add(&used, netfault.AnyNode, n.ID)
		}
		add(&others, lab.ClientEnd, n.ID)
	}
	all := slices.Concat(used, others, added)
	if f.target != onDirection {
		return all
	}
	both := make([][2]string, 0, 2*len(all))
	for _, l := range all {
		both = append(both, l, [2]string{l[1], l[0]})
	}
	return both
}

func (m *Model) linkLabel(f fault, l [2]string) string {
	arrow := " ⇄ "
	if f.target == onDirection {
		arrow = " → "
	}
	name := func(end string) string {
		switch end {
		case lab.ClientEnd:
			return i18n.ClientsWord.In(m.common.Lang)
		case netfault.AnyNode:
			return i18n.EveryNode.In(m.common.Lang)
		}
		return end
	}
	return name(l[0]) + arrow + name(l[1])
}
