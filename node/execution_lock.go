package node

import (
	"time"

	"redislab/node/host"
)

// The node is logically single-threaded: commands, timers and the pieces of a snapshot all run between enter and
// leave. Package host keeps the lock; this file has what the node does whenever the lock is taken or released.

func (n *Node) hostHooks() host.Hooks {
	return host.Hooks{Entered: n.onEnter, Leaving: n.onLeave, Thawed: n.onThaw, Ended: n.onEnd, Gone: n.closeFiles, Crashed: n.handlePanic}
}

// enter takes the execution lock, waiting while the node is frozen. It returns false, without
// the lock, when the node has ended.
func (n *Node) enter() bool { return n.host.Enter() }

// leave serves the clients that the commands made ready, hands output to the transports and unlocks. It may be
// deferred.
func (n *Node) leave() {
	if panicValue := recover(); panicValue != nil {
		n.host.Unwind(panicValue)
	}
	n.host.Leave()
}

// onEnter sets the time that everything sees until leave.
func (n *Node) onEnter(now time.Time) {
	n.now = now
	n.nowMs = now.UnixMilli()
	n.keyClockOffsetMs = n.keyClockOffset().Milliseconds()
	n.ks.Now = n.nowMs + n.keyClockOffsetMs
	if e := n.cfg.embedded; e != nil {
		n.ks.Now = e.keyTime()
	}
	n.lastCommandEnd = now.Sub(n.startedAt)
}

// keyClockOffset returns how far the time of the keys is ahead of the clock, see Config.Ahead.
func (n *Node) keyClockOffset() time.Duration {
	if n.cfg.Ahead == nil {
		return 0
	}
	return n.cfg.Ahead()
}

// onLeave ends a batch of commands. What a client sent while it was blocked is processed here, not in Feed.
func (n *Node) onLeave() {
	if n.crash != nil {
		return // a script caught the panic of its command: nothing it did after that may be kept
	}
	n.flushBatch()
	n.server.EndBatch()
	n.recordLoopCycle()
}

// flushBatch serves the clients that the commands made ready, writes the append-only file and notifies the
// transports.
func (n *Node) flushBatch() {
	if n.scripts.currentRun == nil {
		n.serveWaitingClients()
	}
	if n.aof.Pending() {
		n.addElapsedTime(&n.stats.loop.aofTime, n.flushAOF)
	}
	if n.host.Ended() {
		return // no client may get a reply for changes that could not be saved
	}
	for i := 0; i < len(n.clientsWithOutput); i++ { // Notify may add clients
		c := n.clientsWithOutput[i]
		c.inOutputQueue = false
		n.clientsWithOutput[i] = nil
		c.t.Notify()
	}
	n.clientsWithOutput = n.clientsWithOutput[:0]
}

// serveWaitingClients serves the clients that waited for what the commands did.
func (n *Node) serveWaitingClients() {
	n.serveReadyKeys()
	n.runPausedCommands()
	for len(n.unblockedClients) > 0 {
		c := n.unblockedClients[0]
		n.unblockedClients = n.unblockedClients[1:]
		c.resumeInput()
		n.serveReadyKeys()
		n.runPausedCommands()
	}
	n.unblockedClients = nil
	if n.tracking.active {
		n.broadcastInvalidations()
	}
	for i := 0; i < len(n.clientsWithOutput); i++ { // drop may add more
		if c := n.clientsWithOutput[i]; c.hasFlag(flagCloseNow) {
			n.removeClient(c) // its connection may be closed already, so the next batch must not find it
		}
	}
}

// onThaw queues the clients with input that arrived before a freeze and was not processed.
func (n *Node) onThaw() {
	for _, c := range n.clients {
		if len(c.queryBuf) > 0 && !c.isInputStalled() && !c.hasFlag(flagMaster) {
			n.unblockedClients = append(n.unblockedClients, c)
		}
	}
	n.server.Wake() // it held back output during the freeze
}

// onEnd closes everything that goroutines of the node may be blocked on.
func (n *Node) onEnd() {
	n.server.Close()
	if l := n.replica.link; l != nil && l.conn != nil {
		l.conn.Close()
	}
	if n.cluster != nil {
		n.cluster.closeListeners()
	}
	n.saveState.closeSnapshot()
	n.migratePool.Close()
}

// closeFiles closes the files that the node keeps open. It runs when no goroutine of the node is left.
func (n *Node) closeFiles() {
	n.aof.Close()
	if n.cluster != nil {
		n.cluster.file.close()
	}
}
