// Package topo draws a lab's topology as a diagram that shows failovers, resharding and keys. Nodes keep their places while roles and
// arrows change. A cluster's shards appear side by side above the slot bar; other nodes appear in a row, with their sentinels below. Each
// diagram has several layouts, from tall boxes down to a line or two, and the largest that fits is drawn.
//
//	lines := topo.Draw(lab.Sentinel(3, 2).View(), theme, kit.En, 78, 8) // before it runs
//
//	var s topo.Stage
//	s.Add(view) // each view of the lab
//	lines = s.Draw(topo.Scene{View: view}, theme, kit.En, 78, 11)
package topo

import (
	"redislab/lab"
	"redislab/lab/netfault"
	"redislab/tui/i18n"
	"redislab/tui/widget"
)

// drawer carries what every part of a drawing needs.
type drawer struct {
	Scene
	Stage
	view  lab.View
	theme *widget.Theme
	lang  i18n.Lang

	owned        []lab.Owned       // the cluster's slots
	marks        map[string]string // each node's part in the election
	rivalMasters []string          // the masters of a split brain
}

// linkState is the state of a replica's link to its master.
type linkState int

const (
	linkNone linkState = iota
	linkUp
	linkDown
	linkSync // a full resync is running
)

func linkOf(n lab.NodeView) linkState {
	switch {
	case n.Role != lab.Replica || n.State == lab.StatePlanned:
		return linkNone
	case n.LinkStatus == "up":
		return linkUp
	case n.SyncInProgress:
		return linkSync
	}
	return linkDown
}

// isRunning reports whether the node is up and answers.
func isRunning(n lab.NodeView) bool { return n.State == lab.StateUp && !n.Silent }

// isolated reports whether a node is cut off from all others. For a sentinel it is enough to be cut off from all that sentinels
// talk to.
func (d drawer) isolated(n lab.NodeView) bool {
	for _, f := range d.view.Faults {
		of := f.From == n.ID && f.To == netfault.AnyNode || f.To == n.ID && f.From == netfault.AnyNode
		all := f.Class == lab.AnyClass || n.Role == lab.SentinelRole && f.Class == lab.SentinelLink
		if f.Kind == netfault.Cut && !f.OneWay && of && all {
			return true
		}
	}
	return false
}

// countVotes counts the votes for a sentinel in its own election. A sentinel in another process doesn't report its votes, so they are
// counted from what the others say about their vote.
func countVotes(n lab.NodeView, w lab.WatchView) int {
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
func splitSentinels(v lab.View) (data, sentinels []lab.NodeView) {
	for _, n := range v.Nodes {
		if n.Role == lab.SentinelRole {
			sentinels = append(sentinels, n)
			continue
		}
		data = append(data, n)
	}
	return data, sentinels
}
