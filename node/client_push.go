package node

import (
	"redislab/node/resp"
	"redislab/node/version"
)

// Since this release, a client gets the reply to its command before the messages that the command causes.
const replyBeforePushSince = version.Redis72

// push sends the client a message that is not a reply. write must write one whole message.
func (c *client) push(write func(w *resp.Writer)) {
	n := c.n
	if c == n.current && c.executing() && n.version.Behaves(replyBeforePushSince) && !c.is(flagCloseNow) {
		if c.heldPushes == nil {
			n.tracking.clientsWithHeld++
			n.tracking.active = true // so that trackAfterCommand runs
		}
		w := resp.Writer{Proto: c.w.Proto, Buf: c.heldPushes}
		write(&w)
		c.heldPushes = w.Buf
	} else {
		mark := c.beginPush()
		write(&c.w)
		c.endPush(mark)
	}
	c.afterPush()
}

// flushHeldPushes sends the messages that have waited for the reply to the client's command.
func (c *client) flushHeldPushes() {
	if c.heldPushes == nil {
		return
	}
	mark, held := c.beginPush(), c.heldPushes
	c.heldPushes = nil
	c.n.tracking.clientsWithHeld--
	c.w.Raw(held)
	c.endPush(mark)
	c.afterPush()
}
