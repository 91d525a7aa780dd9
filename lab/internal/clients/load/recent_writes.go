package load

import (
	"slices"
	"time"

	"redislab/lab/view"
)

// maxRecentSeconds is how many seconds recentWrites keeps.
const maxRecentSeconds = 120

// recentWrites counts writes by the second in which they ended, oldest first.
type recentWrites []writesInSecond

type writesInSecond struct {
	view.WritesInSecond
	stamps []uint64 // the ledger's, of the acknowledged writes
}

// add counts a write that has just ended.
func (r *recentWrites) add(now time.Time, stamp uint64, err error) {
	start, n := now, len(*r)
	if n > 0 {
		last := (*r)[n-1].Start
		start = last.Add(now.Sub(last).Truncate(time.Second))
	}
	if n == 0 || start.After((*r)[n-1].Start) {
		*r = append((*r)[max(0, n+1-maxRecentSeconds):], writesInSecond{WritesInSecond: view.WritesInSecond{Start: start}})
	}
	s := &(*r)[len(*r)-1]
	if err != nil {
		s.Failed++
		return
	}
	s.Acknowledged, s.stamps = s.Acknowledged+1, append(s.stamps, stamp)
}

// setLost counts each lost write in the second of its acknowledgement, which may be long before anybody missed it.
func (r recentWrites) setLost(lost map[uint64]bool) {
	for i := range r {
		r[i].Lost = 0
		for _, stamp := range r[i].stamps {
			if lost[stamp] {
				r[i].Lost++
			}
		}
	}
}

// shiftedInTime returns an independent copy in which everything is later by d.
func (r recentWrites) shiftedInTime(d time.Duration) recentWrites {
	r = slices.Clone(r)
	for i := range r {
		r[i].Start, r[i].stamps = r[i].Start.Add(d), slices.Clip(r[i].stamps)
	}
	return r
}
