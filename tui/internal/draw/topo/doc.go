// Package topo draws a lab's topology as a diagram that shows failovers, resharding and keys. Nodes keep their places while roles and
// arrows change. A cluster's shards appear side by side above the slot bar; other nodes appear in a row, with their sentinels below. Each
// diagram has several layouts, from tall boxes down to a line or two, and the largest that fits is drawn.
//
//	lines := topo.Draw(lab.Sentinel(3, 2).View(), theme, kit.En, 78, 8) // before it runs
//
//	var s topo.Stage
//	s.AddView(view) // each view of the lab
//	lines = s.Draw(topo.Scene{View: view}, theme, kit.En, 78, 11)
package topo

import (
	"slices"

	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// drawer carries what every part of a drawing needs.
type drawer struct {
	Scene
	Stage
	view  view.View
	theme *widget.Theme
	lang  i18n.Lang

	ownedSlots    []view.Owned      // the cluster's slots
	electionRoles map[string]string // each node's part in the election
	rivalMasters  []string          // the masters of a split brain
	island        []view.NodeView   // the nodes of the island that is being drawn; nil outside one

	places          []Place         // the zones and hosts that the picture names
	showsIPs        bool            // ports don't tell the nodes apart
	oldAddrUsers    []string        // the nodes that look for another one at an address that it has left
	soughtAtOldAddr map[string]bool // the nodes that they look for
}

// linkState is the state of a replica's link to its master.
type linkState int

const (
	linkNone linkState = iota
	linkUp
	linkDown
	linkSync // a full resync is running
)

func linkStateOf(n view.NodeView) linkState {
	switch {
	case n.Role != view.Replica || n.State == view.StatePlanned:
		return linkNone
	case n.LinkStatus == "up":
		return linkUp
	case n.SyncInProgress:
		return linkSync
	}
	return linkDown
}

// isIsolated reports whether a node is cut off from all others. For a sentinel it is enough to be cut off from all that sentinels
// talk to.
func (d drawer) isIsolated(n view.NodeView) bool {
	return slices.ContainsFunc(d.view.Faults, func(f view.Fault) bool {
		of := f.From == n.ID && f.To == rule.AnyNode || f.To == n.ID && f.From == rule.AnyNode
		all := f.Class == view.AnyClass || n.Role == view.SentinelRole && f.Class == view.SentinelLink
		return f.Kind == rule.Cut && !f.OneWay && of && all
	})
}

// countVotes counts the votes for a sentinel in its own election. A sentinel in another process doesn't report its votes, so they are
// counted from what the others say about their vote.
func countVotes(n view.NodeView, w view.WatchView) int {
	if own := w.Votes[n.ID]; own > 0 {
		return own
	}
	count := 0
	if w.VotedFor == n.ID && w.VotedEpoch == n.Sentinel.Epoch {
		count++
	}
	for _, p := range w.Sentinels {
		if p.VotedFor == n.ID && p.VotedEpoch == n.Sentinel.Epoch {
			count++
		}
	}
	return count
}

// splitSentinels separates the nodes that keep data from the sentinels.
func splitSentinels(v view.View) (data, sentinels []view.NodeView) {
	for _, n := range v.Nodes {
		if n.Role == view.SentinelRole {
			sentinels = append(sentinels, n)
			continue
		}
		data = append(data, n)
	}
	return data, sentinels
}
