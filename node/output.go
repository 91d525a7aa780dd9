package node

import (
	"time"

	"redislab/node/host"
)

// Output for a client waits in its Writer, as blocks that are sent one after the other and then return to the node for reuse. A
// replica has a position in the replication stream instead; all replicas share the stream's bytes with the backlog.

const (
	outputBlock = 64 << 10 // a little less than a socket takes at once
	spareBlocks = 32       // empty blocks that the node keeps for reuse
	leastBuffer = 1 << 10  // smallest buffer that a client keeps between two replies
	replyBuffer = 16 << 10 // output up to this size is never too much; CLIENT LIST counts only the rest as its output list
)

// output is the part of a client's output that its transport has taken.
type output struct {
	taken   []byte // nil for bytes that belong to the replication stream
	size    int    // bytes taken and not written yet
	spare   []byte // an empty buffer for the Writer when it has none
	counted int64  // how much of the client's output Node.unread includes
	peak    int    // most bytes taken at once, capped at replyBuffer

	timeout *host.Timer // closes the connection if the last output is never read
}

// blockFull implements resp.Writer.Full. It runs in the middle of a reply too, so that no command can produce more output than
// the limits allow.
func (c *client) blockFull(size int) {
	if c.muted {
		if !c.pushing {
			c.w.Truncate(c.muteAt)
		}
		return
	}
	c.w.Split(c.n.blocks.take(size))
	c.countOutput()
	c.checkOutputLimit()
	if c.is(flagCloseNow) {
		c.dropOutput()
	}
}

// blockPool keeps empty output blocks for reuse.
type blockPool [][]byte

// take returns an empty block for at least size bytes.
func (p *blockPool) take(size int) []byte {
	if last := len(*p) - 1; last >= 0 && size <= outputBlock {
		block := (*p)[last]
		*p = (*p)[:last]
		return block
	}
	return make([]byte, 0, max(size, outputBlock))
}

// give takes back a block that is no longer in use. It keeps the block for reuse if that has the usual size.
func (p *blockPool) give(block []byte) {
	if cap(block) == outputBlock && len(*p) < spareBlocks {
		*p = append(*p, block[:0])
	}
}

// Take implements transport.Client.
func (c *client) Take() (out []byte, more bool) {
	switch {
	case c.is(flagCloseNow):
		return nil, true
	case c.hold:
		return nil, false
	}
	o := &c.out
	if out = c.w.Next(); out != nil {
		if o.taken = out; c.w.Buf == nil {
			c.w.Buf, o.spare = o.spare, nil
		}
	} else if c.replica != nil {
		out = c.replica.take()
	}
	if c.is(flagCloseAfter) && c.w.Len() == 0 && (c.replica == nil || c.replica.behind() == 0) {
		out = c.takeLast(out)
	}
	o.size = len(out)
	if o.size > 0 && !c.is(flagMaster) {
		c.lastActive = c.n.nowMs // a client that has just got the reply to a blocking command is not idle
	}
	o.peak = max(o.peak, min(o.size, replyBuffer))
	c.countSent(o.size)
	return out, c.is(flagCloseAfter) || c.w.Len() > 0 || c.replica != nil && c.replica.behind() > 0
}

// A client that is about to be closed is dropped when no more than lastOutput bytes are left to send. It then has lastOutputTimeout to
// read them.
const (
	lastOutput        = 4 << 10
	lastOutputTimeout = time.Minute
)

// takeLast returns how much of a client's last output to send now. Transports write without the lock, so the client must be dropped before
// the last byte leaves: otherwise it could read its reply to QUIT and still find itself in CLIENT LIST. It stays for most of a long
// output, so that limits and CLIENT KILL apply while it doesn't read.
func (c *client) takeLast(out []byte) []byte {
	if first := len(out) - lastOutput; first > 0 {
		c.w.Buf = append(c.w.Buf, out[first:]...)
		return out[:first]
	}
	if !c.n.host.Ended() {
		c.n.drop(c)
		c.out.timeout = c.n.host.AfterFunc(lastOutputTimeout, c.closeAsync)
	}
	return out
}

// Sent implements transport.Client.
func (c *client) Sent(size int) {
	o := &c.out
	o.size -= size
	if o.size == 0 && o.taken != nil {
		c.reuse(o.taken)
		o.taken = nil
	}
	if o.size > 0 {
		c.lastActive = c.n.nowMs // the client does read, if slowly
	}
	c.countOutput()
	c.account()
	c.n.stats.writes++
}

// countSent counts bytes as sent as soon as the transport has them, so that a client that has read them finds them counted. If
// the connection ends before they are written, drop subtracts them again.
func (c *client) countSent(size int) {
	c.bytesOut += int64(size)
	if c.replica != nil && c.is(flagReplica) {
		c.n.stats.outputReplBytes += int64(size)
	} else {
		c.n.stats.outputBytes += int64(size)
	}
}

// reuse keeps a small buffer for the client, which will soon need one again, and returns a block to the node.
func (c *client) reuse(out []byte) {
	switch {
	case cap(out) >= outputBlock:
		c.n.blocks.give(out)
	case cap(c.w.Buf) == 0:
		c.w.Buf = out[:0]
	default:
		c.out.spare = out[:0]
	}
}

// slim frees empty buffers. Otherwise they would stay as large as the client has ever needed them.
func (c *client) slim() {
	if len(c.in) == 0 {
		c.in = nil
		c.reader.Release()
	}
	if !c.n.debug.keepReplyBuffers {
		if len(c.w.Buf) == 0 {
			c.w.Buf = nil
		}
		c.out.spare = nil
	}
	c.account()
}

// fitReplyBuffer replaces an empty reply buffer by a smaller one if the client has lately needed less than half of it.
func (c *client) fitReplyBuffer() {
	size := max(c.out.peak, leastBuffer)
	if c.n.debug.keepReplyBuffers || c.out.peak == replyBuffer || cap(c.w.Buf) <= 2*size || len(c.w.Buf) > 0 {
		return
	}
	c.w.Buf = make([]byte, 0, size)
	c.out.spare = nil
	c.account()
}

// unread returns how many bytes of output the client has not been sent yet, here or at its transport.
func (c *client) unread() int64 {
	size := int64(c.w.Len() + c.out.size + len(c.held))
	if c.replica != nil {
		size += c.replica.behind()
	}
	return size
}

// waiting returns the unread output for CLIENT LIST: the bytes that the reply buffer would hold, then the blocks and the bytes of
// the rest.
func (c *client) waiting() (first, blocks, rest int64) {
	out := c.unread()
	first = min(out, replyBuffer)
	if rest = out - first; rest == 0 {
		return first, 0, 0
	}
	if c.replica != nil {
		return first, (rest + replyBuffer - 1) / replyBuffer, rest
	}
	if blocks = int64(c.w.Blocks()); c.out.size > 0 {
		blocks++
	}
	return first, blocks, rest
}

// outputMemory returns how much memory the client's own output takes.
func (c *client) outputMemory() int {
	return c.w.Len() - len(c.w.Buf) + cap(c.w.Buf) + cap(c.out.spare) + c.out.size
}

// countOutput updates the client's share of Node.unread, the output that counts against maxmemory.
func (c *client) countOutput() {
	size := int64(c.w.Len() + c.out.size)
	if c.isReplica() || c.is(flagCloseNow) {
		size = 0
	}
	c.n.unread += size - c.out.counted
	c.out.counted = size
}

// dropOutput drops all output that no transport has taken.
func (c *client) dropOutput() {
	for _, block := range c.w.Drop() {
		c.n.blocks.give(block)
	}
	c.countOutput()
}
