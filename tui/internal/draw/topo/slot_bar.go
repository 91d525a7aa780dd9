package topo

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"redislab/lab/view"
	"redislab/tui/internal/draw/lanes"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// slotOwner returns the master of a slot. While an election is shown, the slots stay with the old master until their beat.
func (d drawer) slotOwner(slot int) string {
	i := slices.IndexFunc(d.ownedSlots, func(o view.Owned) bool { return o.Last >= slot })
	if e := d.Election; d.showsElection() && d.ownedSlots[i].Node == e.NewMaster && e.NewMaster != "" && !e.HasBeat(lanes.BeatSlotsMoved) {
		return e.OldMaster
	}
	return d.ownedSlots[i].Node
}

// slotAtCell returns the slot in the middle of a cell of the bar, and barCellOf the cell of a slot.
func slotAtCell(cell, width int) int { return (2*cell + 1) * view.SlotCount / (2 * width) }
func barCellOf(slot, width int) int  { return slot * width / view.SlotCount }

// slotBar draws all slots side by side, in the colours of their shards. Each part names its owner and its slots, so that the bar is
// readable without colour. Dots are slots that nobody serves.
func (d drawer) slotBar(width int) string {
	if shards := d.shards(d.view); d.isPreview {
		bar := ""
		for i, shard := range shards {
			bar += d.shardColour(shard[0].ID).Render(strings.Repeat("▄", width*(i+1)/len(shards)-width*i/len(shards)))
		}
		return bar
	}
	hasUnreadNodes := !d.FromOutside && slices.ContainsFunc(d.view.Nodes, view.NodeView.IsUnread)
	if len(d.ownedSlots) == 0 && d.Evidence == nil && hasUnreadNodes {
		return center(d.theme.Faint.Render(i18n.DiagramSlotsUnread.In(d.lang)), width)
	}
	if len(d.ownedSlots) == 0 && d.Evidence != nil {
		return center(d.theme.Faint.Render(i18n.StepSlotsUnknown.In(d.lang)), width)
	}
	if len(d.ownedSlots) == 0 {
		return d.theme.Faint.Render(strings.Repeat("·", width))
	}
	var bar strings.Builder
	parts := d.barParts(width)
	for _, part := range parts {
		isElsewhere := func(r view.Slots) bool { return nearestPart(parts, part.owner, r) != part }
		ranges := slices.DeleteFunc(d.rangesOf(part.owner), isElsewhere)
		bar.WriteString(d.drawSlotRange(part.owner, ranges, part.width))
	}
	return bar.String()
}

// barPart is a run of cells that have the same owner.
type barPart struct {
	owner string
	slots view.Slots // from the middle of its first cell to the middle of its last
	width int
}

func (d drawer) barParts(width int) (parts []barPart) {
	for cell := range width {
		slot := slotAtCell(cell, width)
		owner := d.slotOwner(slot)
		if cell == 0 || parts[len(parts)-1].owner != owner {
			parts = append(parts, barPart{owner: owner, slots: view.Slots{First: slot}})
		}
		last := &parts[len(parts)-1]
		last.slots.Last = slot
		last.width++
	}
	return parts
}

// nearestPart returns the part whose label names a range of an owner. The range may be too small for a cell of its own.
func nearestPart(parts []barPart, owner string, r view.Slots) barPart {
	distance := func(p barPart) int {
		if p.owner != owner {
			return view.SlotCount
		}
		return max(0, p.slots.First-r.Last, r.First-p.slots.Last)
	}
	return slices.MinFunc(parts, func(a, b barPart) int { return distance(a) - distance(b) })
}

func (d drawer) rangesOf(owner string) (ranges []view.Slots) {
	for _, o := range d.ownedSlots {
		switch last := len(ranges) - 1; {
		case d.slotOwner(o.First) != owner:
		case last >= 0 && ranges[last].Last+1 == o.First:
			ranges[last].Last = o.Last
		default:
			ranges = append(ranges, o.Slots)
		}
	}
	return ranges
}

func (d drawer) slotCountLabel(slots []view.Slots) string {
	n := countSlots(slots)
	few := map[int]string{0: i18n.DiagramNoSlots.In(d.lang), 1: i18n.DiagramOneSlot.In(d.lang)}
	return cmp.Or(few[n], fmt.Sprintf(i18n.DiagramSlotCountFmt.In(d.lang), n))
}

