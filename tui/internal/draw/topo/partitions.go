package topo

import (
	"cmp"
	"fmt"
	"slices"

	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// minIslandWidth is the least width for a node's line in an island.
const minIslandWidth = 22

// drawIslands draws the parts of a split network side by side. Each shows how much its masters have written since the split. ok is false
// if there is no split or not enough room.
func (d drawer) drawIslands(width, height int) (lines []string, ok bool) {
	list := d.view.Islands
	if len(list) < 2 {
		return nil, false
	}
	widths, clients := d.islandWidths(width-3*(len(list)-1)), d.islandClients()
	bar := d.IsCluster && len(d.ownedSlots) > 0
	for _, tall := range []int{4, 3, 0} {
		contents, nodes, all := make([][]string, len(list)), 0, 0
		for i, is := range list {
			if widths[i] < minIslandWidth {
				return nil, false
			}
			contents[i] = d.drawIslandNodes(is, widths[i]-4, tall)
			nodes = max(nodes, len(contents[i]))
			for _, name := range clients[i] {
				contents[i] = append(contents[i], d.theme.Bold.Render("["+name+"]"))
			}
			all = max(all, len(contents[i]))
		}
		if nodes+2 > height || all+2 > height && tall > 0 {
			continue
		}
		lines = make([]string, min(all+2, height)) // clients get the room that the nodes leave
		for i, is := range list {
			for y, l := range d.islandBox(i, is, widths[i], len(lines)).Render(d.theme, contents[i]) {
				if i > 0 {
					lines[y] += " " + d.theme.Bad.Render("╳") + " "
				}
				lines[y] += l
			}
		}
		if bar && len(lines) < height {
			lines = append(lines, d.slotBar(width))
		}
		return lines, true
	}
	return nil, false
}

// isBetweenIslands reports whether the islands show a fault: it is a cut, and its ends are not on one island.
func (d drawer) isBetweenIslands(f view.Fault) bool {
	return f.Kind == rule.Cut && f.Class == view.AnyClass && !f.OneWay && !slices.ContainsFunc(d.view.Islands, func(is view.Island) bool {
		return slices.Contains(is.Nodes, f.From) && slices.Contains(is.Nodes, f.To)
	})
}

// islandWidths shares a width among the islands, by how many boxes stand side by side on each. Each gets at least minIslandWidth if there is room.
func (d drawer) islandWidths(width int) []int {
	list := d.view.Islands
	widths, all := make([]int, len(list)), 0
	for i, is := range list {
		data, _ := splitSentinels(d.islandView(is))
		widths[i] = max(1, len(data))
		if d.IsCluster {
			widths[i] = len(d.shards(d.islandView(is)))
		}
		all += widths[i]
	}
	const frame = 4 - boxGap
	spare, rest := width-frame*len(list), width
	for i := range widths {
		if widths[i] = frame + spare*widths[i]/all; spare/all+frame < minIslandWidth {
			widths[i] = width / len(list)
		}
		rest -= widths[i]
	}
	widths[len(widths)-1] += rest
	return widths
}

// islandView returns the view with only the nodes of an island.
func (d drawer) islandView(is view.Island) view.View {
	v := d.view
	v.Nodes = slices.DeleteFunc(slices.Clone(v.Nodes), func(n view.NodeView) bool { return !slices.Contains(is.Nodes, n.ID) })
	return v
}

// islandBox returns the frame of one part. Its name and its writes are in the top edge, and its opinion of the other
// parts in the bottom edge.
func (d drawer) islandBox(i int, is view.Island, width, height int) widget.Box {
	box := widget.Box{Title: fmt.Sprintf(i18n.TopoIslandFmt.In(d.lang), i+1), Note: i18n.TopoNoMaster.In(d.lang), Width: width, Height: height}
	box.Title = cmp.Or(d.nameGroup(is.Nodes), box.Title)
	if slices.ContainsFunc(d.islandView(is).Nodes, isActiveMaster) {
		took := fmt.Sprintf(i18n.TopoWritesTakenFmt.In(d.lang), is.Writes)
		if is.Writes == 1 {
			took = i18n.DiagramOneWriteTaken.In(d.lang)
		}
		box.Note = d.theme.Warn.Bold(true).Render(took)
	}
	box.Footnote = d.islandOpinion(is, width-5)
	if widget.Width(box.Title+box.Note)+8 > width { // the writes matter more
		box.Title = ""
	}
	return box
}

// drawIslandNodes draws the nodes of an island: those that keep data as boxes of a height if they fit, and otherwise as lines.
func (d drawer) drawIslandNodes(is view.Island, width, tall int) []string {
	d.view.Faults = nil // the island already shows that its nodes are cut off
	d.island = d.islandView(is).Nodes
	data, sentinels := splitSentinels(d.islandView(is))
	f, ok := d.rowLayout(data, width, tall)
	if shards := d.shards(d.islandView(is)); d.IsCluster {
		_, _, ok = boxColumns(len(shards), width)
		deepest := maxShardSize(shards)
		f.draw = func() []string { return d.shardBoxes(shards, width, deepest*(tall+1)-1, tall, 1) }
		ok = ok && deepest <= 2
	}
	if !ok || tall == 0 {
		f = d.listLayout(data, width, 1)
	}
	return append(f.draw(), d.listLayout(sentinels, width, 1).draw()...)
}

// islandClients returns the names of the clients on each island. A client that reaches several islands, or none, is on no island.
func (d drawer) islandClients() [][]string {
	names := make([][]string, len(d.view.Islands))
	for _, c := range d.view.Clients {
		var reached []int
		for i, is := range d.view.Islands {
			if slices.ContainsFunc(is.Nodes, func(id string) bool { return d.clientReaches(c.Name, id) }) {
				reached = append(reached, i)
			}
		}
		if len(reached) == 1 && !slices.Contains(names[reached[0]], c.Name) {
			names[reached[0]] = append(names[reached[0]], c.Name)
		}
	}
	return names
}

// clientReaches reports whether the network carries a client's commands to a node.
func (d drawer) clientReaches(client, node string) bool {
	return !slices.ContainsFunc(d.view.Faults, func(f view.Fault) bool {
		return f.Kind == rule.Cut && f.Touches(client, node, view.ClientLink)
	})
}
