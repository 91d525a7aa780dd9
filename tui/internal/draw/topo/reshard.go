package topo

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
)

const (
	flowTime          = time.Second     // how long keys are drawn as flowing after a slot has moved, unless the lab reports the end
	reshardLingerTime = 3 * time.Second // how long a reshard stays on the stage after its last slot
)

// reshardState is the latest reshard as the views have shown it so far.
type reshardState struct {
	reshardProgress
	owners   []view.Owned // in the last view in which a node answered
	newEnd   view.Event   // the lab's report of an end that the next view reflects; zero for none
	leftOpen []view.Slots // by a reshard that has stopped early
}

// reshardProgress is what starts over with each reshard.
type reshardProgress struct {
	from, to   string
	movedSlots int
	moveCount  int       // counts the views in which something moved
	movedAt    time.Time // when a slot last changed hands
	activeAt   time.Time // the same, or when a slot was last open between two working masters

	hasEnded, hasStopped bool // the lab has reported its end; and that was early
	finalCount           int  // the slots that it moved according to that report
}

// addEnd takes the lab's report that a move has ended.
func (r *reshardState) addEnd(e view.Event) {
	r.newEnd, r.leftOpen = e, nil
	if e.Fields["first"] != "" {
		first, _ := strconv.Atoi(e.Fields["first"]) // the lab has formatted both
		last, _ := strconv.Atoi(e.Fields["last"])
		r.leftOpen = []view.Slots{{First: first, Last: last}}
	}
}

// trackReshard looks for slots that are open, or have gone from one shard to another since the last view.
func (s *Stage) trackReshard(v view.View) {
	r, owners := &s.reshard, v.WithoutOutsiders().SlotMap()
	if len(owners) == 0 {
		return
	}
	from, to, count := s.slotsMovedSince(owners, v.At.Sub(r.activeAt) < reshardLingerTime)
	seemsUndone := count > 0 && s.isSameReshard(to, from)
	if seemsUndone && !v.Node(r.from).Answers() {
		owners, count = r.owners, 0 // the source waits in MIGRATE, and not all nodes have heard of the last slots
	}
	if count > 0 {
		isLate := r.hasEnded && r.movedSlots < r.finalCount // most nodes have only now heard of its last slots
		if !isLate || !s.isSameReshard(from, to) || !s.IsResharding(v) {
			s.continueReshard(v, from, to)
			r.moveCount, r.movedAt = r.moveCount+min(1, r.movedSlots), v.At
		}
		r.movedSlots += count
	}
	r.owners = owners
	if e := r.newEnd; e.Kind != "" {
		if e.Kind == view.EventMoveStopped && (!s.isSameReshard(e.Fields["from"], e.Fields["to"]) || r.hasEnded) {
			r.reshardProgress = reshardProgress{from: e.Fields["from"], to: e.Fields["to"]}
		}
		if r.hasEnded, r.hasStopped, r.newEnd = true, e.Kind == view.EventMoveStopped, (view.Event{}); r.hasStopped {
			r.activeAt = v.At
		}
		r.finalCount, _ = strconv.Atoi(e.Fields["slots"]) // the lab has formatted it
		return
	}
	open := v.Moving()
	if i := slices.IndexFunc(open, func(o view.Moving) bool { return !s.isLeftOpen(v, o) }); i >= 0 {
		s.continueReshard(v, open[i].From, open[i].To)
	}
	if len(open) == 0 && !slices.ContainsFunc(v.Nodes, func(n view.NodeView) bool { return !n.Answers() }) {
		r.leftOpen = nil
	}
}

// continueReshard notes that slots are on their way between two masters. That begins a new reshard, unless the latest one is theirs and goes on.
func (s *Stage) continueReshard(v view.View, from, to string) {
	if r := &s.reshard; !s.isSameReshard(from, to) || r.hasEnded || v.At.Sub(r.activeAt) >= reshardLingerTime && len(v.Moving()) == 0 {
		r.reshardProgress = reshardProgress{from: from, to: to}
	}
	s.reshard.activeAt = v.At
}

func (s *Stage) isSameReshard(from, to string) bool {
	return s.reshard.from == from && s.reshard.to == to
}

