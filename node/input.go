package node

import (
	"slices"

	"redislab/node/command"
	"redislab/node/config"
	"redislab/node/version"
)

// Feed implements transport.Client: it runs the complete commands in data and keeps the rest.
func (c *client) Feed(data []byte) (lack int) {
	if c.is(flagCloseNow) {
		return 0
	}
	c.lastActive = c.n.nowMs
	c.n.stats.inputBytes += int64(len(data))
	c.bytesIn += int64(len(data))
	c.n.stats.reads++
	if c.is(flagMaster) {
		c.n.masterInput(c, data)
		return 0
	}
	c.appendInput(data)
	c.updateMemory()
	return c.reader.Lack()
}

// growInput grows the buffer to fit the argument that is being received, but not beyond 1 MB at a time: a client that
// merely announces a huge argument gets no memory for it.
func (c *client) growInput() {
	const huge = 1 << 20
	c.in = slices.Grow(c.in, min(c.reader.Lack(), huge))
}

func (c *client) appendInput(data []byte) {
	if len(c.in) > 0 || c.stalled() {
		c.in = append(c.in, data...)
		if c.overQueryLimit() {
			return
		}
		c.consumeBuffered()
		return
	}
	used := c.consume(data)
	if used < len(data) && !c.is(flagCloseAfter|flagCloseNow) {
		c.in = append(c.in, data[used:]...)
		c.growInput()
		c.overQueryLimit()
	} else if c.multi != nil && !c.is(flagCloseNow) {
		c.overQueryLimit()
	}
}

// stalled reports whether input has to wait: the client is blocked or about to be closed, or a command of this batch
// froze the node.
func (c *client) stalled() bool {
	return c.n.host.Frozen() || c.block != nil || c.is(flagCloseAfter|flagCloseNow|flagPaused|flagDebugged)
}

// maxRetainedInput is the largest buffer, in bytes, that a client keeps for input that arrives in pieces.
const maxRetainedInput = 64 << 10

// consumeBuffered processes input that had to wait.
func (c *client) consumeBuffered() {
	used := c.consume(c.in)
	if used > len(c.in) {
		return // a client that these commands unblocked has killed this one
	}
	rest := copy(c.in, c.in[used:])
	c.in = c.in[:rest]
	if rest == 0 && cap(c.in) > maxRetainedInput {
		c.in = nil
		c.reader.Release()
	}
}

// Since these releases, the commands of an open transaction count as input. The default version accepts them as Redis 7.0 does.
const queueCountsAsInputSince = version.Redis74 | version.Valkey80

// overQueryLimit closes the client if its unparsed input exceeds client-query-buffer-limit, and reports whether it
// did.
func (c *client) overQueryLimit() bool {
	size := len(c.in)
	if v := c.n.version; c.multi != nil && v != version.All && v.Behaves(queueCountsAsInputSince) {
		size += c.multi.size
	}
	if int64(size) <= c.n.queryLimit {
		return false
	}
	c.n.warnf("Closing client that reached max query buffer length: %s (qbuf initial bytes: %q)", c.logLine(), c.in[:min(64, len(c.in))])
	c.n.stats.queryLimitDisconnects++
	c.closeAsync()
	return true
}

// consume runs the complete commands at the start of buf and returns their length.
func (c *client) consume(buf []byte) (used int) {
	c.n.lastCommandEnd = c.n.host.Since(c.n.startedAt)
	for used < len(buf) && !c.stalled() {
		argv, size, err := c.reader.Next(buf[used:])
		if err != nil {
			c.protocolError(err, buf[used:])
			return len(buf)
		}
		if size == 0 {
			break
		}
		used += size
		if len(argv) > 0 {
			c.process(argv)
			if c.w.Len() > replyBufferSize || c.needsAuth() {
				c.checkOutputLimit()
			}
			continue
		}
		c.endReplySkip()
		if c.replica != nil {
			c.replica.ackTime = c.n.nowMs // a bare newline: the replica is alive, but still busy with its snapshot
		}
	}
	if c.w.Len() > 0 || c.is(flagCloseAfter|flagCloseNow) {
		c.markPending()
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
	limit.Hard = uint64(c.n.boundedLimit(int64(limit.Hard), outputLimitFactor))
	return limit
}

func (c *client) protocolError(err error, data []byte) {
	c.n.debugf("%s from client: %s. Query buffer: %q", err, c.logLine(), data[:min(128, len(data))])
	mark := c.beginReply()
	c.w.Error(command.ErrPrefix + err.Error())
	c.n.stats.errorReplies++
	c.n.countError("ERR")
	c.unmute()
	if c.isReplica() {
		c.closeRepliedReplica(mark, "<unknown>")
	}
	c.flags |= flagCloseAfter
	c.markPending()
}

// resume processes what a client sent while it was blocked. The client must not be blocked any more.
func (c *client) resume() {
	c.lastActive = c.n.nowMs // its reply is about to be sent
	if len(c.in) > 0 && !c.stalled() {
		c.consumeBuffered()
	}
	c.updateMemory()
	c.markPending()
}
