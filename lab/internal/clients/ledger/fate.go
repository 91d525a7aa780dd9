package ledger

import (
	"slices"

	"redislab/lab/base/lists"
)

// Fate is what has become of the acknowledged writes to a key.
type Fate struct {
	Finding     // Lost has the writes that are lost whichever node ends up as the master
	AtRisk  int // how many more are lost in the worst case
}

// FateOf combines the findings on a key's master and on the nodes that a failover may put in its place.
func FateOf(master Finding, successors ...Finding) Fate {
	fate, worst := Fate{Finding: master}, len(master.Lost)
	for _, f := range successors {
		worst = max(worst, len(f.Lost))
		fate.Lost = lists.Filter(fate.Lost, func(s Stamp) bool {
			_, isMissing := slices.BinarySearch(f.Lost, s)
			return isMissing
		})
	}
	fate.AtRisk = worst - len(fate.Lost)
	return fate
}