// slotsMovedSince compares the slots' owners with those of the last view, and returns the last pair of masters between which slots have moved.
// A failover moves none, since the slots stay in their shard. isActive means that the latest reshard has just moved some.
func (s *Stage) slotsMovedSince(owners []view.Owned, isActive bool) (from, to string, count int) {
	counts := map[[2]string]int{}
	for before, now := s.reshard.owners, owners; len(before) > 0 && len(now) > 0; {
		a, b := before[0], now[0]
		isLastBatch := isActive && s.isSameReshard(a.Node, b.Node) // the source may join the target's shard before most nodes hear why
		if a.Node != "" && b.Node != "" && (s.shardByNode[a.Node] != s.shardByNode[b.Node] || isLastBatch) {
			from, to = a.Node, b.Node
			counts[[2]string{from, to}] += min(a.Last, b.Last) - max(a.First, b.First) + 1
		}
		if a.Last <= b.Last {
			before = before[1:]
		}
		if b.Last <= a.Last {
			now = now[1:]
		}
	}
	return from, to, counts[[2]string{from, to}]
}

// IsResharding reports whether slots are moving, or have just moved.
func (s Stage) IsResharding(v view.View) bool {
	r := s.reshard
	return r.to != "" && !v.At.Before(r.activeAt) && v.At.Sub(r.activeAt) < reshardLingerTime && !s.HasSlotsLeftOpen(v)
}

// slotsFlow reports whether keys are on their way now.
func (s Stage) slotsFlow(v view.View) bool {
	r := s.reshard
	return r.movedSlots > 0 && !r.hasEnded && v.At.Sub(r.movedAt) < flowTime && v.Node(r.from).Answers() && v.Node(r.to).Answers() && s.IsResharding(v)
}

// isLeftOpen reports whether nobody is moving some open slots any more: their reshard has stopped, or one of their two masters is gone.
func (s Stage) isLeftOpen(v view.View, o view.Moving) bool {
	isGone := func(id string) bool {
		n := v.Node(id)
		if n.ID == "" || n.Ended() {
			return true
		}
		flagged := func(o view.NodeView) bool {
			m := o.Cluster.Member(id)
			return o.Answers() && m != nil && m.Health == view.HealthFail && len(m.Slots) == 0 && len(claimedSlots(n)) > 0
		}
		return n.Role == view.Replica && len(v.SlotsOf(n.MasterID)) > 0 && n.MasterID != o.To || slices.ContainsFunc(v.Nodes, flagged)
	}
	return slotsOverlap(s.reshard.leftOpen, []view.Slots{o.Slots}) || isGone(o.From) || isGone(o.To)
}

// slotsLeftOpen returns the open slots that need a repair.
func (s Stage) slotsLeftOpen(v view.View) (left []view.Slots) {
	for _, o := range v.Moving() {
		switch last := len(left) - 1; {
		case !s.isLeftOpen(v, o):
		case last >= 0 && o.First <= left[last].Last+1: // the two masters may disagree about a move
			left[last].Last = max(left[last].Last, o.Last)
		default:
			left = append(left, o.Slots)
		}
	}
	return left
}

// orphanedSlots returns the slots that a master took so shortly before it was replaced that its successor never heard of them.
func (s Stage) orphanedSlots(v view.View) (orphans []view.Slots) {
	for _, o := range s.reshard.owners {
		old := v.Node(o.Node)
		isClaimed := func(n view.NodeView) bool {
			return n.ID != old.ID && isActiveMaster(n) && view.HasSlot(claimedSlots(n), o.First)
		}
		isSuccessor := func(n view.NodeView) bool {
			m := n.Cluster.Member(old.ID)
			return isActiveMaster(n) && s.shardByNode[n.ID] == s.shardByNode[old.ID] && len(claimedSlots(n)) > 0 && m != nil && m.Health == view.HealthFail
		}
		if old.ID != "" && slices.ContainsFunc(v.Nodes, isSuccessor) && !slices.ContainsFunc(v.Nodes, isClaimed) {
			orphans = append(orphans, o.Slots)
		}
	}
	return orphans
}

// HasSlotsLeftOpen reports whether an interrupted move has left slots open, or without a master.
func (s Stage) HasSlotsLeftOpen(v view.View) bool {
	return len(s.slotsLeftOpen(v))+len(s.orphanedSlots(v)) > 0
}

