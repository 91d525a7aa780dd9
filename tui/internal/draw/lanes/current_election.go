package lanes

import (
	"time"

	"redislab/lab/view"
)

// captionTime is for how long a picture tells of an election that is over.
const captionTime = 15 * time.Second

// Current returns the election that is about to begin, is going on, or has just ended.
func Current(failovers []view.Failover, v view.View) (e Election) {
	if len(failovers) > 0 {
		f := failovers[len(failovers)-1]
		e = ElectionOf(f, v).WithoutStale(v)
		last := len(e.Beats) - 1
		for last > 0 && e.Beats[last].At.IsZero() {
			last--
		}
		if (e.IsOver || e.HasPromoted()) && last >= 0 && v.At.Sub(e.Beats[last].At) > captionTime {
			e = Election{}
		}
	}
	if next, waits := PendingElection(v); waits && (len(e.Beats) == 0 || e.IsOver || e.OldMaster != next.OldMaster) {
		return next
	}
	return e
}
