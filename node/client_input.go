package node

import (
	"slices"

	"redislab/node/command"
	"redislab/node/config"
	"redislab/node/version"
)

// Feed implements transport.Client: it runs the complete commands in data and keeps the rest.
func (c *client) Feed(data []byte) (lack int) {
	if c.hasFlag(flagCloseNow) {
		return 0
	}
	c.lastActiveAt = c.n.nowMs
	c.n.stats.inputBytes += int64(len(data))
	c.bytesIn += int64(len(data))
	c.n.stats.reads++
	if c.hasFlag(flagMaster) {
		c.n.applyMasterStream(c, data)
		return 0
	}
	c.appendInput(data)
	c.updateMemoryAccount()
	return c.reader.Lack()
}

// growQueryBuf grows the buffer to fit the argument that is being received, but not beyond 1 MB at a time: a client that
// merely announces a huge argument gets no memory for it.
func (c *client) growQueryBuf() {
	const huge = 1 << 20
	c.queryBuf = slices.Grow(c.queryBuf, min(c.reader.Lack(), huge))
}

func (c *client) appendInput(data []byte) {
	if len(c.queryBuf) > 0 || c.isInputStalled() {
		c.queryBuf = append(c.queryBuf, data...)
		if c.closeIfOverQueryLimit() {
			return
		}
		c.consumeBuffered()
		return
	}
	used := c.runCompleteCommands(data)
	if used < len(data) && !c.hasFlag(flagCloseAfterReply|flagCloseNow) {
		c.queryBuf = append(c.queryBuf, data[used:]...)
		c.growQueryBuf()
		c.closeIfOverQueryLimit()
	} else if c.multi != nil && !c.hasFlag(flagCloseNow) {
		c.closeIfOverQueryLimit()
	}
}

// isInputStalled reports whether input has to wait: the client is blocked or about to be closed, or a command of this batch
// froze the node.
func (c *client) isInputStalled() bool {
	return c.n.host.Frozen() || c.block != nil || c.hasFlag(flagCloseAfterReply|flagCloseNow|flagPaused|flagInDebugSession)
}

// maxRetainedInput is the largest buffer, in bytes, that a client keeps for input that arrives in pieces.
const maxRetainedInput = 64 << 10

// consumeBuffered processes input that had to wait.
func (c *client) consumeBuffered() {
	used := c.runCompleteCommands(c.queryBuf)
	if used > len(c.queryBuf) {
		return // a client that these commands unblocked has killed this one
	}
	rest := copy(c.queryBuf, c.queryBuf[used:])
	c.queryBuf = c.queryBuf[:rest]
	if rest == 0 && cap(c.queryBuf) > maxRetainedInput {
		c.queryBuf = nil
		c.reader.Release()
	}
}

// Since these releases, the commands of an open transaction count as input. The default version accepts them as Redis 7.0 does.
const queueCountsAsInputSince = version.Redis74 | version.Valkey80

// closeIfOverQueryLimit closes the client if its unparsed input exceeds client-query-buffer-limit, and reports whether it
// did.
func (c *client) closeIfOverQueryLimit() bool {
	size := len(c.queryBuf)
	if v := c.n.version; c.multi != nil && v != version.All && v.Behaves(queueCountsAsInputSince) {
		size += c.multi.argBytes
	}
	if int64(size) <= c.n.queryBufferLimit {
		return false
	}
	c.n.warnf("Closing client that reached max query buffer length: %s (qbuf initial bytes: %q)", c.logLine(), c.queryBuf[:min(64, len(c.queryBuf))])
	c.n.stats.queryLimitDisconnects++
	c.closeAsync()
	return true
}

// runCompleteCommands runs the complete commands at the start of buf and returns their length.
func (c *client) runCompleteCommands(buf []byte) (used int) {
	c.n.lastCommandEnd = c.n.host.Since(c.n.startedAt)
	for used < len(buf) && !c.isInputStalled() {
		argv, size, err := c.reader.Next(buf[used:])
		if err != nil {
			c.replyProtocolError(err, buf[used:])
			return len(buf)
		}
		if size == 0 {
			break
		}
		used += size
		if len(argv) > 0 {
			c.processCommand(argv)
			if c.w.Len() > replyBufferSize || c.needsAuth() {
				c.checkOutputLimit()
			}
			continue
		}
		c.endReplySkip()
		if c.replica != nil {
			c.replica.lastAckAt = c.n.nowMs // a bare newline: the replica is alive, but still busy with its snapshot
		}
	}
	if c.w.Len() > 0 || c.hasFlag(flagCloseAfterReply|flagCloseNow) {
		c.markHasOutput()
	}
	return used
}

// maxOutputBeforeAuth is how many bytes of output may wait for a client that has not logged in. A client that exceeds it,
// by a long pipeline of refused commands, is closed, as in Redis with the fix of CVE-2025-21605.
const maxOutputBeforeAuth = 16 << 10

// outputLimit returns how much output may wait for the client.
func (c *client) outputLimit() config.OutputLimit {
	if c.needsAuth() {
		return config.OutputLimit{Hard: uint64(maxOutputBeforeAuth + 1 + c.outputBeforeReset)}
	}
	class := c.outputClass()
	limit := c.n.outputLimits[class]
	if class == 1 && limit.Hard != 0 {
		limit.Hard = max(limit.Hard, uint64(c.n.directives.Int("repl-backlog-size"))) // or a replica that resumes from the backlog would be cut off at once
	}
	limit.Hard = uint64(c.n.limitCappedByBounds(int64(limit.Hard), outputLimitFactor))
	return limit
}

func (c *client) replyProtocolError(err error, data []byte) {
	c.n.debugf("%s from client: %s. Query buffer: %q", err, c.logLine(), data[:min(128, len(data))])
	mark := c.beginReply()
	c.w.Error(command.ErrPrefix + err.Error())
	c.n.stats.errorReplies++
	c.n.countError("ERR")
	c.unmuteReplies()
	if c.isReplica() {
		c.closeReplicaThatGotReply(mark, "<unknown>")
	}
	c.flags |= flagCloseAfterReply
	c.markHasOutput()
}

// resumeInput processes what a client sent while it was blocked. The client must not be blocked any more.
func (c *client) resumeInput() {
	c.lastActiveAt = c.n.nowMs // its reply is about to be sent
	if len(c.queryBuf) > 0 && !c.isInputStalled() {
		c.consumeBuffered()
	}
	c.updateMemoryAccount()
	c.markHasOutput()
}
