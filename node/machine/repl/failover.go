package repl

import (
	"strings"

	"redislab/node/redis/event"
)

// FailoverState is how far a node has come with handing over to a replica (FAILOVER).
type FailoverState int

// The states of a failover.
const (
	FailoverNone    FailoverState = iota
	FailoverWaiting               // writes are paused until the replica has everything
	FailoverRunning               // the node follows the replica and asks it to take over
)

// String returns the state as INFO prints it.
func (s FailoverState) String() string {
	return [...]string{"no-failover", "waiting-for-sync", "failover-in-progress"}[s]
}

// failover is the current failover. The old master pauses writes and waits until the replica has caught up. Then it follows the replica,
// with a PSYNC that says FAILOVER, and the replica promotes itself. No acknowledged write is lost, unless force ends the wait early.
type failover struct {
	state    FailoverState
	target   Address // without a Host for any replica
	force    bool
	deadline int64 // 0 without a timeout
}

func (v *failover) targetName() string {
	if v.target.Host == "" {
		return "any replica"
	}
	return v.target.logString()
}

func (f *Follower) beginFailover(in Failover) {
	v := &f.failover
	*v = failover{state: FailoverWaiting, target: Address{in.Host, in.Port}, force: in.Force}
	f.log("FAILOVER requested to %s.", v.targetName())
	f.failoverEvent()
	f.emit(PauseWrites{})
	if in.Timeout > 0 {
		v.deadline = f.now + in.Timeout.Milliseconds()
	}
	f.checkFailover()
}

// checkFailover hands over when the replica has caught up or the timeout has passed.
func (f *Follower) checkFailover() {
	v := &f.failover
	if v.state != FailoverWaiting {
		return
	}
	for _, r := range f.node.Replicas() {
		wanted := v.target.Host == "" || strings.EqualFold(r.Host, v.target.Host) && r.Port == v.target.Port
		if wanted && r.Online && r.Offset == f.node.History().Offset {
			f.log("Failover target %s is synced, failing over.", r.logString())
			f.handOver(r.Address)
			return
		}
	}
	switch {
	case v.deadline == 0 || f.now < v.deadline:
	case v.force:
		f.log("FAILOVER to %s time out exceeded, failing over.", v.targetName())
		f.handOver(v.target)
	default:
		f.abortFailover("Replica never caught up before timeout")
	}
}

// handOver makes the node follow the target. The PSYNC of the handshake says FAILOVER.
func (f *Follower) handOver(target Address) {
	f.failover.state, f.failover.target = FailoverRunning, target
	f.failoverEvent()
	f.follow(target, true)
}

// abortFailover ends the failover; the node is a normal master again.
func (f *Follower) abortFailover(reason string) {
	f.log("FAILOVER to %s aborted: %s", f.failover.targetName(), reason)
	if f.failover.state == FailoverRunning {
		f.unfollow()
	}
	f.endFailover()
}

func (f *Follower) endFailover() {
	f.failover = failover{}
	f.failoverEvent()
	f.emit(ResumeWrites{})
}

func (f *Follower) failoverEvent() { f.emitEvent(event.Failover, "state", f.failover.state.String()) }
