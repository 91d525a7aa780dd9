package lesson

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/page/inspect"
	"redislab/tui/internal/ui/i18n"
)

// faultMenuItem is one line of the faults menu. It says what the fault affects and which command causes it.
type faultMenuItem struct {
	commands.Spec
	label          string
	target         faultTarget
	disabledReason string // why it can't be picked now, apart from the states of nodes

	// askMore asks for the rest of the command, given its verb and target. Without it, the command is complete.
	askMore func(line string) tea.Cmd
}

// faultTarget is what a fault affects.
type faultTarget int

const (
	onNothing faultTarget = iota
	onNode
	onIsolatedNode // a node with some or all of its links
	onLink
	onOneWayLink
	onPartition // two groups of nodes
)

// targetOf returns what a command's arguments begin with.
func targetOf(c commands.Spec) faultTarget {
	switch {
	case strings.HasPrefix(c.Args, "NODE NODE"):
		return onLink
	case strings.HasPrefix(c.Args, "FROM TO"):
		return onOneWayLink
	case strings.HasPrefix(c.Args, "NODE,"):
		return onPartition
	case c.Args == "NODE [CLASS]":
		return onIsolatedNode
	case strings.HasPrefix(c.Args, "NODE"):
		return onNode
	}
	return onNothing
}

// faultMenuItems returns the first or second page of the menu. The items with the given keys come first, in that order.
func (m *menusModel) faultMenuItems(more bool, keys string) (items []faultMenuItem) {
	for _, c := range commands.All() {
		if c.Menu.Key == "" || c.Menu.More != more {
			continue
		}
		c.Needs = cmp.Or(c.Needs, c.Menu.Needs)
		f := faultMenuItem{Spec: c, label: c.Menu.Label.In(m.common.Lang), target: targetOf(c)}
		if c.Menu.Choices != nil {
			f.askMore = m.askLastWords(c)
		} else if _, ending, ok := strings.Cut(c.Example.Args, " "); ok && f.target == onNode {
			f.askMore = func(line string) tea.Cmd { return m.injectFault(line + " " + ending) }
		}
		items, keys = append(items, f), keys+c.Menu.Key
	}
	slices.SortFunc(items, func(a, b faultMenuItem) int { return strings.Index(keys, a.Menu.Key) - strings.Index(keys, b.Menu.Key) })
	return items
}

// commonFaults returns the first page, the most common faults first.
func (m *menusModel) commonFaults() []faultMenuItem { return m.faultMenuItems(false, "ksrpucoigdxh") }

func (m *menusModel) openFaultMenu() {
	all := m.commonFaults()
	if m.seen.inCluster() {
		all = append(all, m.reshardItem())
	}
	if m.canResize() {
		all = append(all, m.resizeItem())
	}
	if more := m.deploymentFaults(); len(more) > 0 {
		all = append(all, m.moreFaultsItem(more))
	}
	m.openFaults(all)
}

// openFaults opens a menu of faults.
func (m *menusModel) openFaults(all []faultMenuItem) tea.Cmd {
	lang, caps := m.common.Lang, m.run.session.Capabilities()
	var choices []choice
	for _, f := range all {
		c := choice{key: f.Menu.Key, label: f.label, note: f.Menu.Note.In(lang), whyNot: f.disabledReason}
		c.next = func() tea.Cmd { return m.askTarget(f) }
		switch {
		case f.Needs != "" && !caps.Has(f.Needs):
			c.whyNot = i18n.NotOnBackend.In(lang)
		case (f.target == onNode || f.target == onIsolatedNode) && !slices.ContainsFunc(m.step.namedNodes(), f.canApply),
			(f.target == onLink || f.target == onOneWayLink) && len(m.seen.view.Nodes) == 0,
			f.target == onPartition && len(m.seen.view.Nodes) < 2:
			c.whyNot = i18n.NotPossibleNow.In(lang)
		}
		choices = append(choices, c)
	}
	return m.ask(i18n.FaultsTitle.In(lang), choices)
}

