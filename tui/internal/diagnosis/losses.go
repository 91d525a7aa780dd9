package diagnosis

import (
	"slices"
	"time"

	"redislab/lab"
)

// lossWatch knows what the rules can only suspect: whether a node had keys, and whether acknowledged writes are gone.
type lossWatch struct {
	keys    map[string]int64     // of each node, when it last answered
	fellAt  map[string]time.Time // when that number last fell
	missing int                  // acknowledged writes
	grewAt  time.Time            // when that number last grew
	now     time.Time

	// holder is a replaced master that has the missing writes. They are lost for good once it becomes a replica.
	holder string

	isVerified bool // or else the node that has the writes may yet become the master
}

// lossTime is how soon after a loss its finding must come.
const lossTime = time.Minute

func (w *lossWatch) note(v lab.View, now time.Time) {
	if w.now = now; w.keys == nil {
		w.keys, w.fellAt = map[string]int64{}, map[string]time.Time{}
	}
	for _, n := range v.Nodes {
		if !n.Answers() || n.RunID == "" || n.LoadedPercent > 0 {
			continue
		}
		if n.Keys < w.keys[n.ID] {
			w.fellAt[n.ID] = now
		}
		w.keys[n.ID] = n.Keys
	}
	for _, load := range v.Loads {
		if load.Kind == lab.LoadWrites {
			if load.Wrong > w.missing {
				w.grewAt, w.holder = now, replacedMaster(v)
			}
			w.missing, w.isVerified = load.Wrong, !load.IsUnverified
		}
	}
	if v.Node(w.holder).Role == lab.Replica {
		w.grewAt, w.holder = now, ""
	}
}

// confirms reports whether data has gone lately.
func (w *lossWatch) confirms(c Cause) bool {
	hasLostKeys := func(id string) bool { return w.now.Sub(w.fellAt[id]) < lossTime }
	return w.hasJustMissedWrites() || slices.ContainsFunc(c.Nodes, hasLostKeys)
}

func (w *lossWatch) hasJustMissedWrites() bool {
	return w.missing > 0 && w.isVerified && w.now.Sub(w.grewAt) < lossTime
}
