package sim

import (
	"slices"
	"strconv"
	"time"

	"redislab/node/resp"
)

// handover is a server's state for the commands FAILOVER and CLIENT PAUSE.
type handover struct {
	target      string // address of the replica that takes over, "" for none
	round       int    // tells the timeouts of two FAILOVER commands apart
	pausedUntil time.Time
}

// The messages of a handover.
type (
	ackRequest struct{} // the replica replies when it has applied everything before this message
	ack        struct{}
)

func (r *Redis) writesPaused() bool {
	return r.handover.target != "" || r.handover.pausedUntil.After(r.host.world.now)
}

func (r *Redis) handoverState() string {
	switch {
	case r.handover.target == "":
		return "no-failover"
	case r.IsMaster():
		return "waiting-for-sync"
	}
	return "failover-in-progress"
}

func parseMillis(s string) time.Duration {
	n, _ := strconv.Atoi(s)
	return time.Duration(n) * time.Millisecond
}

// pauseWrites runs CLIENT PAUSE with WRITE. A duration of 0 ends the pause.
func (r *Redis) pauseWrites(d time.Duration) {
	r.handover.pausedUntil = r.host.world.now.Add(d)
	r.host.After(d, r.runHeldCommands)
}

// runHeldCommands runs the commands that waited behind a PUBLISH.
func (r *Redis) runHeldCommands() {
	for _, c := range slices.Clone(r.clients) {
		s := c.Tag.(*clientSession)
		held := s.heldCommands
		s.heldCommands = nil
		for _, args := range held {
			r.Receive(c, args)
		}
	}
}

// failover runs FAILOVER ABORT, or FAILOVER TO host port TIMEOUT ms.
func (r *Redis) failover(args []string) resp.Value {
	h := &r.handover
	if args[1] == "ABORT" {
		r.abortHandover()
		return statusReply("OK")
	}
	i := slices.IndexFunc(r.replicas, func(c *Conn) bool { return c.remote == args[2]+":"+args[3] })
	if i < 0 || h.target != "" || !r.IsMaster() {
		return errorReply("ERR FAILOVER is not possible now")
	}
	h.target, h.round = r.replicas[i].remote, h.round+1
	r.replicas[i].Send(ackRequest{})
	round := h.round
	r.host.After(parseMillis(args[5]), func() {
		if h.round == round && r.IsMaster() { // there is no timeout once the server follows the target
			r.abortHandover()
		}
	})
	return statusReply("OK")
}

// handOver follows the target when it has caught up.
func (r *Redis) handOver(c *Conn) {
	if c.remote == r.handover.target && r.IsMaster() {
		r.follow(c.remote)
		r.connectToMaster()
	}
}

func (r *Redis) abortHandover() {
	if r.handover.target != "" {
		r.follow("")
		r.endHandover()
	}
}

func (r *Redis) endHandover() {
	if r.handover.target != "" {
		r.handover.target = ""
		r.host.After(0, r.runHeldCommands)
	}
}
