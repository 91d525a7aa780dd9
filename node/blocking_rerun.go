package node

import (
	"slices"
	"time"

	"redislab/node/command"
	"redislab/node/version"
)

// rerunOnWakeSince is the release since which a woken command starts over. It has to pass the checks again, and it counts as a call only when
// its wait has ended.
const rerunOnWakeSince = version.Redis72

// refusalOnWake returns the error for a woken command that may not run any more, "" if it may.
func (n *Node) refusalOnWake(c *client, b *blockState) string {
	if !n.version.Behaves(rerunOnWakeSince) || n.loading.active {
		return ""
	}
	refusal := n.accessRefusal(c, b.spec, b.argv)
	if refusal == "" && n.cluster != nil {
		if b.afterAsking {
			c.flags |= flagAsking
		}
		refusal = n.clusterRouteError(c, b.spec, b.argv, b.spec.Flags)
		c.flags &^= flagAsking
	}
	if refusal == "" {
		refusal = n.stateRefusal(c, b.spec, b.argv, b.spec.Flags)
	}
	return refusal
}

// heldByPause reports whether a pause holds back a woken command. The key then becomes ready again when the pause ends.
func (n *Node) heldByPause(c *client, k watchKey) bool {
	spec := c.block.spec
	if !n.version.Behaves(rerunOnWakeSince) || !n.pause.blocks(c, spec, spec.Flags) {
		return false
	}
	if !slices.Contains(n.pause.deferredReadyKeys, k) {
		n.pause.deferredReadyKeys = append(n.pause.deferredReadyKeys, k)
	}
	return true
}

// requeueBlockedClient moves a client that was woken for nothing to the back of the queues of its other keys. The queue of ready keeps its order, because all
// clients in it are woken in turn.
func (n *Node) requeueBlockedClient(c *client, ready watchKey) {
	if !n.version.Behaves(rerunOnWakeSince) {
		return
	}
	for _, key := range c.block.keyWait.Keys {
		if k := (watchKey{ready.db, key}); k != ready {
			n.blockedClients.byKey[k] = append(removeClient(n.blockedClients.byKey[k], c), c)
		}
	}
}

// recordBlockedCall keeps the time of a command that waits, and counts a woken one that has replied. It reports whether the command is one of
// these.
func (n *Node) recordBlockedCall(c *client, spec *command.Spec, argv [][]byte, took time.Duration, failed bool) bool {
	switch b := c.block; {
	case !n.version.Behaves(rerunOnWakeSince):
		return false
	case b == nil: // blockOnKeys keeps the time
	case b.waitsForAcks:
		b.spec, b.argv, b.runTime = spec, copyArgs(argv), took
	case b.keyWait == nil:
		return false
	default:
		b.runTime += took
		if c.ctx.Blocked == nil {
			n.recordUnblockedCall(c, b, false)
			if failed && b.spec != nil {
				n.cmdStats[b.spec.ID].failed++
			}
		}
	}
	return true
}

// recordUnblockedCall counts the command whose wait b has ended, unless the version has counted it at its start.
func (n *Node) recordUnblockedCall(c *client, b *blockState, endedByError bool) {
	if b.spec == nil || !n.version.Behaves(rerunOnWakeSince) {
		return
	}
	st := &n.cmdStats[b.spec.ID]
	st.calls++
	st.usec += b.runTime.Microseconds()
	if endedByError && n.version.Behaves(version.Valkey91) {
		st.rejected++
	} else if endedByError {
		st.failed++
	}
	n.stats.commands++
	n.recordCallTime(c, b.spec, b.argv, b.runTime)
}

// recheckDelayWhilePaused is how long a recheck is put off while writes are paused.
const recheckDelayWhilePaused = 100 * time.Millisecond

// startRecheckTimer makes the keys of a blocked client ready after some time, see Block.Recheck. It replaces the timer that the client had.
func (n *Node) startRecheckTimer(c *client, after time.Duration) {
	b := c.block
	b.recheckTimer.Stop()
	if after <= 0 {
		return
	}
	b.recheckTimer = n.host.AfterFunc(after, func() {
		switch {
		case c.block != b:
		case n.pause.blocksExpiry(): // the command would write
			n.startRecheckTimer(c, recheckDelayWhilePaused)
		default:
			n.readyKeys.add(b.db, b.keyWait.Keys[0])
		}
	})
}
