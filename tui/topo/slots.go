package topo

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/lab/view"
	"redislab/tui/i18n"
	"redislab/tui/lanes"
	"redislab/tui/widget"
)

// owner returns the master of a slot. While an election is shown, the slots stay with the old master until their beat.
func (d drawer) owner(slot int) string {
	i := slices.IndexFunc(d.owned, func(o view.Owned) bool { return o.Last >= slot })
	if e := d.Election; d.showsElection() && d.owned[i].Node == e.To && e.To != "" && !e.Has(lanes.Slots) {
		return e.From
	}
	return d.owned[i].Node
}

// slotAt returns the slot in the middle of a cell of the bar, and cellOf the cell of a slot.
func slotAt(cell, width int) int { return (2*cell + 1) * view.SlotCount / (2 * width) }
func cellOf(slot, width int) int { return slot * width / view.SlotCount }

// slotBar draws all slots side by side, in the colours of their shards. Each part names its owner and its slots, so that the bar is
// readable without colour. Dots are slots that nobody serves.
func (d drawer) slotBar(width int) string {
	if shards := d.shards(d.view); d.sketch {
		bar := ""
		for i, shard := range shards {
			bar += d.colour(shard[0].ID).Render(strings.Repeat("▄", width*(i+1)/len(shards)-width*i/len(shards)))
		}
		return bar
	}
	if len(d.owned) == 0 {
		return d.theme.Faint.Render(strings.Repeat("·", width))
	}
	var bar strings.Builder
	for from := 0; from < width; {
		to, owner := from+1, d.owner(slotAt(from, width))
		for to < width && d.owner(slotAt(to, width)) == owner {
			to++
		}
		bar.WriteString(d.drawSlotRange(owner, d.rangeAround(slotAt(from, width)), to-from))
		from = to
	}
	return bar.String()
}

// rangeAround returns the slots that have the same owner as this one, without a gap.
func (d drawer) rangeAround(slot int) view.Slots {
	first := slices.IndexFunc(d.owned, func(o view.Owned) bool { return o.Last >= slot })
	last, node := first, d.owned[first].Node
	for first > 0 && d.owned[first-1].Node == node {
		first--
	}
	for last+1 < len(d.owned) && d.owned[last+1].Node == node {
		last++
	}
	return view.Slots{First: d.owned[first].First, Last: d.owned[last].Last}
}

// drawSlotRange draws one owner's part of the bar.
func (d drawer) drawSlotRange(owner string, slots view.Slots, width int) string {
	style, fill, name := d.colour(owner).Reverse(true), " ", cmp.Or(owner, i18n.StageUnowned.In(d.lang))
	if d.theme.Plain {
		fill = "░"
	}
	if !slices.ContainsFunc(d.view.Nodes, func(n view.NodeView) bool { return n.ID == owner && isRunning(n) }) {
		style, fill = d.theme.Bad, "·"
	}
	label := firstFitting(width-2, " "+name+" "+slots.String()+" ", " "+name+" ", name[strings.LastIndexByte(name, '-')+1:], "")
	before := max(0, (width-widget.Width(label))/2-1)
	after := max(0, width-1-before-widget.Width(label))
	return style.Render(map[bool]string{true: "▏", false: fill}[d.theme.Plain] + strings.Repeat(fill, before) + label + strings.Repeat(fill, after))
}

// clusterState returns a line if nodes refuse commands or disagree about the slots.
func (d drawer) clusterState() []string {
	down, running := 0, 0
	for _, n := range d.view.Nodes {
		if n.Cluster != nil && isRunning(n) && len(n.Cluster.Members) > 1 { // nodes that have not joined don't count
			if running++; !n.Cluster.OK {
				down++
			}
		}
	}
	if down > 0 && !d.showsElection() {
		return []string{d.theme.Bad.Render("⚠ " + fmt.Sprintf(i18n.TopoRefuseFmt.In(d.lang), down, running))}
	}
	for _, o := range d.owned {
		if o.Agree < o.Of && !d.showsElection() && !d.Moving(d.view) {
			return []string{d.theme.Warn.Render("≠ " + i18n.TopoSlots.In(d.lang) + " " + o.String() + i18n.Colon.In(d.lang) + fmt.Sprintf(i18n.TopoAgreeFmt.In(d.lang), o.Agree, o.Of))}
		}
	}
	return nil
}

