package clients

import (
	"time"

	"redislab/node/io/host"
)

// Output for a client waits in its Writer, as blocks that are sent one after the other and then return to the node for reuse. A
// replica has a position in the replication stream instead; all replicas share the stream's bytes with the backlog.

const (
	outputBlockSize = 64 << 10 // a little less than a socket takes at once
	maxSpareBlocks  = 32       // empty blocks that the node keeps for reuse
	minReplyBuffer  = 1 << 10  // smallest buffer that a client keeps between two replies
	replyBufferSize = 16 << 10 // output up to this size is never too much; CLIENT LIST counts only the rest as its output list
)

// inFlightOutput is the part of a client's output that its transport has taken.
type inFlightOutput struct {
	taken        []byte // nil for bytes that belong to the replication stream
	size         int    // bytes taken and not written yet
	spareBuf     []byte // an empty buffer for the Writer when it has none
	countedBytes int64  // how much of the client's output Registry.unreadOutput includes
	peakBytes    int    // most bytes taken at once, capped at replyBufferSize

	closeTimer *host.Timer // closes the connection if the last output is never read
}

// onOutputBlockFull implements resp.Writer.Full. It runs in the middle of a reply too, so that no command can produce more output than
// the limits allow.
func (c *Client) onOutputBlockFull(size int) {
	if c.ReplyMuted {
		if !c.writingPush {
			c.W.Truncate(c.MuteMark)
		}
		return
	}
	c.W.Split(c.reg.outputBlocks.get(size))
	c.updateUnreadOutput()
	c.checkOutputLimit()
	if c.HasFlag(FlagCloseNow) {
		c.dropOutput()
	}
}

// outputBlockPool keeps empty output blocks for reuse.
type outputBlockPool [][]byte

// get returns an empty block for at least size bytes.
func (p *outputBlockPool) get(size int) []byte {
	if last := len(*p) - 1; last >= 0 && size <= outputBlockSize {
		block := (*p)[last]
		*p = (*p)[:last]
		return block
	}
	return make([]byte, 0, max(size, outputBlockSize))
}

// put takes back a block that is no longer in use. It keeps the block for reuse if that has the usual size.
func (p *outputBlockPool) put(block []byte) {
	if cap(block) == outputBlockSize && len(*p) < maxSpareBlocks {
		*p = append(*p, block[:0])
	}
}

// Take implements transport.Client.
func (c *Client) Take() (out []byte, more bool) {
	switch {
	case c.HasFlag(FlagCloseNow):
		return nil, true
	case c.HoldOutput:
		return nil, false
	}
	o := &c.out
	if out = c.W.Next(); out != nil {
		if o.taken = out; c.W.Buf == nil {
			c.W.Buf, o.spareBuf = o.spareBuf, nil
		}
	} else if c.Replica != nil {
		out = c.Replica.NextChunk()
	}
	if c.HasFlag(FlagCloseAfterReply) && c.W.Len() == 0 && (c.Replica == nil || c.Replica.UnsentBytes() == 0) {
		out = c.takeFinalOutput(out)
	}
	o.size = len(out)
	if o.size > 0 && !c.HasFlag(FlagMaster) {
		c.LastActiveAt = c.reg.NowMs // a client that has just got the reply to a blocking command is not idle
	}
	o.peakBytes = max(o.peakBytes, min(o.size, replyBufferSize))
	c.countSent(o.size)
	return out, c.HasFlag(FlagCloseAfterReply) || c.W.Len() > 0 || c.Replica != nil && c.Replica.UnsentBytes() > 0
}

// A client that is about to be closed is dropped when no more than finalOutputBytes bytes are left to send. It then has finalOutputTimeout to
// read them.
const (
	finalOutputBytes   = 4 << 10
	finalOutputTimeout = time.Minute
)

// takeFinalOutput returns how much of a client's last output to send now. Transports write without the lock, so the client must be dropped before
// the last byte leaves: otherwise it could read its reply to QUIT and still find itself in CLIENT LIST. It stays for most of a long
// output, so that limits and CLIENT KILL apply while it doesn't read.
func (c *Client) takeFinalOutput(out []byte) []byte {
	if first := len(out) - finalOutputBytes; first > 0 {
		c.W.Buf = append(c.W.Buf, out[first:]...)
		return out[:first]
	}
	if !c.reg.Host.Ended() {
		c.reg.RemoveClient(c)
		c.out.closeTimer = c.reg.Host.AfterFunc(finalOutputTimeout, c.CloseAsync)
	}
	return out
}

