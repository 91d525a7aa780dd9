package view

import (
	"cmp"
	"slices"
	"strings"

	"redislab/node/redis/event"
)

var stagesBySentinelEvent = map[string]string{
	event.ODown: StageODown, event.TryFailover: StageTry, event.VoteForLeader: StageVote, event.ElectedLeader: StageElected,
	event.SelectedReplica: StageSelected, event.PromotedReplica: StagePromoted, event.ReconfDone: StageReconf,
	event.SwitchMaster: StageSwitch, event.ConvertToReplica: StageDemoted, event.ODownEnd: StageBack,
}

func stageOfSentinelEvent(name string) string {
	if strings.HasPrefix(name, "-failover-abort-") {
		return StageAbort
	}
	return stagesBySentinelEvent[name]
}

// Failovers returns the failovers of a watched master that the events show, oldest first. A failover begins with the first s_down of a
// master that is lost (see [Condition]). If the master is running, s_down is only that sentinel's belief, and nothing is listed before
// o_down or an attempt.
func Failovers(events []Event, master string) []Failover {
	t := failoverReader{master: master, nodeIDsByAddr: map[string]string{}}
	for _, e := range events {
		t.read(e)
	}
	var out []Failover
	for _, f := range t.failovers {
		out = append(out, f.Failover)
	}
	return out
}

type failoverReader struct {
	master             string
	failovers          []*sentinelFailover
	causes             causeTracker      // of the next failover
	nodeIDsByAddr      map[string]string // IDs of nodes, by address
	sdownEvents        []Event           // the +sdown of each sentinel that considers a master down now
	failoverBeingVoted *sentinelFailover // the one that votes belong to: their events name no master
}

// sentinelFailover is the failover of the master at one address. Sentinels that were cut off may talk about it long after the next one has begun.
type sentinelFailover struct {
	Failover
	addr   string
	isOver bool // the node answers again, or is the master again: later suspicions belong to a new story
}

func (t *failoverReader) read(e Event) {
	t.causes.read(e)
	switch e.Kind {
	case EventStarted:
		t.nodeIDsByAddr[e.Fields["addr"]], t.nodeIDsByAddr[NamedAddr(e.Node, e.Fields["addr"])] = e.Node, e.Node
	case EventKilled, EventStopped, EventExited:
		t.clearSDown(e.Node)
	case EventOutage:
		if f := lastMatch(t.failovers, func(f *sentinelFailover) bool { return !f.Done && !f.isOver }); f != nil {
			f.addStage(StageOutage, e)
		}
	case EventWriting:
		for _, f := range t.failovers {
			f.addOutageEnd(e)
		}
	case EventSentinel:
		t.readSentinel(e)
	}
}

// parseSentinelPayload returns the name and the address of the master that a sentinel's event is about, and the address of the other node in it, if
// any. The payload is "master NAME IP PORT", "slave ID IP PORT @ NAME IP PORT", or for +switch-master "NAME IP PORT IP PORT".
func parseSentinelPayload(e Event) (name, addr, other string) {
	w := strings.Fields(e.Fields["payload"])
	switch {
	case len(w) >= 8 && w[4] == "@":
		return w[5], joinHostPort(w[6], w[7]), joinHostPort(w[2], w[3])
	case len(w) >= 5 && e.Fields["name"] == event.SwitchMaster:
		return w[0], joinHostPort(w[1], w[2]), joinHostPort(w[3], w[4])
	case len(w) >= 4 && w[0] == "master":
		return w[1], joinHostPort(w[2], w[3]), ""
	}
	return "", "", ""
}