// redirects returns a line for the latest ASK and one for the latest MOVED that a client got.
func (d drawer) redirects() (lines []string) {
	for _, ask := range []bool{true, false} {
		i := slices.IndexFunc(d.view.Redirects, func(r view.Redirect) bool { return r.Ask == ask })
		if i < 0 {
			continue
		}
		r := d.view.Redirects[i]
		badge := map[bool]string{true: d.theme.Warn.Reverse(true).Render(" ASK   "), false: d.theme.Accent.Reverse(true).Render(" MOVED ")}[ask]
		says := map[bool]string{true: i18n.StageAskToFmt.In(d.lang), false: i18n.StageMovedToFmt.In(d.lang)}[ask]
		lines = append(lines, fmt.Sprintf("%s %-5d ", badge, r.Slot)+fmt.Sprintf(says, r.From, r.To))
	}
	return lines
}

// reshardState is a reshard as the views have shown it so far.
type reshardState struct {
	from, to string
	moved    int            // slots
	at       time.Time      // when something last moved
	step     int            // counts the views in which something moved
	slots    map[string]int // of each master, in the last view
}

// reshardLinger is how long a reshard stays on the stage after its last slot.
const reshardLinger = 3 * time.Second

// trackReshard looks for slots that are open, or have gone from one shard to another since the last view.
func (s *Stage) trackReshard(v view.View) {
	slots, from, to, moved := map[string]int{}, "", "", 0
	for _, n := range v.Nodes {
		if !isActiveMaster(n) || n.Cluster == nil {
			continue
		}
		slots[n.ID] = count(claimedSlots(n))
		switch before, known := s.move.slots[n.ID]; {
		case known && slots[n.ID] < before:
			from = n.ID
		case known && slots[n.ID] > before:
			to, moved = n.ID, slots[n.ID]-before
		}
	}
	if open := v.Moving(); len(open) > 0 {
		from, to = open[0].From, open[0].To
	}
	same := s.Moving(v) && cmp.Or(from, s.move.from) == s.move.from && cmp.Or(to, s.move.to) == s.move.to // the two may answer at different times
	switch {
	case same && from+to != "":
		s.move.moved, s.move.at, s.move.step = s.move.moved+moved, v.At, s.move.step+min(1, moved)
	case from != "" && to != "":
		s.move = reshardState{from: from, to: to, moved: moved, at: v.At}
	}
	s.move.slots = slots
}

// Moving reports whether slots are moving, or have just moved.
func (s Stage) Moving(v view.View) bool {
	return s.move.to != "" && !v.At.Before(s.move.at) && v.At.Sub(s.move.at) < reshardLinger
}

// reshard returns a line that points at the moving boundary of the slot bar.
func (d drawer) reshard(width int) []string {
	if !d.Moving(d.view) {
		return nil
	}
	m, at := d.move, -1
	parts := []string{d.colour(m.from).Render(m.from) + " → " + d.colour(m.to).Render(m.to)}
	for i := 1; i < len(d.owned) && at < 0; i++ {
		if pair := []string{d.owned[i-1].Node, d.owned[i].Node}; slices.Contains(pair, m.from) && slices.Contains(pair, m.to) {
			at = d.owned[i].First
		}
	}
	if m.moved > 0 {
		parts = append(parts, d.theme.Bold.Render(fmt.Sprintf(i18n.StageMovedFmt.In(d.lang), m.moved)))
	}
	if open := d.view.Moving(); len(open) > 0 && m.moved == 0 {
		at, parts = open[0].First, append(parts, d.theme.Warn.Render(fmt.Sprintf(i18n.StageMovingFmt.In(d.lang), open[0].Slots)))
	}
	if at < 0 {
		return []string{center(strings.Join(parts, " · "), width)}
	}
	return []string{pointAt(cellOf(at, width), d.theme.Bold.Render("▲"), strings.Join(parts, " · "), width)}
}

// pointAt returns a line with a mark at cell x, and a text on the side of the mark that has room.
func pointAt(x int, mark, text string, width int) string {
	if w := widget.Width(text); x+2+w > width && x > w {
		return strings.Repeat(" ", x-w-1) + text + " " + mark
	}
	return strings.Repeat(" ", x) + mark + " " + text
}
