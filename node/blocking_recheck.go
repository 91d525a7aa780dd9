package node

import "time"

// recheckDelayWhilePaused is how long a recheck is put off while writes are paused.
const recheckDelayWhilePaused = 100 * time.Millisecond

// startRecheckTimer makes the keys of a blocked client ready after some time, see Block.Recheck. It replaces the timer that the client had.
func (n *Node) startRecheckTimer(c *client, after time.Duration) {
	b := c.block
	b.recheck.Stop()
	if after <= 0 {
		return
	}
	b.recheck = n.host.AfterFunc(after, func() {
		switch {
		case c.block != b:
		case n.pause.blocksExpiry(): // the command would write
			n.startRecheckTimer(c, recheckDelayWhilePaused)
		default:
			n.ready.add(b.db, b.keys.Keys[0])
		}
	})
}
