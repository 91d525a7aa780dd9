package clients

import (
	"redislab/node/engine/command"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// Since this release, a client gets the reply to its command before the messages that the command causes.
const ReplyBeforePushSince = version.Redis72

// Push sends the client a message that is not a reply. write must write one whole message.
func (c *Client) Push(write func(w *resp.Writer)) {
	reg := c.reg
	if c == reg.Current && c.isExecuting() && reg.Version.Behaves(ReplyBeforePushSince) && !c.HasFlag(FlagCloseNow) {
		if c.deferredPushes == nil {
			reg.tracking.clientsWithHeld++
			reg.tracking.active = true // so that TrackAfterCommand runs
		}
		w := resp.Writer{Proto: c.W.Proto, Buf: c.deferredPushes}
		write(&w)
		c.deferredPushes = w.Buf
	} else {
		mark := c.beginPush()
		write(&c.W)
		c.endPush(mark)
	}
	c.AfterPush()
}

// FlushHeldPushes sends the messages that have waited for the reply to the client's command.
func (c *Client) FlushHeldPushes() {
	if c.deferredPushes == nil {
		return
	}
	mark, held := c.beginPush(), c.deferredPushes
	c.deferredPushes = nil
	c.reg.tracking.clientsWithHeld--
	c.W.Raw(held)
	c.endPush(mark)
	c.AfterPush()
}

// ReplyRedirect replies with the error from route. EXEC ends its transaction at once; another command in a transaction
// makes the later EXEC fail.
func (c *Client) ReplyRedirect(spec *command.Spec, text string) {
	switch {
	case spec.Name == "exec":
		c.reg.discard(c)
	case c.Multi != nil:
		c.Flags |= FlagDirtyExec
	}
	c.W.Error(text)
}

// Reject replies with an error. Inside MULTI, it makes the later EXEC fail. A rejected EXEC ends its transaction and replies EXECABORT,
// even outside MULTI. spec is nil for an unknown command.
func (c *Client) Reject(spec *command.Spec, argv [][]byte, text string) bool {
	if spec == nil || spec.Name != "exec" {
		if c.Multi != nil {
			c.failTransaction(FlagDirtyExec)
		}
		c.W.Error(text)
		return false
	}
	c.reg.discard(c)
	c.W.Error(command.ExecAbortBecause(text))
	c.reg.FeedMonitors(c, spec, argv) // the monitors have seen the MULTI
	return false
}

// CloseReplicaThatGotReply closes the connection to a replica that got a reply, because the replica would take the reply for part of the stream.
func (c *Client) CloseReplicaThatGotReply(mark resp.Mark, command string) {
	if c.W.Mark() > mark {
		c.reg.Warnf("Replica generated a reply to command '%s', disconnecting it: %s", command, c.LogLine())
		c.CloseAsync()
	}
}

// BeginReply must be called before a command may reply. Its result goes to AfterReply afterwards.
func (c *Client) BeginReply() (mark resp.Mark) {
	if c.HasFlag(FlagReplyOff | flagReplySkip) {
		c.MuteReplies()
	}
	return c.W.Mark()
}

// AfterReply counts error replies and applies CLIENT REPLY.
func (c *Client) AfterReply(mark resp.Mark) {
	if text, failed := c.ErrorReplyAt(mark); failed {
		c.reg.RecordError(text)
		if c.HasFlag(FlagSlotImport) {
			c.reg.Cluster.OnImportError(c, text)
		}
	}
	c.UnmuteReplies()
	c.endReplySkip()
}

// endReplySkip must be called after each command, even an empty one: CLIENT REPLY SKIP applies only to the next command.
func (c *Client) endReplySkip() {
	c.Flags &^= flagReplySkip
	if c.HasFlag(flagReplySkipNext) {
		c.Flags = c.Flags&^flagReplySkipNext | flagReplySkip
	}
}

// ErrorReplyAt returns the text of the reply that was written at mark, if that is an error.
func (c *Client) ErrorReplyAt(mark resp.Mark) (text []byte, failed bool) {
	if reply := c.W.Since(mark); len(reply) > 0 && reply[0] == '-' {
		return reply[1:], true
	}
	return nil, false
}

// MuteReplies starts to drop output for CLIENT REPLY, even in the middle of a reply. unmute ends that.
func (c *Client) MuteReplies() {
	if !c.ReplyMuted {
		c.ReplyMuted, c.MuteMark = true, c.W.Mark()
	}
}

func (c *Client) UnmuteReplies() {
	if c.ReplyMuted {
		c.W.Truncate(c.MuteMark)
		c.ReplyMuted = false
		c.W.Raw(c.pushesWhileMuted)
		c.pushesWhileMuted = nil
	}
}

// beginPush must be called before a confirmation or a message is written. Its result goes to endPush afterwards. Confirmations and messages are
// pushed: they are not replies, so CLIENT REPLY does not drop them.
func (c *Client) beginPush() (mark resp.Mark) {
	c.writingPush = true
	return c.W.Mark()
}

func (c *Client) endPush(mark resp.Mark) {
	c.writingPush = false
	if c.ReplyMuted {
		c.pushesWhileMuted = append(c.pushesWhileMuted, c.W.Since(mark)...)
	}
}