// askNode asks for the node of a fault. It lists all nodes, so that each keeps its key when another one is down. Zones
// and hosts follow, but zones come first if the nodes would leave them no keys.
func (m *menusModel) askNode(f faultMenuItem, next func(name string) tea.Cmd) tea.Cmd {
	lang := m.common.Lang
	choiceOf := func(name, note string) choice {
		return choice{label: name, note: note, next: func() tea.Cmd { return next(name) }}
	}
	var nodes, groups []choice
	for _, n := range m.step.namedNodes() {
		if f.Menu.SkipsSentinels && n.Role == view.SentinelRole {
			continue
		}
		c, state := choiceOf(n.ID, ""), i18n.NodeStateNames[n.State].In(lang)
		switch {
		case m.step.HidesState():
		case !f.canApply(n):
			c.whyNot = state
		case n.State != view.StateUp:
			c.note = state
		case n.Role == view.Master:
			c.note = i18n.MasterMark.In(lang)
		}
		nodes = append(nodes, c)
	}
	for _, p := range topo.Places(m.seen.view) {
		if f.Menu.OneNode || !p.IsZone && len(p.Nodes) < 2 {
			continue
		}
		c := choiceOf(p.Name, strings.Join(p.IDs(), ", "))
		if !slices.ContainsFunc(p.Nodes, f.canApply) && !m.step.HidesState() {
			c.whyNot = i18n.NotPossibleNow.In(lang)
		}
		groups = append(groups, c)
	}
	if f.Menu.AllNodes && len(nodes) > 1 {
		groups = append(groups, choiceOf(rule.AnyNode, i18n.EveryNode.In(lang)))
	}
	first := 0
	if len(nodes) >= len(menuShortcutKeys) {
		first = min(len(groups), len(m.seen.zoneNames()))
	}
	choices := slices.Concat(groups[:first], nodes, groups[first:])
	menu := m.offer(fmt.Sprintf(i18n.FaultAskNode.In(lang), f.label), choices...)
	isDown := func(c choice) bool { return c.whyNot == "" && m.seen.view.Node(c.label).Ended() }
	down := slices.IndexFunc(choices, isDown)
	if down >= 0 && f.Name == "restart" && !m.step.HidesState() { // enter must not restart a healthy master
		menu.Cursor = down
	}
	return nil
}

// maxNodesForLinkList is the size of the largest topology for which a menu lists all links.
const maxNodesForLinkList = 20

// linksFrom lists the links that begin at a node, a zone or a host.
func (m *menusModel) linksFrom(from string) (links [][2]string) {
	ends := slices.Concat([]string{rule.AnyNode, lab.ClientEnd}, m.seen.zoneNames())
	for _, n := range m.seen.view.Nodes {
		ends = append(ends, n.ID)
	}
	for _, to := range ends {
		if to != from {
			links = append(links, [2]string{from, to})
		}
	}
	return links
}

func (m *menusModel) askLink(f faultMenuItem, links [][2]string) tea.Cmd {
	var choices []choice
	for _, l := range links {
		choices = append(choices, choice{label: m.linkLabel(f, l), next: func() tea.Cmd { return m.askFaultSize(f, l) }})
	}
	return m.ask(fmt.Sprintf(i18n.FaultAskLink.In(m.common.Lang), f.label), choices)
}

// askTarget asks for the target of the fault.
func (m *menusModel) askTarget(f faultMenuItem) tea.Cmd {
	finish := m.injectFault
	if f.askMore != nil {
		finish = f.askMore
	}
	switch f.target {
	case onNode:
		return m.askNode(f, func(id string) tea.Cmd { return finish(f.Name + " " + id) })
	case onIsolatedNode:
		return m.askNode(f, func(id string) tea.Cmd {
			return m.askTrafficClass(f, [2]string{id, rule.AnyNode}, f.Name+" "+id)
		})
	case onLink, onOneWayLink:
		if len(m.seen.view.Nodes) > maxNodesForLinkList {
			return m.askNode(f, func(from string) tea.Cmd { return m.askLink(f, m.linksFrom(from)) })
		}
		return m.askLink(f, m.linkEndpoints(f))
	case onPartition:
		return m.askPartitionSides(f, map[string]bool{}, 1)
	}
	return finish(f.Name)
}

