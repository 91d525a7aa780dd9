package view

import (
	"slices"
	"strings"
)

// stageNames lists the stages by Sentinel's events. Names that end in "*" are prefixes.
var stageNames = []struct{ event, stage string }{
	{"+odown", StageODown}, {"+try-failover", StageTry}, {"+vote-for-leader", StageVote}, {"+elected-leader", StageElected},
	{"+selected-slave", StageSelected}, {"+promoted-slave", StagePromoted}, {"+slave-reconf-done", StageReconf},
	{"+switch-master", StageSwitch}, {"+convert-to-slave", StageDemoted}, {"-failover-abort-*", StageAbort}, {"-odown", StageBack},
}

func stageOf(name string) string {
	for _, row := range stageNames {
		if prefix, some := strings.CutSuffix(row.event, "*"); row.event == name || some && strings.HasPrefix(name, prefix) {
			return row.stage
		}
	}
	return ""
}

// Failovers returns the failovers of a watched master that the events show, oldest first. A failover begins with the first s_down of a
// master that is lost (see [Condition]). If the master is running, s_down is only that sentinel's belief, and nothing is listed before
// o_down or an attempt.
func Failovers(events []Event, master string) []Failover {
	t := failoverReader{master: master, nodes: map[string]string{}}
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
	master    string
	failovers []*sentinelFailover
	causes    causeTracker      // of the next failover
	nodes     map[string]string // IDs of nodes, by address
	down      []Event           // the +sdown of each sentinel that considers a master down now
	voting    *sentinelFailover // the one that votes belong to: their events name no master
}

// sentinelFailover is the failover of the master at one address. Sentinels that were cut off may talk about it long after the next one has begun.
type sentinelFailover struct {
	Failover
	addr   string
	closed bool // the node answers again, or is the master again: later suspicions belong to a new story
}

func (t *failoverReader) read(e Event) {
	t.causes.read(e)
	switch e.Kind {
	case EventStarted:
		t.nodes[e.Fields["addr"]] = e.Node
	case EventKilled, EventStopped, EventExited:
		t.clearSDown(e.Node)
	case EventOutage:
		if f := lastMatch(t.failovers, func(f *sentinelFailover) bool { return !f.Done && !f.closed }); f != nil {
			f.add(StageOutage, e)
		}
	case EventWriting:
		for _, f := range t.failovers {
			f.addWrites(e)
		}
	case EventSentinel:
		t.readSentinel(e)
	}
}

// parsePayload returns the name and the address of the master that a sentinel's event is about, and the address of the other node in it, if
// any. The payload is "master NAME IP PORT", "slave ID IP PORT @ NAME IP PORT", or for +switch-master "NAME IP PORT IP PORT".
func parsePayload(e Event) (name, addr, other string) {
	w := strings.Fields(e.Fields["payload"])
	switch {
	case len(w) >= 8 && w[4] == "@":
		return w[5], joinHostPort(w[6], w[7]), joinHostPort(w[2], w[3])
	case len(w) >= 5 && e.Fields["name"] == "+switch-master":
		return w[0], joinHostPort(w[1], w[2]), joinHostPort(w[3], w[4])
	case len(w) >= 4 && w[0] == "master":
		return w[1], joinHostPort(w[2], w[3]), ""
	}
	return "", "", ""
}

func (t *failoverReader) readSentinel(e Event) {
	name, addr, other := parsePayload(e)
	kind, stage := e.Fields["name"], stageOf(e.Fields["name"])
	f := lastMatch(t.failovers, func(f *sentinelFailover) bool { return f.addr == addr })
	switch {
	case stage == StageVote && t.voting != nil:
		t.voting.add(stage, e)
	case name != t.master:
		if stage == StageTry {
			t.voting = nil
		}
	case kind == "+sdown" && other == "":
		t.readSDown(f, addr, e)
	case kind == "-sdown" && other == "", stage == StageBack:
		t.readRecovery(f, e)
	case stage == StageODown || stage == StageTry:
		if f == nil || f.closed || stage == StageTry && f.Replaced() {
			f = t.begin(addr, true)
		}
		f.add(stage, e)
		t.voting = f
	case stage == StageDemoted:
		if f = lastMatch(t.failovers, func(f *sentinelFailover) bool { return f.addr == other && f.Replaced() && !f.closed }); f != nil {
			f.add(stage, e)
		}
	case stage != "":
		t.readProgress(f, stage, other, e)
	}
}

// readSDown reads the +sdown of the master at addr. f is the latest story about that address, or nil.
func (t *failoverReader) readSDown(f *sentinelFailover, addr string, e Event) {
	switch open := f != nil && !f.closed && !f.hasStage(StageSwitch, e.Node); {
	case open && !f.Done:
		f.add(StageSDown, e)
	case !open && !e.isFalseAlarm():
		t.begin(addr, false).add(StageSDown, e)
	}
	t.clearSDown(e.Node)
	t.down = append(t.down, e)
}

// readRecovery ends a story without a failover when the master answers again. -odown alone doesn't show that: sentinels may have lost each other.
func (t *failoverReader) readRecovery(f *sentinelFailover, e Event) {
	answers := e.Fields["name"] == "-sdown"
	if answers {
		t.clearSDown(e.Node)
	}
	if f == nil || f.closed || f.Replaced() {
		return
	}
	f.closed = answers && (e.isFalseAlarm() || len(t.down) == 0)
	if (f.closed || !answers && !e.isRealFailure()) && f.Stages[len(f.Stages)-1].Name != StageBack {
		f.add(StageBack, e)
	}
}

// readProgress reads a later stage of an attempt. to is the address of the replica in the event.
func (t *failoverReader) readProgress(f *sentinelFailover, stage, to string, e Event) {
	own := lastMatch(t.failovers, func(o *sentinelFailover) bool { return f != nil && o.addr == f.addr && o.hasStage(StageTry, e.Node) })
	if stage == StageSwitch {
		t.clearSDown(e.Node)
		own = lastMatch(t.failovers, func(o *sentinelFailover) bool {
			return f != nil && o.addr == f.addr && o.Replaced() && !o.hasStage(StageSwitch, e.Node) && !o.closed
		})
	}
	if own != nil {
		f = own
	}
	if f == nil {
		return
	}
	if !f.Replaced() && (stage == StagePromoted || stage == StageSwitch) {
		f.closed = false // the master may have come back too late
		for _, old := range t.failovers {
			old.closed = old.closed || old.addr == to || old != f && old.addr == f.addr && !old.Replaced()
		}
	}
	f.add(stage, e)
	f.Done = f.Done || stage == StageSwitch
}

// begin starts a story with its causes. If suspicions have led to it, it has those too.
func (t *failoverReader) begin(addr string, suspected bool) *sentinelFailover {
	f := &sentinelFailover{Failover: Failover{Master: t.master}, addr: addr}
	for _, b := range t.causes.take(t.nodes[addr], "") {
		f.add(stageOfCause(b), b)
	}
	for _, e := range t.down {
		if _, about, _ := parsePayload(e); suspected && about == addr {
			f.add(StageSDown, e)
		}
	}
	t.failovers, t.voting = append(t.failovers, f), f
	return f
}

// clearSDown records that a sentinel no longer considers a master down.
func (t *failoverReader) clearSDown(sentinel string) {
	t.down = slices.DeleteFunc(t.down, func(e Event) bool { return e.Node == sentinel })
}
