package node

import (
	"slices"
	"time"

	"redislab/node/command"
	"redislab/node/host"
)

// pauseState is what keeps commands waiting: CLIENT PAUSE, and a failover for which writes have to stop.
type pauseState struct {
	pausesAll         bool  // CLIENT PAUSE ALL
	pausesWrites      bool  // CLIENT PAUSE WRITE
	endsAt            int64 // ms, the end of CLIENT PAUSE
	forFailover       bool  // writes are paused for a failover
	forSlots          bool  // writes are paused for the handover of an atomic slot migration
	timer             *host.Timer
	waiting           []*client
	deferredReadyKeys []watchKey // that became ready for commands that have to wait, see heldByPause
	released          bool       // the waiting commands are to be processed at the end of the batch
}

// hasClientPause reports whether CLIENT PAUSE is in effect.
func (p *pauseState) hasClientPause() bool { return p.pausesAll || p.pausesWrites }

// blocksExpiry reports whether no key may be deleted now: replicas would be told of it.
func (p *pauseState) blocksExpiry() bool { return p.hasClientPause() || p.forFailover || p.forSlots }

// blocks reports whether the client's command has to wait for the end of a pause.
func (p *pauseState) blocks(c *client, spec *command.Spec, flags command.Flags) bool {
	if !p.blocksExpiry() || c.hasFlag(flagReplica) {
		return false
	}
	if p.pausesAll {
		return true
	}
	if c.hasFlag(flagSlotImport) && !p.pausesWrites && !p.forFailover {
		return false // or two masters that swap slots would wait for each other
	}
	if spec.Name == "exec" && c.multi != nil {
		flags |= c.multi.combinedFlags
	}
	return flags&(command.Write|command.MayReplicate) != 0
}

// postpone keeps a command until the pause ends.
func (p *pauseState) postpone(c *client, argv [][]byte) {
	c.block = &blockState{waitsForUnpause: true, argv: copyArgs(argv)}
	c.flags |= flagPaused
	p.waiting = append(p.waiting, c)
}

// pauseClients starts or extends a pause. As in Redis, the later end and the stricter kind win.
func (n *Node) pauseClients(all bool, until int64) {
	active := n.pause.hasClientPause()
	if all {
		n.pause.pausesAll = true
	} else {
		n.pause.pausesWrites = true
	}
	if active && until < n.pause.endsAt {
		until = n.pause.endsAt
	}
	n.pause.endsAt = until
	n.pause.timer.Stop()
	n.pause.timer = n.host.AfterFunc(time.Duration(until-n.nowMs)*time.Millisecond, func() {
		if n.nowMs >= n.pause.endsAt {
			n.unpause()
		}
	})
}

func (n *Node) unpause() {
	n.pause.pausesAll, n.pause.pausesWrites, n.pause.endsAt = false, false, 0
	n.pause.release()
}

// endFailoverPause lets writes continue after a failover, unless CLIENT PAUSE still holds them back.
func (n *Node) endFailoverPause() {
	n.pause.forFailover = false
	if !n.pause.hasClientPause() {
		n.pause.release()
	}
}

// release lets the paused commands run at the end of this batch.
func (p *pauseState) release() { p.released = true }

// runPausedCommands processes the commands that waited for the end of a pause; another pause makes them wait again. One of the commands may
// freeze the node: the others then wait until that has ended too.
func (n *Node) runPausedCommands() {
	if !n.pause.released || n.host.Frozen() {
		return
	}
	n.pause.released = false
	for _, k := range n.pause.deferredReadyKeys {
		n.readyKeys.add(k.db, k.key)
	}
	n.pause.deferredReadyKeys = nil
	n.serveReadyKeys()
	for _, c := range slices.Clone(n.pause.waiting) {
		if c.block == nil {
			continue // an earlier client in the list has killed this one
		}
		argv := c.block.argv
		n.unblock(c)
		c.processCommand(argv)
		n.unblockedClients = append(n.unblockedClients, c)
		if n.host.Frozen() {
			n.pause.released = true
			return
		}
	}
	if master := n.replica.masterClient; master != nil {
		n.applyMasterStream(master, nil)
	}
}
