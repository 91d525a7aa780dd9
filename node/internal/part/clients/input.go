package clients

import (
	"slices"

	"redislab/node/engine/command"
	"redislab/node/engine/config"
	"redislab/node/internal/part/core"
	"redislab/node/redis/version"
)

// Feed implements transport.Client: it runs the complete commands in data and keeps the rest.
func (c *Client) Feed(data []byte) (lack int) {
	if c.HasFlag(FlagCloseNow) {
		return 0
	}
	c.LastActiveAt = c.reg.NowMs
	c.reg.Stats.InputBytes += int64(len(data))
	c.BytesIn += int64(len(data))
	c.reg.Stats.Reads++
	if c.HasFlag(FlagMaster) {
		c.reg.Replication.ApplyMasterStream(c, data)
		return 0
	}
	c.appendInput(data)
	c.UpdateMemoryAccount()
	return c.Reader.Lack()
}

// growQueryBuf grows the buffer to fit the argument that is being received, but not beyond 1 MB at a time: a client that
// merely announces a huge argument gets no memory for it.
func (c *Client) growQueryBuf() {
	const huge = 1 << 20
	c.QueryBuf = slices.Grow(c.QueryBuf, min(c.Reader.Lack(), huge))
}

func (c *Client) appendInput(data []byte) {
	if len(c.QueryBuf) > 0 || c.isInputStalled() {
		c.QueryBuf = append(c.QueryBuf, data...)
		if c.closeIfOverQueryLimit() {
			return
		}
		c.consumeBuffered()
		return
	}
	used := c.runCompleteCommands(data)
	if used < len(data) && !c.HasFlag(FlagCloseAfterReply|FlagCloseNow) {
		c.QueryBuf = append(c.QueryBuf, data[used:]...)
		c.growQueryBuf()
		c.closeIfOverQueryLimit()
	} else if c.Multi != nil && !c.HasFlag(FlagCloseNow) {
		c.closeIfOverQueryLimit()
	}
}

// isInputStalled reports whether input has to wait: the client is blocked or about to be closed, or a command of this batch
// froze the node.
func (c *Client) isInputStalled() bool {
	return c.reg.Host.Frozen() || c.Block != nil || c.HasFlag(FlagCloseAfterReply|FlagCloseNow|FlagPaused|FlagInDebugSession)
}

// maxRetainedInput is the largest buffer, in bytes, that a client keeps for input that arrives in pieces.
const maxRetainedInput = 64 << 10

// consumeBuffered processes input that had to wait.
func (c *Client) consumeBuffered() {
	used := c.runCompleteCommands(c.QueryBuf)
	if used > len(c.QueryBuf) {
		return // a client that these commands unblocked has killed this one
	}
	rest := copy(c.QueryBuf, c.QueryBuf[used:])
	c.QueryBuf = c.QueryBuf[:rest]
	if rest == 0 && cap(c.QueryBuf) > maxRetainedInput {
		c.QueryBuf = nil
		c.Reader.Release()
	}
}

// Since these releases, the commands of an open transaction count as input. The default version accepts them as Redis 7.0 does.
const queueCountsAsInputSince = version.Redis74 | version.Valkey80

// closeIfOverQueryLimit closes the client if its unparsed input exceeds client-query-buffer-limit, and reports whether it
// did.
func (c *Client) closeIfOverQueryLimit() bool {
	size := len(c.QueryBuf)
	if v := c.reg.Version; c.Multi != nil && v != version.All && v.Behaves(queueCountsAsInputSince) {
		size += c.Multi.argBytes
	}
	if int64(size) <= c.reg.QueryBufferLimit {
		return false
	}
	c.reg.Warnf("Closing client that reached max query buffer length: %s (qbuf initial bytes: %q)", c.LogLine(), c.QueryBuf[:min(64, len(c.QueryBuf))])
	c.reg.Stats.QueryLimitDisconnects++
	c.CloseAsync()
	return true
}

// runCompleteCommands runs the complete commands at the start of buf and returns their length.
func (c *Client) runCompleteCommands(buf []byte) (used int) {
	c.reg.LastCommandEnd = c.reg.Host.Since(c.reg.StartedAt)
	for used < len(buf) && !c.isInputStalled() {
		argv, size, err := c.Reader.Next(buf[used:])
		if err != nil {
			c.replyProtocolError(err, buf[used:])
			return len(buf)
		}
		if size == 0 {
			break
		}
		used += size
		if len(argv) > 0 {
			c.reg.Dispatcher.ProcessCommand(c, argv)
			if c.W.Len() > replyBufferSize || c.NeedsAuth() {
				c.checkOutputLimit()
			}
			continue
		}
		c.endReplySkip()
		if c.Replica != nil {
			c.Replica.MarkAlive() // a bare newline: the replica is alive, but still busy with its snapshot
		}
	}
	if c.W.Len() > 0 || c.HasFlag(FlagCloseAfterReply|FlagCloseNow) {
		c.MarkHasOutput()
	}
	return used
}

// maxOutputBeforeAuth is how many bytes of output may wait for a client that has not logged in. A client that exceeds it,
// by a long pipeline of refused commands, is closed, as in Redis with the fix of CVE-2025-21605.
const maxOutputBeforeAuth = 16 << 10

// outputLimit returns how much output may wait for the client.
func (c *Client) outputLimit() config.OutputLimit {
	if c.NeedsAuth() {
		beingWritten := int64(c.out.size) // the client may have read it before the transport reports that
		return config.OutputLimit{Hard: uint64(maxOutputBeforeAuth + 1 + c.outputBeforeReset + beingWritten)}
	}
	class := c.outputClass()
	limit := c.reg.OutputLimits[class]
	if class == 1 && limit.Hard != 0 {
		limit.Hard = max(limit.Hard, uint64(c.reg.Directives.Int("repl-backlog-size"))) // or a replica that resumes from the backlog would be cut off at once
	}
	limit.Hard = uint64(c.reg.LimitCappedByBounds(int64(limit.Hard), core.OutputLimitFactor))
	return limit
}

func (c *Client) replyProtocolError(err error, data []byte) {
	c.reg.Debugf("%s from client: %s. Query buffer: %q", err, c.LogLine(), data[:min(128, len(data))])
	mark := c.BeginReply()
	c.W.Error(command.ErrPrefix + err.Error())
	c.reg.Stats.ErrorReplies++
	c.reg.countError("ERR")
	c.UnmuteReplies()
	if c.IsReplica() {
		c.CloseReplicaThatGotReply(mark, "<unknown>")
	}
	c.Flags |= FlagCloseAfterReply
	c.MarkHasOutput()
}

// resumeInput processes what a client sent while it was blocked. The client must not be blocked any more.
func (c *Client) resumeInput() {
	c.LastActiveAt = c.reg.NowMs // its reply is about to be sent
	if len(c.QueryBuf) > 0 && !c.isInputStalled() {
		c.consumeBuffered()
	}
	c.UpdateMemoryAccount()
	c.MarkHasOutput()
}