func (t *failoverReader) readSentinel(e Event) {
	name, addr, other := parseSentinelPayload(e)
	kind, stage := e.Fields["name"], stageOfSentinelEvent(e.Fields["name"])
	f := lastMatch(t.failovers, func(f *sentinelFailover) bool { return f.addr == addr })
	switch {
	case stage == StageVote && t.failoverBeingVoted != nil:
		t.failoverBeingVoted.addStage(stage, e)
	case name != t.master:
		if stage == StageTry {
			t.failoverBeingVoted = nil
		}
	case kind == event.SDown && other == "":
		t.readSDown(f, addr, e)
	case kind == event.SDownEnd && other == "", stage == StageBack:
		t.readRecovery(f, e)
	case stage == StageODown || stage == StageTry:
		if f == nil || f.isOver || stage == StageTry && f.Replaced() {
			f = t.beginFailover(addr, true)
		}
		f.addStage(stage, e)
		t.failoverBeingVoted = f
	case stage == StageDemoted:
		if f = lastMatch(t.failovers, func(f *sentinelFailover) bool { return f.addr == other && f.Replaced() && !f.isOver }); f != nil {
			f.addStage(stage, e)
		}
	case stage != "":
		t.readProgress(f, stage, other, e)
	}
}

// readSDown reads the +sdown of the master at addr. f is the latest story about that address, or nil.
func (t *failoverReader) readSDown(f *sentinelFailover, addr string, e Event) {
	switch open := f != nil && !f.isOver && !f.hasStage(StageSwitch, e.Node); {
	case open && !f.Done:
		f.addStage(StageSDown, e)
	case !open && !e.isFalseAlarm():
		t.beginFailover(addr, false).addStage(StageSDown, e)
	}
	t.clearSDown(e.Node)
	t.sdownEvents = append(t.sdownEvents, e)
}

// readRecovery ends a story without a failover when the master answers again. -odown alone doesn't show that: sentinels may have lost each other.
func (t *failoverReader) readRecovery(f *sentinelFailover, e Event) {
	answers := e.Fields["name"] == event.SDownEnd
	if answers {
		t.clearSDown(e.Node)
	}
	if f == nil || f.isOver || f.Replaced() {
		return
	}
	if !f.hasStage(StageSDown, "") && !f.hasStage(StageODown, "") {
		return // a coordinated failover logs -sdown, although the master was never down
	}
	f.isOver = answers && (e.isFalseAlarm() || len(t.sdownEvents) == 0)
	if (f.isOver || !answers && !e.isRealFailure()) && f.Stages[len(f.Stages)-1].Name != StageBack {
		f.addStage(StageBack, e)
	}
}

// readProgress reads a later stage of an attempt. to is the address of the replica in the event.
func (t *failoverReader) readProgress(f *sentinelFailover, stage, to string, e Event) {
	own := lastMatch(t.failovers, func(o *sentinelFailover) bool { return f != nil && o.addr == f.addr && o.hasStage(StageTry, e.Node) })
	if stage == StageSwitch {
		t.clearSDown(e.Node)
		own = lastMatch(t.failovers, func(o *sentinelFailover) bool {
			return f != nil && o.addr == f.addr && o.Replaced() && !o.hasStage(StageSwitch, e.Node) && !o.isOver
		})
	}
	f = cmp.Or(own, f)
	if f == nil {
		return
	}
	if !f.Replaced() && (stage == StagePromoted || stage == StageSwitch) {
		f.isOver = false // the master may have come back too late
		for _, old := range t.failovers {
			old.isOver = old.isOver || old.addr == to || old != f && old.addr == f.addr && !old.Replaced()
		}
	}
	f.addStage(stage, e)
	f.Done = f.Done || stage == StageSwitch
}

// beginFailover starts a story with its causes. If suspicions have led to it, it has those too.
func (t *failoverReader) beginFailover(addr string, suspected bool) *sentinelFailover {
	f := &sentinelFailover{Failover: Failover{Master: t.master}, addr: addr}
	t.causes.addCauses(&f.Failover, t.nodeIDsByAddr[addr], "")
	for _, e := range t.sdownEvents {
		if _, about, _ := parseSentinelPayload(e); suspected && about == addr {
			f.addStage(StageSDown, e)
		}
	}
	t.failovers, t.failoverBeingVoted = append(t.failovers, f), f
	return f
}

// clearSDown records that a sentinel no longer considers a master down.
func (t *failoverReader) clearSDown(sentinel string) {
	t.sdownEvents = slices.DeleteFunc(t.sdownEvents, func(e Event) bool { return e.Node == sentinel })
}
