package node

import (
	"slices"
	"time"

	"redislab/node/command"
	"redislab/node/host"
)

// pauseState is what keeps commands waiting: CLIENT PAUSE, and a failover for which writes have to stop.
type pauseState struct {
	all      bool  // CLIENT PAUSE ALL
	writes   bool  // CLIENT PAUSE WRITE
	until    int64 // ms, the end of CLIENT PAUSE
	failover bool  // writes are paused for a failover
	timer    *host.Timer
	waiting  []*client
	keys     []watchKey // that became ready for commands that have to wait, see heldByPause
	released bool       // the waiting commands are to be processed at the end of the batch
}

// byClient reports whether CLIENT PAUSE is in effect.
func (p *pauseState) byClient() bool { return p.all || p.writes }

// blocksExpiry reports whether no key may be deleted now: replicas would be told of it.
func (p *pauseState) blocksExpiry() bool { return p.byClient() || p.failover }

// blocks reports whether the client's command has to wait for the end of a pause.
func (p *pauseState) blocks(c *client, spec *command.Spec, flags command.Flags) bool {
	if !p.blocksExpiry() || c.is(flagReplica) {
		return false
	}
	if p.all {
		return true
	}
	if spec.Name == "exec" && c.multi != nil {
		flags |= c.multi.flags
	}
	return flags&(command.Write|command.MayReplicate) != 0
}

// postpone keeps a command until the pause ends.
func (p *pauseState) postpone(c *client, argv [][]byte) {
	c.block = &blockState{paused: true, argv: copyArgs(argv)}
	c.flags |= flagPaused
	p.waiting = append(p.waiting, c)
}

// pauseClients starts or extends a pause. As in Redis, the later end and the stricter kind win.
func (n *Node) pauseClients(all bool, until int64) {
	active := n.pause.byClient()
	if all {
		n.pause.all = true
	} else {
		n.pause.writes = true
	}
	if active && until < n.pause.until {
		until = n.pause.until
	}
	n.pause.until = until
	n.pause.timer.Stop()
	n.pause.timer = n.host.AfterFunc(time.Duration(until-n.nowMs)*time.Millisecond, func() {
		if n.nowMs >= n.pause.until {
			n.unpause()
		}
	})
}

func (n *Node) unpause() {
	n.pause.all, n.pause.writes, n.pause.until = false, false, 0
	n.pause.release()
}

// endFailoverPause lets writes continue after a failover, unless CLIENT PAUSE still holds them back.
func (n *Node) endFailoverPause() {
	n.pause.failover = false
	if !n.pause.byClient() {
		n.pause.release()
	}
}

// release lets the paused commands run at the end of this batch.
func (p *pauseState) release() { p.released = true }

// servePaused processes the commands that waited for the end of a pause; another pause makes them wait again. One of the commands may
// freeze the node: the others then wait until that has ended too.
func (n *Node) servePaused() {
	if !n.pause.released || n.host.Frozen() {
		return
	}
	n.pause.released = false
	for _, k := range n.pause.keys {
		n.ready.add(k.db, k.key)
	}
	n.pause.keys = nil
	n.serveReadyKeys()
	for _, c := range slices.Clone(n.pause.waiting) {
		if c.block == nil {
			continue // an earlier client in the list has killed this one
		}
		argv := c.block.argv
		n.unblock(c)
		c.process(argv)
		n.resuming = append(n.resuming, c)
		if n.host.Frozen() {
			n.pause.released = true
			return
		}
	}
	if master := n.replica.client; master != nil {
		n.masterInput(master, nil)
	}
}