// Sent implements transport.Client.
func (c *Client) Sent(size int) {
	o := &c.out
	o.size -= size
	if o.size == 0 && o.taken != nil {
		c.recycleBuffer(o.taken)
		o.taken = nil
	}
	if o.size > 0 {
		c.LastActiveAt = c.reg.NowMs // the client does read, if slowly
	}
	c.updateUnreadOutput()
	c.UpdateMemoryAccount()
	c.reg.Stats.Writes++
}

// countSent counts bytes as sent as soon as the transport has them, so that a client that has read them finds them counted. If
// the connection ends before they are written, drop subtracts them again.
func (c *Client) countSent(size int) {
	c.bytesOut += int64(size)
	if c.Replica != nil && c.HasFlag(FlagReplica) {
		c.reg.Stats.OutputReplBytes += int64(size)
	} else {
		c.reg.Stats.OutputBytes += int64(size)
	}
}

// recycleBuffer keeps a small buffer for the client, which will soon need one again, and returns a block to the node.
func (c *Client) recycleBuffer(out []byte) {
	switch {
	case cap(out) >= outputBlockSize:
		c.reg.outputBlocks.put(out)
	case cap(c.W.Buf) == 0:
		c.W.Buf = out[:0]
	default:
		c.out.spareBuf = out[:0]
	}
}

// freeEmptyBuffers frees empty buffers. Otherwise they would stay as large as the client has ever needed them.
func (c *Client) freeEmptyBuffers() {
	if len(c.QueryBuf) == 0 {
		c.QueryBuf = nil
		c.Reader.Release()
	}
	if !c.reg.Debug.KeepReplyBuffers {
		if len(c.W.Buf) == 0 {
			c.W.Buf = nil
		}
		c.out.spareBuf = nil
	}
	c.UpdateMemoryAccount()
}

// fitReplyBuffer replaces an empty reply buffer by a smaller one if the client has lately needed less than half of it.
func (c *Client) fitReplyBuffer() {
	size := max(c.out.peakBytes, minReplyBuffer)
	if c.reg.Debug.KeepReplyBuffers || c.out.peakBytes == replyBufferSize || cap(c.W.Buf) <= 2*size || len(c.W.Buf) > 0 {
		return
	}
	c.W.Buf = make([]byte, 0, size)
	c.out.spareBuf = nil
	c.UpdateMemoryAccount()
}

// unsentBytes returns how many bytes of output the client has not been sent yet, here or at its transport.
func (c *Client) unsentBytes() int64 {
	size := int64(c.W.Len() + c.out.size + len(c.deferredPushes))
	if c.Replica != nil {
		size += c.Replica.UnsentBytes()
	}
	return size
}

// outputBacklog returns the unread output for CLIENT LIST: the bytes that the reply buffer would hold, then the blocks and the bytes of
// the rest.
func (c *Client) outputBacklog() (first, blocks, rest int64) {
	out := c.unsentBytes()
	first = min(out, replyBufferSize)
	if rest = out - first; rest == 0 {
		return first, 0, 0
	}
	if c.Replica != nil {
		return first, (rest + replyBufferSize - 1) / replyBufferSize, rest
	}
	if blocks = int64(c.W.Blocks()); c.out.size > 0 {
		blocks++
	}
	return first, blocks, rest
}

// outputMemory returns how much memory the client's own output takes.
func (c *Client) outputMemory() int {
	return c.W.Len() - len(c.W.Buf) + cap(c.W.Buf) + cap(c.out.spareBuf) + c.out.size
}

// updateUnreadOutput updates the client's share of Registry.unreadOutput, the output that counts against maxmemory.
func (c *Client) updateUnreadOutput() {
	size := int64(c.W.Len() + c.out.size)
	if c.IsReplica() || c.HasFlag(FlagCloseNow) {
		size = 0
	}
	c.reg.unreadOutput += size - c.out.countedBytes
	c.out.countedBytes = size
}

// dropOutput drops all output that no transport has taken.
func (c *Client) dropOutput() {
	for _, block := range c.W.Drop() {
		c.reg.outputBlocks.put(block)
	}
	c.updateUnreadOutput()
}

// UnreadBytes returns how much output the clients other than replicas have not read yet.
func (reg *Registry) UnreadBytes() int64 { return reg.unreadOutput }
