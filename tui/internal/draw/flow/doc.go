// Package flow draws the replication stream between a master and its replicas. It shows the backlog as a window on that stream. Each
// replica appears at its offset in the window, or outside the window if it has fallen too far behind. Each link shows its throughput
// and lag over the last few seconds.
//
//	var t flow.TrafficHistory
//	t.Add(view) // each picture of the lab
//	lines := flow.Draw(view, t, theme, kit.En, 76)
package flow

import (
	"slices"
	"time"

	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// TrafficHistory records what a single view does not show: how much moved in each of the last few seconds. The zero value is empty.
type TrafficHistory struct {
	lastSampleAt time.Time
	nodes        map[string]*nodeHistory
}

// nodeHistory has a node's last seconds: the bytes of the stream that it received or wrote, and how many bytes it was behind its master.
type nodeHistory struct {
	offset        int64
	replID        string
	needsFullSync bool // the node needs a full copy before it can get more of the stream
	bytes, lag    []int64
}

const (
	sampleInterval = time.Second // length of an interval on the lab's clock
	maxSamples     = 30
)

// Add adds a view, unless less than a second has passed since the last one it added.
func (t *TrafficHistory) Add(v view.View) {
	passed := v.At.Sub(t.lastSampleAt)
	if passed < sampleInterval {
		return
	}
	if t.nodes == nil {
		t.nodes = map[string]*nodeHistory{}
	}
	for _, n := range v.Nodes {
		p := t.nodes[n.ID]
		if p == nil {
			p = &nodeHistory{}
			t.nodes[n.ID] = p
		} else {
			p.bytes, p.lag = appendSample(p.bytes, p.bytesReceived(n)*int64(sampleInterval)/int64(passed)), appendSample(p.lag, bytesBehind(v, n))
		}
		p.offset, p.replID, p.needsFullSync = n.Offset, n.ReplID, needsFullResync(v, n)
	}
	t.lastSampleAt = v.At
}

// bytesReceived returns how many bytes of the stream a node has received since p. A full copy doesn't count.
func (p nodeHistory) bytesReceived(n view.NodeView) int64 {
	if p.needsFullSync || n.ReplID != p.replID && n.OldReplID != p.replID {
		return 0
	}
	return max(0, n.Offset-p.offset)
}

// needsFullResync reports whether a replica needs a full copy before it can get more of its master's stream. It relies on the last state that
// both reported.
func needsFullResync(v view.View, n view.NodeView) bool {
	if n.Role != view.Replica || n.LinkStatus == "up" {
		return false
	}
	i := slices.IndexFunc(v.Nodes, func(m view.NodeView) bool { return m.ID == n.MasterID })
	return n.SyncInProgress || i >= 0 && !n.Resumes(v.Nodes[i])
}

// bytesBehind returns how many bytes of its master's stream a replica lacks. It relies on the last state that both reported.
func bytesBehind(v view.View, n view.NodeView) int64 {
	if master := v.Node(n.MasterID); master.ID != "" {
		return max(0, master.Offset-n.Offset)
	}
	return 0
}

func appendSample(values []int64, v int64) []int64 {
	return append(values[max(0, len(values)-maxSamples+1):], v)
}

// drawer carries what every part of a drawing needs.
type drawer struct {
	view    view.View
	traffic TrafficHistory
	theme   *widget.Theme
	lang    i18n.Lang
	width   int
}
