package topo

import (
	"image"
	"slices"
	"strings"

	"redislab/lab/view"
	"redislab/tui/internal/ui/widget"
)

// rowLayout returns nodes as boxes side by side, with the links between them in lanes below. ok is false if they don't fit.
func (d drawer) rowLayout(nodes []view.NodeView, width, tall int) (f layout, ok bool) {
	starts, each, ok := boxColumns(len(nodes), width)
	lanes := min(2, len(nodes)/2)
	return layout{height: tall + lanes, draw: func() []string {
		c := newCanvas(width, tall+lanes)
		boxes := map[string]image.Rectangle{}
		for i, n := range nodes {
			boxes[n.ID] = image.Rect(starts[i], 0, starts[i]+each, tall)
			d.drawBox(c, boxes[n.ID], n, d.detailLines(n, each-4))
		}
		d.drawReplicaLinks(c, nodes, boxes, tall)
		return c.lines()
	}}, ok
}

// drawReplicaLinks draws the links to replicas, from line y on. The links of one master share a lane, and so do those that don't meet. A link that
// finds no lane is named instead.
func (d drawer) drawReplicaLinks(c canvas, nodes []view.NodeView, boxes map[string]image.Rectangle, y int) {
	taken := make([][]image.Rectangle, len(c)-y)
	var labels []func()
	for _, master := range nodes {
		replicas := slices.DeleteFunc(slices.Clone(nodes), func(n view.NodeView) bool { return n.MasterID != master.ID || n.ID == master.ID })
		if len(replicas) == 0 {
			continue
		}
		out, ins := wireEndpoints(boxes[master.ID], replicas, boxes)
		span := image.Rect(min(out, slices.Min(ins)), 0, max(out, slices.Max(ins))+1, 1)
		lane := slices.IndexFunc(taken, func(spans []image.Rectangle) bool { return !slices.ContainsFunc(spans, span.Overlaps) })
		order := make([]int, len(replicas)) // the farthest first, so that each link's own stretch keeps its style
		for i := range order {
			order[i] = i
		}
		slices.SortFunc(order, func(a, b int) int { return abs(ins[b]-out) - abs(ins[a]-out) })
		for _, i := range order {
			n, in, k := replicas[i], ins[i], d.linkStyleOf(replicas[i])
			if lane < 0 {
				labels = append(labels, func() { c.writeStyled(boxes[n.ID].Min.X+wireInset, y-1, k.style.Render(" ◀ "+master.ID+" ")) })
				continue
			}
			wire := c.drawWire(&k.style, k.broken, image.Pt(out, y-1), image.Pt(out, y+lane), image.Pt(in, y+lane), image.Pt(in, y-1))
			d.drawWireEnd(c, image.Pt(out, y-1), false, nil)
			d.drawWireEnd(c, image.Pt(in, y-1), false, &k.style)
			labels = append(labels, func() { d.drawLinkLabel(c, wire, k, d.traffic.pulseByLink[n.ID], min(abs(in-out), boxes[n.ID].Dx())-3) })
		}
		if lane >= 0 {
			taken[lane] = append(taken[lane], span)
		}
	}
	for _, draw := range labels {
		draw()
	}
}

// wireEndpoints returns where the links leave a master and where they reach its replicas: on the sides that face each other, so that the links
// of a chain don't meet.
func wireEndpoints(master image.Rectangle, replicas []view.NodeView, boxes map[string]image.Rectangle) (out int, ins []int) {
	out = master.Min.X + master.Dx()/2
	for _, n := range replicas {
		box := boxes[n.ID]
		if box.Min.X > master.Min.X {
			ins = append(ins, box.Min.X+box.Dx()/2-2)
		} else {
			ins = append(ins, box.Min.X+box.Dx()/2+2)
		}
	}
	return out, ins
}

// drawLinkLabel writes what is wrong with a link on the last stretch of its wire, which has room cells. A healthy link shows its traffic there.
func (d drawer) drawLinkLabel(c canvas, wire []image.Point, k linkStyle, p pulse, room int) {
	lane := slices.DeleteFunc(slices.Clone(wire), func(at image.Point) bool { return c[at.Y][at.X].wireDirections != wireLeft|wireRight })
	lane = lane[max(0, len(lane)-room):]
	if len(lane) == 0 {
		return
	}
	if k.label == "" {
		c.drawPulse(lane, p.progress(), &k.style)
		return
	}
	text := firstFitting(len(lane), " "+k.label+" ", " "+k.shortLabel+" ", k.shortLabel)
	x := (lane[0].X + lane[len(lane)-1].X + 1 - widget.Width(text)) / 2
	if !slices.ContainsFunc(c[lane[0].Y][x:x+widget.Width(text)], func(at cell) bool { return at.wireDirections == 0 }) { // not over another label
		c.writeStyled(x, lane[0].Y, k.style.Render(text))
	}
}

func abs(n int) int { return max(n, -n) }

// maxCompactWidth is the widest that a node's line is still easy to read.
const maxCompactWidth = 56

// listLayout returns nodes as lines, with several in each if abreast is more than 1.
func (d drawer) listLayout(nodes []view.NodeView, width, sideBySide int) layout {
	return layout{height: (len(nodes) + sideBySide - 1) / sideBySide, draw: func() (lines []string) {
		each := min(maxCompactWidth, (width+3)/sideBySide-3)
		for part := range slices.Chunk(nodes, sideBySide) {
			chips := make([]string, len(part))
			for i, n := range part {
				chips[i] = widget.FitWidth(d.compactNode(n, each), each)
			}
			lines = append(lines, strings.TrimRight(strings.Join(chips, " "+d.theme.Border.Render("│")+" "), " "))
		}
		return lines
	}}
}

// packedListLayout is like listLayout with as many nodes in a line as fit.
func (d drawer) packedListLayout(nodes []view.NodeView, width int) layout {
	widest := widget.MaxWidth(idsOf(nodes))
	return d.listLayout(nodes, width, max(1, min(len(nodes), (width+3)/(widest+13))))
}
