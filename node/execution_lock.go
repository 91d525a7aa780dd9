package node

import (
	"redislab/node/io/host"
)

// The node is logically single-threaded: commands, timers and the pieces of a snapshot all run between Enter and
// Leave. Package host keeps the lock; this file has what the node does whenever the lock is taken or released.

func (n *Node) hostHooks() host.Hooks {
	return host.Hooks{Entered: n.env.OnEnter, Leaving: n.onLeave, Thawed: n.clients.OnThaw, Ended: n.onEnd, Gone: n.closeFiles, Crashed: n.handlePanic}
}

// onLeave ends a batch of commands. What a client sent while it was blocked is processed here, not in Feed.
func (n *Node) onLeave() {
	if n.crash != nil {
		return // a script caught the panic of its command: nothing it did after that may be kept
	}
	n.dispatcher.FlushBatch()
	n.env.Transport.EndBatch()
	n.env.RecordLoopCycle()
}

// onEnd closes everything that goroutines of the node may be blocked on.
func (n *Node) onEnd() {
	n.env.Transport.Close()
	n.replication.Close()
	n.cluster.CloseListeners()
	n.disk.CloseSnapshot()
	n.migrator.Pool.Close()
}

// closeFiles closes the files that the node keeps open. It runs when no goroutine of the node is left.
func (n *Node) closeFiles() {
	n.disk.AOF.Close()
	n.cluster.CloseNodesConf()
}
