package node

import (
	"time"

	"redislab/node/host"
)

// The node is logically single-threaded: commands, timers and the pieces of a snapshot all run between enter and
// leave. Package host keeps the lock; this file has what the node does whenever the lock is taken or released.

func (n *Node) hooks() host.Hooks {
	return host.Hooks{Entered: n.entered, Leaving: n.leaving, Thawed: n.thawed, Ended: n.ended, Gone: n.gone, Crashed: n.crashed}
}

// enter takes the execution lock, waiting while the node is frozen. It returns false, without
// the lock, when the node has ended.
func (n *Node) enter() bool { return n.host.Enter() }

// leave serves the clients that the commands made ready, hands output to the transports and unlocks. It may be
// deferred.
func (n *Node) leave() {
	if wrong := recover(); wrong != nil {
		n.host.Unwind(wrong)
	}
	n.host.Leave()
}

// entered sets the time that everything sees until leave.
func (n *Node) entered(now time.Time) {
	n.now = now
	n.nowMs = now.UnixMilli()
	n.keysAhead = n.ahead().Milliseconds()
	n.ks.Now = n.nowMs + n.keysAhead
	n.lap = now.Sub(n.startedAt)
}

// ahead returns how far the time of the keys is ahead of the clock, see Config.Ahead.
func (n *Node) ahead() time.Duration {
	if n.cfg.Ahead == nil {
		return 0
	}
	return n.cfg.Ahead()
}

// leaving ends a batch of commands. What a client sent while it was blocked is processed here, not in Feed.
func (n *Node) leaving() {
	if n.crash != nil {
		return // a script caught the panic of its command: nothing it did after that may be kept
	}
	n.flushBatch()
	n.server.Collect()
	n.endCycle()
}

// flushBatch serves the clients that the commands made ready, writes the append-only file and notifies the
// transports.
func (n *Node) flushBatch() {
	if n.scripts.run == nil {
		n.settleBatch()
	}
	if n.aof.Pending() {
		n.timed(&n.stats.loop.aof, n.flushAOF)
	}
	if n.host.Ended() {
		return // no client may get a reply for changes that could not be saved
	}
	for i, c := range n.pending {
		c.queued = false
		n.pending[i] = nil
		c.t.Notify()
	}
	n.pending = n.pending[:0]
}

// settleBatch serves the clients that waited for what the commands did.
func (n *Node) settleBatch() {
	n.serveReady()
	n.servePaused()
	for len(n.resuming) > 0 {
		c := n.resuming[0]
		n.resuming = n.resuming[1:]
		c.resume()
		n.serveReady()
		n.servePaused()
	}
	n.resuming = nil
	if n.caching.on {
		n.broadcast()
	}
	for i := 0; i < len(n.pending); i++ { // drop may add more
		if c := n.pending[i]; c.is(flagCloseNow) {
			n.drop(c) // its connection may be closed already, so the next batch must not find it
		}
	}
}

// thawed queues the clients with input that arrived before a freeze and was not processed.
func (n *Node) thawed() {
	for _, c := range n.clients {
		if len(c.in) > 0 && !c.stalled() && !c.is(flagMaster) {
			n.resuming = append(n.resuming, c)
		}
	}
	n.server.Wake() // it held back output during the freeze
}

// ended closes everything that goroutines of the node may be blocked on.
func (n *Node) ended() {
	n.server.Close()
	if l := n.follower.link; l != nil && l.conn != nil {
		l.conn.Close()
	}
	if n.cluster != nil {
		n.cluster.closeDoors()
	}
	n.persist.closeSnapshot()
	n.targets.Close()
}

// gone closes the files that the node keeps open. It runs when no goroutine of the node is left.
func (n *Node) gone() {
	n.aof.Close()
	if n.cluster != nil {
		n.cluster.file.close()
	}
}
