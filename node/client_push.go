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
	if c == n.currentClient && c.isExecuting() && n.version.Behaves(replyBeforePushSince) && !c.hasFlag(flagCloseNow) {
		if c.deferredPushes == nil {
			n.tracking.clientsWithHeld++
			n.tracking.active = true // so that trackAfterCommand runs
		}
		w := resp.Writer{Proto: c.w.Proto, Buf: c.deferredPushes}
		write(&w)
		c.deferredPushes = w.Buf
	} else {
		mark := c.beginPush()
		write(&c.w)
		c.endPush(mark)
	}
	c.afterPush()
}

// flushHeldPushes sends the messages that have waited for the reply to the client's command.
func (c *client) flushHeldPushes() {
	if c.deferredPushes == nil {
		return
	}
	mark, held := c.beginPush(), c.deferredPushes
	c.deferredPushes = nil
	c.n.tracking.clientsWithHeld--
	c.w.Raw(held)
	c.endPush(mark)
	c.afterPush()
}
