package view

import (
	"slices"
	"time"
)

// causeTracker keeps what may lead to the next failover: faults that nobody has repaired, and outages that still last.
type causeTracker struct {
	faults   []numberedFault
	outages  []Event
	count    int
	lastUsed map[string]int // by the ID of a master, the number of the last fault that its failovers know
}

type numberedFault struct {
	Event
	number int
}

func (c *causeTracker) read(e Event) {
	switch e.Kind {
	case EventKilled, EventStopped, EventPaused, EventExited, EventFault:
		c.count++
		c.faults = append(c.faults, numberedFault{e, c.count})
	case EventStarted, EventResumed:
		c.faults = slices.DeleteFunc(c.faults, func(f numberedFault) bool { return f.Node == e.Node && f.Kind != EventFault })
	case EventHealed:
		c.faults = slices.DeleteFunc(c.faults, func(f numberedFault) bool {
			return f.Kind == EventFault && (e.Fields["from"] == "" || f.Fields["from"] == e.Fields["from"] && f.Fields["to"] == e.Fields["to"])
		})
	case EventOutage:
		c.outages = append(c.outages, e)
	case EventWriting:
		c.outages = slices.DeleteFunc(c.outages, func(o Event) bool { return o.Node == e.Node && o.Fields["shard"] == e.Fields["shard"] })
	}
}

// take returns the causes of a master's failover, in their order: the fault that explains it best, unless an earlier failover had it, and
// the outages of the master's shard.
func (c *causeTracker) take(master, shard string) []Event {
	best, rank := Event{}, 0
	for _, f := range c.faults {
		if f.number <= c.lastUsed[master] {
			continue
		}
		r := 1 // of two equal ones, the latest counts
		switch {
		case f.Node == master:
			r = 3
		case f.Kind == EventFault:
			r = 2
		}
		if r >= rank {
			best, rank = f.Event, r
		}
	}
	if c.lastUsed == nil {
		c.lastUsed = map[string]int{}
	}
	c.lastUsed[master] = c.count
	var list []Event
	if rank > 0 {
		list = append(list, best)
	}
	if best.Kind != EventFault { // the end of one node explains one failover, while a split network may explain several
		c.faults = slices.DeleteFunc(c.faults, func(f numberedFault) bool { return f.Seq == best.Seq && f.Node == best.Node })
	}
	for _, o := range c.outages {
		if o.Fields["shard"] == shard {
			list = append(list, o)
		}
	}
	return list
}

// stageOfCause returns the stage with which a cause stands in a failover.
func stageOfCause(e Event) string {
	if e.Kind == EventOutage {
		return StageOutage
	}
	return StageFault
}

// waited returns how long a write had waited when an outage was noticed. That belongs to the outage.
func (e Event) waited() time.Duration {
	d, _ := time.ParseDuration(e.Fields["waited"]) // 0 when the event doesn't say it
	return d
}
