package view

import (
	"slices"
	"time"
)

// Failover is one failover of a watched master as the events show it, from its cause to the first write of clients on the new master. It
// may have been given up, or it may still be going on.
type Failover struct {
	Master string // the name the sentinels know it by
	Stages []Stage
	Done   bool // a new master was announced

	// SuspectedBefore has the nodes of a cluster that had lost the master while the others still reached it.
	SuspectedBefore []string `json:"suspected_before,omitempty"`
}

// Stage is one step of a failover.
type Stage struct {
	Name  string
	Node  string        // where it happened: a sentinel's ID, the broken node's, or a client's name
	At    time.Time     // on the lab's clock
	After time.Duration // since the first stage
	Text  string
	Seq   uint64 // of its event

	outageLeadTime time.Duration // of an outage: how long before the first stage it began
}

// The stages, in their usual order.
const (
	StageFault    = "fault"    // what the lab did to break it
	StageOutage   = "outage"   // a client's write failed
	StageSDown    = "s_down"   // a sentinel considers the master down
	StageODown    = "o_down"   // enough sentinels agree
	StageTry      = "try"      // a sentinel wants to lead the failover
	StageVote     = "vote"     // a sentinel has voted
	StageElected  = "elected"  // a sentinel has a majority and leads the failover
	StageSelected = "selected" // the leader has chosen a replica
	StagePromoted = "promoted" // the replica says that it is a master
	StageReconf   = "reconf"   // another replica follows the new master
	StageSwitch   = "switch"   // a sentinel gives clients the new address
	StageWrites   = "writes"   // a client writes again
	StageDemoted  = "demoted"  // the old master has come back and is told to follow
	StageAbort    = "abort"    // the attempt was given up
	StageBack     = "back"     // the master answers again: nothing had to be done
)

// Replaced reports whether the failover took place: a replica was promoted. Sentinels may not have announced it yet.
func (f Failover) Replaced() bool { return f.Done || f.hasStage(StagePromoted, "") }

// hasStage reports whether a node has reached a stage; "" stands for any node.
func (f Failover) hasStage(stage, node string) bool {
	return slices.ContainsFunc(f.Stages, func(s Stage) bool { return s.Name == stage && (node == "" || s.Node == node) })
}

// addOutageEnd adds the end of a client's outage, if that outage belongs to the failover.
func (f *Failover) addOutageEnd(e Event) {
	for _, s := range slices.Backward(f.Stages) {
		if s.Node == e.Node && (s.Name == StageOutage || s.Name == StageWrites) {
			if s.Name == StageOutage {
				f.addStage(StageWrites, e)
			}
			return
		}
	}
}

func (f *Failover) addStage(stage string, e Event) {
	s := Stage{Name: stage, Node: e.Node, At: e.At, Text: e.Text, Seq: e.Seq}
	if stage == StageOutage { // the time that the write had waited belongs to the outage
		waited, _ := time.ParseDuration(e.Fields["waited"]) // 0 when the event doesn't say it
		s.At = e.At.Add(-waited)
	}
	if len(f.Stages) > 0 {
		if first := f.Stages[0].At; s.At.Before(first) { // the write was under way when the fault came
			s.At, s.outageLeadTime = first, first.Sub(s.At)
		}
		s.After = s.At.Sub(f.Stages[0].At)
	}
	f.Stages = append(f.Stages, s)
}

// Outage returns the longest time for which a client's writes failed during the failover: when they began to fail, and when they worked
// again. While they still fail, lasts is true and back is the zero Stage. ok is false when no write failed. An outage counts in full, as in
// [LoadStatus], so out.At may be earlier than the first stage.
func (f Failover) Outage() (out, back Stage, lasts, ok bool) {
	open := map[string]Stage{} // by client
	for _, s := range f.Stages {
		switch s.Name {
		case StageOutage:
			if _, failing := open[s.Node]; !failing {
				s.At = s.At.Add(-s.outageLeadTime)
				open[s.Node] = s
			}
		case StageWrites:
			began, failing := open[s.Node]
			delete(open, s.Node)
			if failing && (!ok || s.At.Sub(began.At) > back.At.Sub(out.At)) {
				out, back, ok = began, s, true
			}
		}
	}
	for _, s := range f.Stages {
		if began, failing := open[s.Node]; failing {
			return began, Stage{}, true, true
		}
	}
	return out, back, false, ok
}

// First returns the first stage with the given name, or false if there is none.
func (f Failover) First(name string) (Stage, bool) {
	if i := slices.IndexFunc(f.Stages, func(s Stage) bool { return s.Name == name }); i >= 0 {
		return f.Stages[i], true
	}
	return Stage{}, false
}

// Between returns the time from the first stage named from to the first stage named to; false when either is missing.
func (f Failover) Between(from, to string) (time.Duration, bool) {
	a, ok := f.First(from)
	b, ok2 := f.First(to)
	return b.At.Sub(a.At), ok && ok2
}

// causeTracker keeps what may lead to the next failover: faults that nobody has repaired, and outages that still last.
type causeTracker struct {
	faults            []numberedFault
	outages           []Event
	lastFaultNumber   int
	lastFaultByMaster map[string]int // by the ID of a master, the number of the last fault that its failovers know
}

type numberedFault struct {
	Event
	number int
}

func (c *causeTracker) read(e Event) {
	switch e.Kind {
	case EventKilled, EventStopped, EventPaused, EventExited, EventFault:
		c.lastFaultNumber++
		c.faults = append(c.faults, numberedFault{e, c.lastFaultNumber})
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

// addCauses begins a master's failover with its causes, in their order: the fault that explains it best, unless an earlier failover had it, and
// the outages of the master's shard.
func (c *causeTracker) addCauses(to *Failover, master, shard string) {
	best, rank := Event{}, 0
	for _, f := range c.faults {
		if f.number <= c.lastFaultByMaster[master] {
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
	if c.lastFaultByMaster == nil {
		c.lastFaultByMaster = map[string]int{}
	}
	c.lastFaultByMaster[master] = c.lastFaultNumber
	if rank > 0 {
		to.addStage(StageFault, best)
	}
	if best.Kind != EventFault { // the end of one node explains one failover, while a split network may explain several
		c.faults = slices.DeleteFunc(c.faults, func(f numberedFault) bool { return f.Seq == best.Seq && f.Node == best.Node })
	}
	for _, o := range c.outages {
		if o.Fields["shard"] == shard {
			to.addStage(StageOutage, o)
		}
	}
}
