package topo

import (
	"fmt"
	"image"
	"slices"
	"strings"

	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// clusterLayouts returns the ways to draw a cluster: shards side by side as boxes, then as lines, then as one line each.
func (d drawer) clusterLayouts(width int) (forms []layout) {
	shards := d.shards(d.view)
	bar := layout{height: 1, draw: func() []string { return []string{d.slotBar(width)} }}
	deepest := maxShardSize(shards)
	if _, _, ok := boxColumns(len(shards), width); ok {
		for _, size := range d.boxSizes([][3]int{{5, 3, 6}, {4, 2, 5}, {3, 1, 4}, {3, 1, 3}, {3, 1, 2}, {3, 1, 1}, {3, 1, 0}}) {
			tall, lane := size[0], size[1]
			if deepest != 2 { // only pairs have a lane between them
				lane = 0
			}
			height := deepest*tall + (deepest-1)*lane
			boxes := layout{height: height, draw: func() []string { return d.shardBoxes(shards, width, height, tall, lane) }}
			spare := 0
			if d.NeedsFooter && d.deepestShard > max(2, deepest) { // boxes that have given way to lines don't come back
				spare = max(0, d.deepestShard*tall-height)
			}
			forms = append(forms, boxes.stackAbove(bar, size[2]+spare))
		}
	}
	sideBySide := max(1, min(len(shards), (width+boxGap)/(minBoxWidth+boxGap)))
	bands := (len(shards) + sideBySide - 1) / sideBySide
	sideBySide = (len(shards) + bands - 1) / bands
	lines := layout{height: bands * deepest, draw: func() []string { return d.shardLines(shards, width, sideBySide, deepest) }}
	forms = append(forms, lines.stackAbove(bar, 3), lines.stackAbove(bar, 2), lines.stackAbove(bar, 1), lines.stackAbove(bar, 0))
	for _, height := range []int{8, 5, 2} {
		height = min(height, bands)
		forms = append(forms, layout{height: height, draw: func() []string { return d.foldedShards(shards, width, sideBySide, height) }}.stackAbove(bar, min(2, height-1)))
	}
	return forms
}

// maxShardSize returns how many nodes the largest shard has.
func maxShardSize(shards [][]view.NodeView) (n int) {
	for _, shard := range shards {
		n = max(n, len(shard))
	}
	return n
}

// shardBoxes draws each shard as a column of boxes. A pair has a lane between its boxes; larger shards have their links on the left.
func (d drawer) shardBoxes(shards [][]view.NodeView, width, height, tall, lane int) []string {
	c := newCanvas(width, height)
	starts, each, _ := boxColumns(len(shards), width)
	boxes := map[string]image.Rectangle{}
	for i, shard := range shards {
		for j, n := range shard {
			box := image.Rect(starts[i], j*(tall+lane), starts[i]+each, j*(tall+lane)+tall)
			if lane == 0 && len(shard) > 1 {
				box.Min.X += railWidth
			}
			boxes[n.ID] = box
			d.drawBox(c, box, n, d.detailLines(n, box.Dx()-4))
		}
		if lane == 0 {
			d.drawRail(c, shard, starts[i], func(j int) int { return j*tall + 1 })
		} else if len(shard) > 1 {
			d.drawPairLink(c, shard, boxes)
		}
	}
	if lane > 0 {
		d.drawMessages(c, boxes, tall+lane/2)
	}
	return c.lines()
}

// drawPairLink draws the link between the two nodes of a shard. It points up after a failover.
func (d drawer) drawPairLink(c canvas, shard []view.NodeView, boxes map[string]image.Rectangle) {
	upper, lower := boxes[shard[0].ID], boxes[shard[1].ID]
	ends := []image.Point{{upper.Min.X + wireInset - 1, upper.Max.Y - 1}, {upper.Min.X + wireInset - 1, lower.Min.Y}}
	for i, n := range shard {
		if n.MasterID != shard[1-i].ID {
			continue
		}
		k := d.linkStyleOf(n)
		wire := c.drawWire(&k.style, k.broken, ends[1-i], ends[i])
		d.drawWireEnd(c, ends[1-i], i == 0, nil)
		d.drawWireEnd(c, ends[i], i == 1, &k.style)
		if p := d.traffic.pulseByLink[n.ID]; !d.showsElection() && (len(wire) > 1 || p.step%2 == 0) { // on a single cell the sign blinks
			c.drawPulse(wire, p.progress(), &k.style)
		}
		if k.label != "" && !d.showsElection() && !d.IsResharding(d.view) { // otherwise messages need the lane
			c.writeStyled(ends[0].X+2, ends[0].Y+1, k.style.Render(firstFitting(upper.Dx()-wireInset-2, k.label, k.shortLabel)))
		}
		return
	}
}

const railWidth = 2

// drawRail draws the links of a shard along column x. line returns where the shard's nodes are.
func (d drawer) drawRail(c canvas, shard []view.NodeView, x int, line func(i int) int) {
	for i, n := range shard {
		master := slices.IndexFunc(shard, func(o view.NodeView) bool { return o.ID == n.MasterID && o.ID != n.ID })
		if master < 0 {
			continue
		}
		k := d.linkStyleOf(n)
		c.drawWire(&k.style, k.broken, image.Pt(x+1, line(master)), image.Pt(x, line(master)), image.Pt(x, line(i)), image.Pt(x+1, line(i)))
		c.putSymbols(x+1, line(master), "─", &k.style)
		c.putSymbols(x+1, line(i), map[bool]string{true: "╳", false: "▶"}[k.broken], &k.style)
	}
}

// shardLines draws each shard as a column with a line for each node.
func (d drawer) shardLines(shards [][]view.NodeView, width, sideBySide, deepest int) (lines []string) {
	starts, each, _ := boxColumns(sideBySide, width)
	for band := range slices.Chunk(shards, sideBySide) {
		c := newCanvas(width, deepest)
		for i, shard := range band {
			indent := railWidth * min(1, deepest-1, each/minBoxWidth)
			if indent > 0 {
				d.drawRail(c, shard, starts[i], func(j int) int { return j })
			}
			for j, n := range shard {
				c.writeStyled(starts[i]+indent, j, widget.Truncate(d.compactNode(n, each-indent), each-indent))
			}
		}
		lines = append(lines, c.lines()...)
	}
	return lines
}

// foldedShards draws each shard as its master and a sign for each other node. If even those don't fit, it leaves out healthy shards.
func (d drawer) foldedShards(shards [][]view.NodeView, width, sideBySide, height int) []string {
	starts, each, _ := boxColumns(sideBySide, width)
	c, more := newCanvas(width, height), 0
	if room := sideBySide * height; len(shards) > room {
		shards, more = slices.Clone(shards), len(shards)-room+1
		for i := len(shards) - 1; i >= 0 && len(shards) >= room; i-- {
			if !slices.ContainsFunc(shards[i], func(n view.NodeView) bool { return d.abnormalState(n) != "" || d.Evidence.isAbout(n.ID) }) {
				shards = slices.Delete(shards, i, i+1)
			}
		}
		shards = shards[:room-1]
		c.writeStyled(starts[sideBySide-1], height-1, d.theme.Faint.Render(fmt.Sprintf(i18n.DiagramAndMoreFmt.In(d.lang), more)))
	}
	for i, shard := range shards {
		master := max(0, slices.IndexFunc(shard, isActiveMaster))
		if actor := slices.IndexFunc(shard, func(n view.NodeView) bool { return n.ID == d.Evidence.actor() }); actor >= 0 {
			master = actor
		}
		var symbols strings.Builder
		for j, n := range shard {
			if j != master {
				symbols.WriteString(d.statusSymbol(n))
			}
		}
		c.writeStyled(starts[i%sideBySide], i/sideBySide, justify(d.nameWithSymbol(shard[master])+" "+symbols.String(), d.keyCountLabel(shard[master]), each))
	}
	return c.lines()
}
