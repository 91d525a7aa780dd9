package diagnosis

import (
	"cmp"
	"slices"
	"time"

	"redislab/lab/evidence/kinds"
	"redislab/lab/view"
)

// lossWatch knows what the rules can only suspect: whether a node had keys, and whether acknowledged writes are gone.
type lossWatch struct {
	nodes   map[string]nodeData
	missing int       // acknowledged writes
	grewAt  time.Time // when that number last grew
	now     time.Time

	// holder is a replaced master that has the missing writes. They are lost for good once it becomes a replica.
	holder string

	isExplained bool // a cause of some loss is shown

	isVerified bool // or else the node that has the writes may yet become the master
}

// nodeData is what a node held when it last answered.
type nodeData struct {
	keys   int64
	fellAt time.Time // when that number last fell
	runID  string

	missing   int       // acknowledged writes in the whole lab
	hadNone   bool      // of the client's unsaved writes, since those went to a replaced master
	restarted time.Time // when its present process first answered, while that restart may have lost writes
	before    int       // missing, before that restart
}

// recountTime is how long the client may take to begin a new count of its writes.
const recountTime = 3 * time.Second

// noteNode needs the present count of missing writes.
func (w *lossWatch) noteNode(n view.NodeView, hasRival bool) {
	d := w.nodes[n.ID]
	if n.Keys < d.keys {
		d.fellAt = w.now
	}
	switch {
	case n.RunID != d.runID && !d.hadNone:
		d.restarted, d.before = w.now, d.missing
	case w.isVerified && w.missing <= d.before && w.now.Sub(d.restarted) > recountTime:
		d.restarted = time.Time{}
	}
	d.keys, d.runID, d.missing, d.hadNone = n.Keys, n.RunID, w.missing, hasRival && n.Changes == 0
	w.nodes[n.ID] = d
}

// lossTime is how soon after a loss its finding must come.
const lossTime = time.Minute

func (w *lossWatch) note(v view.View, now time.Time) {
	if w.now = now; w.nodes == nil {
		w.nodes = map[string]nodeData{}
	}
	for _, load := range v.Loads {
		if load.Kind == view.LoadWrites {
			w.isExplained = w.isExplained || (len(w.nodes) == 0 && load.Wrong > 0) // from before a rewind or a break
			if load.Wrong > w.missing {
				w.grewAt, w.holder = now, replacedMaster(v)
			}
			w.missing, w.isVerified = load.Wrong, !load.IsUnverified
		}
	}
	if v.Node(w.holder).Role == view.Replica {
		w.grewAt, w.holder = now, ""
	}
	for _, n := range v.Nodes {
		if n.Answers() && n.RunID != "" && n.LoadedPercent == 0 {
			w.noteNode(n, replacedMaster(v) != "")
		}
	}
}

// confirms reports whether data has gone lately.
func (w *lossWatch) confirms(c Cause) bool {
	hasLostKeys := func(id string) bool { return w.now.Sub(w.nodes[id].fellAt) < lossTime }
	d := w.nodes[cmp.Or(c.Nodes...)]
	// Another fault may have lost them.
	isInnocent := c.Kind == kinds.OldSnapshot && (d.restarted.IsZero() || w.missing <= d.before)
	return (w.hasJustMissedWrites() && !isInnocent) || slices.ContainsFunc(c.Nodes, hasLostKeys)
}

func (w *lossWatch) hasJustMissedWrites() bool {
	return w.missing > 0 && w.isVerified && w.now.Sub(w.grewAt) < lossTime
}