// askFaultSize asks for the size of a fault that has one.
func (m *menusModel) askFaultSize(f faultMenuItem, l [2]string) tea.Cmd {
	line := f.Name + " " + l[0] + " " + l[1]
	var choices []choice
	for _, size := range rule.Kind(f.Name).Choices() {
		rule, _ := rule.ParseRule(line + " " + size) // netfault's own choices are always valid
		next := func() tea.Cmd { return m.askTrafficClass(f, l, line+" "+size) }
		choices = append(choices, choice{label: rule.Size(), next: next})
	}
	if len(choices) == 0 {
		return m.askTrafficClass(f, l, line)
	}
	return m.ask(f.Menu.Question.In(m.common.Lang), choices)
}

// askTrafficClass asks which kind of traffic the fault affects, if there is more than one kind between its ends.
func (m *menusModel) askTrafficClass(f faultMenuItem, ends [2]string, line string) tea.Cmd {
	between := m.trafficClasses(ends)
	if len(between) < 2 {
		return m.injectFault(line)
	}
	lang := m.common.Lang
	names := map[view.Class]string{view.ReplicationLink: i18n.TrafficReplication.In(lang), view.SentinelLink: i18n.TrafficSentinel.In(lang), view.BusLink: i18n.TrafficBus.In(lang)}
	choices := []choice{{label: i18n.TrafficAll.In(lang), pick: m.runs(line)}}
	for _, c := range between {
		choices = append(choices, choice{label: names[c], pick: m.runs(line + " " + string(c))})
	}
	if slices.Contains(ends[:], rule.AnyNode) { // clients are an end of their own
		clients := strings.Replace(line, rule.AnyNode, lab.ClientEnd, 1)
		if f.target == onIsolatedNode {
			clients = "cut " + lab.ClientEnd + " " + ends[0]
		}
		choices = append(choices, choice{label: i18n.TrafficClient.In(lang), pick: m.runs(clients)})
	}
	return m.ask(fmt.Sprintf(i18n.FaultAskTraffic.In(lang), f.label), choices)
}

// trafficClasses lists the kinds of traffic between two ends. Any two nodes of a cluster may replicate each other, and all are on
// its bus. With sentinels, a node that keeps data has links to replicas or its master, and to the sentinels.
func (m *menusModel) trafficClasses(ends [2]string) []view.Class {
	switch {
	case slices.Contains(ends[:], lab.ClientEnd) || slices.Contains(ends[:], endpointName):
		return nil
	case m.seen.inCluster():
		return []view.Class{view.ReplicationLink, view.BusLink}
	case m.seen.hasSentinels() && slices.Contains(ends[:], rule.AnyNode) &&
		!slices.ContainsFunc(ends[:], m.seen.isSentinel):
		return []view.Class{view.ReplicationLink, view.SentinelLink}
	}
	return nil
}

// askPartitionSides lets the learner choose the nodes on one side of a partition, one at a time. All others are on the
// other side.
func (m *menusModel) askPartitionSides(f faultMenuItem, chosen map[string]bool, cursor int) tea.Cmd {
	lang := m.common.Lang
	var here, there []string
	var nodes []choice
	for i, n := range m.seen.view.Nodes {
		mark := "○ "
		if chosen[n.ID] {
			mark = "● "
			here = append(here, n.ID)
		} else {
			there = append(there, n.ID)
		}
		toggle := func() tea.Cmd {
			chosen[n.ID] = !chosen[n.ID]
			m.dismiss()
			return m.askPartitionSides(f, chosen, i+1)
		}
		nodes = append(nodes, choice{key: menuShortcutKeys[i%len(menuShortcutKeys):][:1], label: mark + n.ID, next: toggle})
	}
	a, b := strings.Join(here, ","), strings.Join(there, ",")
	apply := choice{key: "x", label: i18n.PartitionApply.In(lang), note: a + " | " + b}
	apply.pick = m.runs(f.Name + " " + a + " " + b)
	if a == "" || b == "" {
		apply.whyNot = i18n.PartitionNeedsTwoSides.In(lang)
	}
	m.offer(i18n.PartitionTitle.In(lang), slices.Insert(nodes, 0, apply)...).Cursor = cursor
	return nil
}

