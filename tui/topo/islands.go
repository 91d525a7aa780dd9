package topo

import (
	"fmt"
	"slices"
	"strings"

	"redislab/lab"
	"redislab/lab/netfault"
	"redislab/tui/widget"
)

// islandMin is the least width for a node's line in an island.
const islandMin = 24

// islands draws the parts of a split network side by side. Each shows how much its masters have written since the split. ok is false
// if there is no split or not enough room.
func (d drawer) islands(width, height int) (lines []string, ok bool) {
	list := d.view.Islands
	if len(list) < 2 {
		return nil, false
	}
	sea := " " + d.theme.Bad.Render("╳") + " "
	each := (width - 3*(len(list)-1)) / len(list)
	clients := d.islandClients()
	tallest, withClients := 0, 0
	for i, is := range list {
		tallest, withClients = max(tallest, len(is.Nodes)), max(withClients, len(is.Nodes)+len(clients[i]))
	}
	if each < islandMin || tallest+2 > height {
		return nil, false
	}
	tallest = min(withClients, height-2) // clients get the room that the nodes leave
	lines = make([]string, tallest+2)
	for i, is := range list {
		for y, l := range d.island(i, is, clients[i], each, tallest+2) {
			if i > 0 {
				lines[y] += sea
			}
			lines[y] += widget.Fit(l, each)
		}
	}
	return lines, true
}

// island draws one part with a frame. Its name and its writes are in the top edge.
func (d drawer) island(i int, is lab.Island, clients []string, width, height int) []string {
	name := fmt.Sprintf(d.words.TopoIslandOf, i+1)
	note := d.words.TopoNoMaster
	if slices.ContainsFunc(is.Nodes, func(id string) bool { return d.node(id).Role == lab.Master && runs(d.node(id)) }) {
		note = d.theme.Warn.Render(fmt.Sprintf(d.words.TopoWritesOf, is.Writes))
	}
	box := widget.Box{Title: name, Note: note, Width: width, Height: height}
	inner, _ := box.Inner()
	var rows []string
	for _, id := range is.Nodes {
		rows = append(rows, widget.Cut(d.islander(d.node(id), inner), inner))
	}
	for _, name := range clients[:min(len(clients), height-2-len(rows))] {
		rows = append(rows, widget.Cut(d.theme.Bold.Render("["+name+"]"), inner))
	}
	return box.Render(d.theme, rows)
}

// islandClients returns the names of the clients on each island. A client that reaches several islands, or none, is on no island.
func (d drawer) islandClients() [][]string {
	names := make([][]string, len(d.view.Islands))
	for _, c := range d.view.Clients {
		var reached []int
		for i, is := range d.view.Islands {
			if slices.ContainsFunc(is.Nodes, func(id string) bool { return d.reaches(c.Name, id) }) {
				reached = append(reached, i)
			}
		}
		if len(reached) == 1 && !slices.Contains(names[reached[0]], c.Name) {
			names[reached[0]] = append(names[reached[0]], c.Name)
		}
	}
	return names
}

// reaches reports whether the network carries a client's commands to a node.
func (d drawer) reaches(client, node string) bool {
	return !slices.ContainsFunc(d.view.Faults, func(f lab.Fault) bool {
		return f.Kind == netfault.Cut && f.Touches(client, node, netfault.Client)
	})
}

func (d drawer) node(id string) lab.NodeView {
	i := slices.IndexFunc(d.view.Nodes, func(n lab.NodeView) bool { return n.ID == id })
	return d.view.Nodes[i]
}

// islander returns a node's line: its role and, for a sentinel, which master it names.
func (d drawer) islander(n lab.NodeView, width int) string {
	glyph, style, word := d.state(n)
	if n.State == lab.StateUp && !n.Silent { // the island already shows that the node is cut off
		glyph, style = "●", d.theme.Good
	}
	head := style.Render(glyph) + " " + d.theme.Bold.Render(n.ID) + " "
	room := width - widget.Width(head)
	vote, votes := d.given(n.ID)
	switch {
	case !runs(n):
		return head + style.Render(word)
	case votes:
		return head + d.theme.Accent.Render(d.voted(n.ID, vote.To, d.words.TopoVoted+" "+vote.To))
	case n.Sentinel != nil:
		return head + d.names(n, room)
	case n.Role == lab.Replica:
		return head + longest(room, strings.TrimSpace(d.role(n)+" "+n.MasterID+d.cutLink(n)), d.role(n))
	}
	return head + longest(room, d.role(n)+"  "+shortAddr(n.Addr)+"  "+ranges(n), d.role(n)+" "+shortAddr(n.Addr), d.role(n))
}

// cutLink returns the mark for a replica whose link is down, usually because its master is on another island.
func (d drawer) cutLink(n lab.NodeView) string {
	if linkOf(n) == linkDown {
		return " ╳"
	}
	return ""
}

// names returns which node a sentinel considers the master, and whether it considers that node down.
func (d drawer) names(n lab.NodeView, width int) string {
	var parts []string
	for _, w := range n.Sentinel.Masters {
		parts = append(parts, longest(width, d.judges(n, w, allWords, w.Gives()), d.judges(n, w, noNames, w.Gives()), d.judges(n, w, noCounts, w.Gives())))
	}
	return strings.Join(parts, " ")
}
