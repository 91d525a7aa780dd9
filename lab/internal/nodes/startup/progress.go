package startup

import (
	"time"

	"redislab/lab/view"
)

// Progress tells how long a start has stood still. Only what has never happened before counts, so a replica that
// begins the same sync again and again makes no progress. The zero value is ready to use.
type Progress struct {
	last    time.Time
	states  map[string]bool // of the conditions of readiness
	highest map[counter]int64
}

// counter names a number that grows while a node works.
type counter struct{ node, work string }

// NoteConditions takes the conditions of readiness. It is progress if one of them has a count that it has never had.
func (p *Progress) NoteConditions(now time.Time, conditions []view.Predicate) {
	if p.states == nil {
		p.states, p.highest = map[string]bool{}, map[counter]int64{}
	}
	for _, c := range conditions {
		if !p.states[c.Name] {
			p.states[c.Name], p.last = true, now
			clear(p.highest) // the master's snapshot for the next replica counts from zero again
		}
	}
}

// NoteInfo takes a data node's INFO, after NoteConditions. It is progress if the node has got further than before with
// writing, receiving or loading a snapshot. A save or a load counts by its age, since Redis may update their counts of
// keys and bytes only rarely.
func (p *Progress) NoteInfo(now time.Time, node string, info map[string]string) {
	p.noteCounter(now, counter{node, "saving"}, view.Number(info, "rdb_current_bgsave_time_sec", 0))
	p.noteCounter(now, counter{node, "receiving"}, view.Number(info, "master_sync_read_bytes", 0))
	if began := view.Number(info, "loading_start_time", 0); began > 0 {
		nodeTime := time.UnixMicro(view.Number(info, "server_time_usec", 0))
		p.noteCounter(now, counter{node, "loading"}, nodeTime.Unix()-began)
	}
}

func (p *Progress) noteCounter(now time.Time, c counter, value int64) {
	if value > p.highest[c] {
		p.highest[c], p.last = value, now
	}
}

// NoteWork notes progress that no counter shows.
func (p *Progress) NoteWork(now time.Time) { p.last = now }

// StalledFor returns the time since the last progress.
func (p *Progress) StalledFor(now time.Time) time.Duration { return now.Sub(p.last) }