func (m *menusModel) injectFault(line string) tea.Cmd {
	m.closeAll()
	return m.runCommand(line)
}

// canApply reports whether the node's state allows the fault. A hidden state allows all.
func (f faultMenuItem) canApply(n view.NodeView) bool {
	return f.Menu.States == nil || n.State == "" || slices.Contains(f.Menu.States, n.State)
}

// linkEndpoints lists the pairs of ends. Links for replication come first, then all links of a node together (if nodes have other
// links too), then those of zones and the endpoint, then the other pairs, then each node's clients.
// The order is that of the lesson's topology, and nodes that were added
// come last, so that a link keeps its key after a failover.
func (m *menusModel) linkEndpoints(f faultMenuItem) [][2]string {
	var used, others, added [][2]string
	nodes, master := m.seen.view.Nodes, map[string]string{}
	for _, n := range m.seen.topologySpec.Nodes {
		master[n.ID] = n.Follows
	}
	add := func(list *[][2]string, a, b string) {
		for _, id := range []string{a, b} {
			if _, planned := master[id]; !planned && id != rule.AnyNode && id != lab.ClientEnd {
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
		if m.seen.hasAutoFailover() {
			add(&used, rule.AnyNode, n.ID)
		}
		add(&others, lab.ClientEnd, n.ID)
	}
	all := slices.Concat(used, m.deploymentLinks(), others, added)
	if f.target != onOneWayLink {
		return all
	}
	both := make([][2]string, 0, 2*len(all))
	for _, l := range all {
		both = append(both, l, [2]string{l[1], l[0]})
	}
	return both
}

func (m *menusModel) linkLabel(f faultMenuItem, l [2]string) string {
	arrow := " ⇄ "
	if f.target == onOneWayLink {
		arrow = " → "
	}
	name := func(end string) string {
		switch end {
		case lab.ClientEnd:
			return i18n.ClientsWord.In(m.common.Lang)
		case endpointName:
			return i18n.DiagramEndpoint.In(m.common.Lang)
		case rule.AnyNode:
			return i18n.EveryNode.In(m.common.Lang)
		}
		return end
	}
	return name(l[0]) + arrow + name(l[1])
}

// openFaultsOf opens a menu of the faults that need no other target than this node.
func (m *menusModel) openFaultsOf(n inspect.Node) {
	lang := m.common.Lang
	if m.run.busy() {
		m.notice.say(i18n.NotPossibleNow)
		return
	}
	faults := slices.DeleteFunc(m.commonFaults(), func(f faultMenuItem) bool { return f.target > onIsolatedNode })
	for i := range faults {
		f := &faults[i]
		if f.target != onNothing {
			f.Name, f.label, f.target = f.Name+" "+n.ID(), f.label+" "+n.ID(), onNothing
		}
		if !f.canApply(view.NodeView{State: n.State()}) && !m.step.HidesState() {
			f.disabledReason = i18n.NodeStateNames[n.State()].In(lang)
		}
	}
	m.openFaults(faults)
}

func (m *menusModel) askNodeToOpen(open func(id string) tea.Cmd) {
	if len(m.seen.view.Nodes) > 0 {
		item := faultMenuItem{label: i18n.OpenNodeTitle.In(m.common.Lang)}
		item.Menu.OneNode = true
		m.askNode(item, open)
	}
}