// drawSlotRange draws one owner's part of the bar. It begins with a line, since colours repeat in a large cluster.
func (d drawer) drawSlotRange(owner string, slots []view.Slots, width int) string {
	style, fill, name := d.shardColour(owner).Reverse(true), " ", cmp.Or(owner, i18n.DiagramSlotsUnowned.In(d.lang))
	if d.theme.Plain {
		fill = "░"
	}
	switch n := d.view.Node(owner); {
	case d.Evidence != nil && owner == "":
		style, fill, name = d.theme.Faint, " ", "?"
	case d.Evidence != nil && !n.Silent && !n.Ended(): // it may be a node that the picture leaves out
	case !n.Answers() && !n.MayServeOthers():
		style, fill = d.theme.Bad, "·"
	}
	full := " " + name + " " + view.FormatSlots(slots) + " "
	if len(slots) > 1 {
		full = firstFitting(width-2, full, " "+name+" "+d.slotCountLabel(slots)+" ")
	}
	label := firstFitting(width-2, full, " "+name+" ", name[strings.LastIndexByte(name, '-')+1:], "")
	before := max(0, (width-widget.Width(label))/2-1)
	after := max(0, width-1-before-widget.Width(label))
	return style.Render("▏" + strings.Repeat(fill, before) + label + strings.Repeat(fill, after))
}

// clusterWarningLines returns lines if slots are left open, or nodes refuse commands or disagree about the slots.
func (d drawer) clusterWarningLines() []string {
	if lines := d.leftOpenLines(); len(lines) > 0 {
		return lines
	}
	return d.clusterStateLines()
}

func (d drawer) clusterStateLines() []string {
	down, running := 0, 0
	for _, n := range d.view.WithoutOutsiders().Nodes {
		if hasMet(n) && n.Answers() { // nodes that have not joined don't count
			if running++; !n.Cluster.OK {
				down++
			}
		}
	}
	if down > 0 && !d.showsElection() {
		if d.Evidence == nil && d.isSettling(d.view) {
			return []string{settlingMark + fmt.Sprintf(i18n.TopoSettlingFmt.In(d.lang), down, running)}
		}
		return []string{d.theme.Bad.Render("⚠ " + fmt.Sprintf(i18n.TopoClusterDownFmt.In(d.lang), down, running))}
	}
	for _, o := range d.ownedSlots {
		if o.Agree < o.Of && !d.showsElection() && !d.IsResharding(d.view) {
			return []string{d.theme.Warn.Render("≠ " + i18n.TopoSlots.In(d.lang) + " " + o.String() + i18n.Colon.In(d.lang) + fmt.Sprintf(i18n.TopoNodesAgreeFmt.In(d.lang), o.Agree, o.Of))}
		}
	}
	return nil
}

// redirectLines returns a line for the latest ASK and one for the latest MOVED that a client got.
func (d drawer) redirectLines() (lines []string) {
	for _, ask := range []bool{true, false} {
		i := slices.IndexFunc(d.view.Redirects, func(r view.Redirect) bool { return r.Ask == ask })
		if i < 0 {
			continue
		}
		r := d.view.Redirects[i]
		badge := map[bool]string{true: d.theme.Warn.Reverse(true).Render(" ASK   "), false: d.theme.Accent.Reverse(true).Render(" MOVED ")}[ask]
		says := map[bool]string{true: i18n.DiagramAskRedirectFmt.In(d.lang), false: i18n.DiagramMovedRedirectFmt.In(d.lang)}[ask]
		lines = append(lines, fmt.Sprintf("%s %-5d ", badge, r.Slot)+fmt.Sprintf(says, r.From, r.To))
	}
	return lines
}

// pointAt returns a line with a mark at cell x, and a text on the side of the mark that has room.
func pointAt(x int, mark, text string, width int) string {
	if w := widget.Width(text); x+2+w > width && x > w {
		return strings.Repeat(" ", x-w-1) + text + " " + mark
	}
	return strings.Repeat(" ", x) + mark + " " + text
}
