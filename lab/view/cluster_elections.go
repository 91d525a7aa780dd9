package view

import (
	"cmp"
	"slices"

	"redislab/node/redis/event"
)

// The stages that only elections in a cluster have. The others are the same as in Sentinel's failovers: fault, outage, try (the replica
// asks for votes), vote, elected, writes, back, and demoted.
const (
	StagePFail   = "pfail"   // a node gets no answer from the master
	StageFail    = "fail"    // a node knows that most masters get no answer either
	StageManual  = "manual"  // somebody sent CLUSTER FAILOVER
	StageDelay   = "delay"   // a replica will soon stand for election
	StageRefused = "refused" // a master refuses to vote for the replica
	StageStuck   = "stuck"   // the replica cannot stand for election, or was not elected
)

// Elections returns the failovers of a cluster's masters that the events show, oldest first. Failover.Master is the ID of the node that
// is replaced. A failover that led to nothing, because there was no replica or no majority, is not Done. A failover begins with the first
// "fail?" about a master that is lost (see [Condition]). If the master is running, "fail?" is only that node's belief, and nothing is
// listed before "fail".
func Elections(events []Event) []Failover {
	r := electionReader{masterByReplica: map[string]string{}, shardByMaster: map[string]string{}}
	for _, e := range events {
		r.read(e)
	}
	var out []Failover
	for _, f := range r.elections {
		out = append(out, f.Failover)
	}
	return out
}

type electionReader struct {
	elections       []*election
	causes          causeTracker      // of the next election
	suspicions      []Event           // the suspicions about running masters that nodes have now
	masterByReplica map[string]string // by the ID of a replica: the master that it wants to replace
	shardByMaster   map[string]string // by the ID of a master that won an election: the shard that it took over, as in the events of clients
}

type election struct {
	Failover
	shard  string // the shard whose writes failed, as in the events of clients
	isOver bool   // later events about the same master belong to a new election
}

func (r *electionReader) read(e Event) {
	r.causes.read(e)
	switch e.Kind {
	case EventOutage:
		if f := lastMatch(r.elections, func(f *election) bool { return !f.Done && !f.isOver && f.shard == e.Fields["shard"] }); f != nil {
			f.addStage(StageOutage, e)
		}
	case EventWriting:
		for _, f := range r.elections {
			if f.shard == e.Fields["shard"] {
				f.addOutageEnd(e)
			}
		}
	case EventKilled, EventStopped, EventExited:
		r.suspicions = slices.DeleteFunc(r.suspicions, func(b Event) bool { return b.Node == e.Node })
	case event.ClusterPFail, event.ClusterFail, event.ClusterBack:
		r.readHealth(e)
	case event.ClusterVote, event.ClusterRefused: // a request may arrive long after its election, when a link is healed
		if f := lastMatch(r.elections, func(f *election) bool { return f.Master == r.masterByReplica[e.Fields["node"]] }); f != nil {
			f.addStage(map[string]string{event.ClusterVote: StageVote, event.ClusterRefused: StageRefused}[e.Kind], e)
		}
	case event.ClusterFollow:
		if f := lastMatch(r.elections, func(f *election) bool { return f.Master == e.Node && f.Done }); f != nil {
			f.addStage(StageDemoted, e)
		}
	default:
		r.readReplica(e)
	}
}

// readHealth reads an event in which a node considers another one down, or up again. For each stage, a node counts once.
func (r *electionReader) readHealth(e Event) {
	if e.Fields["role"] != string(Master) {
		return
	}
	master := e.Fields["node"]
	f := lastMatch(r.elections, func(f *election) bool { return f.Master == master })
	open := f != nil && !f.isOver
	switch {
	case e.Kind == event.ClusterBack:
		r.suspicions = slices.DeleteFunc(r.suspicions, func(b Event) bool { return b.Node == e.Node && b.Fields["node"] == master })
		if f != nil && !e.isRealFailure() { // the first node to say so ends the election, but the others still belong to it
			f.addStageOnce(StageBack, e)
			f.isOver = f.isOver || !f.Done
		}
	case e.isFalseAlarm() && e.Fields["by"] != "": // hearsay, which may have waited on a cut link
		if open && e.Kind == event.ClusterFail {
			f.addStageOnce(StageFail, e)
		}
	case e.Kind == event.ClusterFail:
		f = r.openElection(master)
		for _, b := range r.suspicions {
			if !open && b.Fields["node"] == master {
				f.addStageOnce(StagePFail, b)
			}
		}
		f.addStageOnce(StageFail, e)
	case e.isFalseAlarm():
		r.suspicions = append(r.suspicions, e)
	default:
		e.Node = cmp.Or(e.Fields["by"], e.Node)
		if f = r.openElection(master); !f.hasStage(StageFail, e.Node) { // otherwise its report has arrived late
			f.addStageOnce(StagePFail, e)
		}
		for _, b := range r.suspicions {
			if !open && b.Fields["node"] == master {
				f.SuspectedBefore = append(f.SuspectedBefore, b.Node)
			}
		}
	}
}

func (f *election) addStageOnce(stage string, e Event) {
	if !f.hasStage(stage, e.Node) {
		f.addStage(stage, e)
	}
}

// readReplica reads an event of a replica that wants to become master.
func (r *electionReader) readReplica(e Event) {
	stages := map[string]string{
		event.ClusterManual: StageManual, event.ClusterDelay: StageDelay, event.ClusterElection: StageTry,
		event.ClusterStuck: StageStuck, event.ClusterWon: StageElected,
	}
	stage := stages[e.Kind]
	if stage == "" {
		return
	}
	master := e.Fields["master"]
	if e.Kind != event.ClusterManual {
		master = cmp.Or(master, r.masterByReplica[e.Node])
	}
	if master == "" { // the event is a master's: a replica asks it to pause for a moment
		return
	}
	r.masterByReplica[e.Node] = master
	f := lastMatch(r.elections, func(f *election) bool { return f.Master == master })
	switch {
	case stage == StageStuck && f == nil:
		return
	case stage == StageElected && f != nil && f.hasStage(StageElected, ""): // a second replica has won too
		f.isOver = true
		f = r.openElection(master)
	case stage == StageStuck, stage == StageElected && f != nil: // the master may have come back too late
	default:
		f = r.openElection(master)
	}
	f.addStage(stage, e)
	if e.Kind == event.ClusterWon || e.Fields["state"] == "takeover" {
		f.Done, f.isOver = true, false
		r.shardByMaster[e.Node] = f.shard
		for _, old := range r.elections {
			old.isOver = old.isOver || old.Master == e.Node // it can be replaced again
		}
	}
}

// openElection returns the latest election about a master, unless it is over. Otherwise it returns a new one, which begins with the faults and
// outages before it.
func (r *electionReader) openElection(master string) *election {
	if f := lastMatch(r.elections, func(f *election) bool { return f.Master == master && !f.isOver }); f != nil {
		return f
	}
	f := &election{Failover: Failover{Master: master}, shard: cmp.Or(r.shardByMaster[master], master)}
	r.causes.addCauses(&f.Failover, master, f.shard)
	r.elections = append(r.elections, f)
	return f
}

// lastMatch returns the last element for which match returns true, or nil.
func lastMatch[T any](list []*T, match func(*T) bool) *T {
	for _, x := range slices.Backward(list) {
		if match(x) {
			return x
		}
	}
	return nil
}
