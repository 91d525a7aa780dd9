package node

import (
	"redislab/node/resp"
	"redislab/node/version"
)

// Since this release, a client gets the reply to its command before the messages that the command causes.
const replyBeforePush = version.Redis72

// push sends the client a message that is not a reply. write must write one whole message.
func (c *client) push(write func(w *resp.Writer)) {
	n := c.n
	if c == n.current && c.executing() && n.speaks.Behaves(replyBeforePush) && !c.is(flagCloseNow) {
		if c.held == nil {
			n.caching.holding++
			n.caching.on = true // so that endCaching runs
		}
		w := resp.Writer{Proto: c.w.Proto, Buf: c.held}
		write(&w)
		c.held = w.Buf
	} else {
		mark := c.aside()
		write(&c.w)
		c.keep(mark)
	}
	c.pushed()
}

// releaseHeld sends the messages that have waited for the reply to the client's command.
func (c *client) releaseHeld() {
	if c.held == nil {
		return
	}
	mark, held := c.aside(), c.held
	c.held = nil
	c.n.caching.holding--
	c.w.Raw(held)
	c.keep(mark)
	c.pushed()
}