// isDownForOpenSlots reports whether a master refuses commands because it imports a slot, and so has ignored the slot's failover.
func (d drawer) isDownForOpenSlots(n view.NodeView) bool {
	return d.Evidence == nil && n.Answers() && n.Cluster != nil && !n.Cluster.OK && slices.ContainsFunc(n.Cluster.Open, func(o view.OpenSlot) bool {
		i := slices.IndexFunc(d.ownedSlots, func(r view.Owned) bool { return r.Last >= o.Slot })
		believed := n.Cluster.Owner(o.Slot)
		return o.To == n.ID && i >= 0 && d.view.Node(d.ownedSlots[i].Node).Answers() && (believed == nil || believed.Name() != d.ownedSlots[i].Node)
	})
}

// leftOpenLines returns a warning that names the open slots and their repair, and then how far their reshard got.
func (d drawer) leftOpenLines() []string {
	left, format := d.slotsLeftOpen(d.view), i18n.DiagramLeftOpenFmt
	if len(left) == 0 {
		left, format = d.orphanedSlots(d.view), i18n.DiagramOrphanedFmt
	}
	if len(left) == 0 || d.Evidence != nil || d.showsElection() {
		return nil
	}
	const maxRangesWidth = 12 // the line must fit into 78 cells
	warning := "⚠ " + fmt.Sprintf(format.In(d.lang), firstFitting(maxRangesWidth, view.FormatSlots(left), left[0].String()+"…"))
	var more []string
	if i := slices.IndexFunc(d.view.Nodes, d.isDownForOpenSlots); i >= 0 {
		warning += fmt.Sprintf(i18n.DiagramClusterDownAtFmt.In(d.lang), d.view.Nodes[i].ID)
	} else {
		more = d.clusterStateLines()
	}
	if !d.HideSolution {
		warning += i18n.DiagramFixSlots.In(d.lang)
	}
	if r := d.reshard; r.hasStopped || r.movedSlots > 0 && !r.hasEnded {
		more = append(more, "  "+d.reshardSummary()+" · "+d.theme.Warn.Render(i18n.DiagramMoveStopped.In(d.lang)))
	}
	return append([]string{d.theme.Bad.Render(warning)}, more...)
}

// reshardSummary returns the two masters of the reshard, and how many slots have moved.
func (d drawer) reshardSummary() string {
	r := d.reshard
	text := d.shardColour(r.from).Render(r.from) + " → " + d.shardColour(r.to).Render(r.to)
	if r.movedSlots > 0 {
		text += " · " + d.theme.Bold.Render(fmt.Sprintf(i18n.DiagramSlotsMovedFmt.In(d.lang), r.movedSlots))
	}
	return text
}

// reshardLines returns a line that points at the moving boundary of the slot bar.
func (d drawer) reshardLines(width int) []string {
	if !d.IsResharding(d.view) {
		return nil
	}
	r, at, parts := d.reshard, -1, []string{d.reshardSummary()}
	for i := 1; i < len(d.ownedSlots) && at < 0; i++ {
		if pair := []string{d.ownedSlots[i-1].Node, d.ownedSlots[i].Node}; slices.Contains(pair, r.from) && slices.Contains(pair, r.to) {
			at = d.ownedSlots[i].First
		}
	}
	switch open := d.view.Moving(); {
	case len(open) > 0 && r.movedSlots == 0:
		at, parts = open[0].First, append(parts, d.theme.Warn.Render(fmt.Sprintf(i18n.DiagramMovingSlotFmt.In(d.lang), open[0].Slots)))
	case len(open) > 0 && !d.slotsFlow(d.view):
		parts = append(parts, d.theme.Warn.Render(fmt.Sprintf(i18n.DiagramOpenSlotsFmt.In(d.lang), open[0].Slots)))
	case r.hasStopped:
		parts = append(parts, d.theme.Warn.Render(i18n.DiagramMoveStopped.In(d.lang)))
	}
	if at < 0 {
		return []string{center(strings.Join(parts, " · "), width)}
	}
	return []string{pointAt(barCellOf(at, width), d.theme.Bold.Render("▲"), strings.Join(parts, " · "), width)}
}
