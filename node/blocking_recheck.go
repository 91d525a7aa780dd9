package node

import "time"

// pausedRecheck is how long a recheck is put off while writes are paused.
const pausedRecheck = 100 * time.Millisecond

// armRecheck makes the keys of a blocked client ready after some time, see Block.Recheck. It replaces the timer that the client had.
func (n *Node) armRecheck(c *client, after time.Duration) {
	b := c.block
	b.recheck.Stop()
	if after <= 0 {
		return
	}
	b.recheck = n.host.AfterFunc(after, func() {
		switch {
		case c.block != b:
		case n.pause.blocksExpiry(): // the command would write
			n.armRecheck(c, pausedRecheck)
		default:
			n.ready.add(b.db, b.keys.Keys[0])
		}
	})
}
