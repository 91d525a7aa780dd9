package node

import (
	"math/bits"
)

// maxmemory-clients: when the buffers of normal clients and subscribers together reach this limit, the clients that use most are
// disconnected until the rest fits. maxmemory counts the buffers too. Without either limit, the node does not track their sizes.

// minMaxmemoryClients is the lowest limit that the node applies. A limit that was set too low could lock everybody out.
const minMaxmemoryClients = 128 << 10

// maxmemoryClientsBytes returns maxmemory-clients in bytes, 0 for no limit. A negative setting is a percentage of maxmemory.
func maxmemoryClientsBytes(setting, maxmemory int64) int64 {
	switch {
	case setting > 0:
		return max(setting, minMaxmemoryClients)
	case setting < 0 && maxmemory > 0:
		return max(int64(float64(maxmemory)*-float64(setting)/100), minMaxmemoryClients)
	}
	return 0
}

// clientMemoryAccount is one client's part of the sum.
type clientMemoryAccount struct {
	bytes      int64
	bucket     int    // holds clients of about the same size, 0 for none
	moveNumber uint64 // when the client came into the bucket, as a count of such moves
}

// firstBucketMaxBytes is the upper limit of the first bucket, in bytes. Each further bucket holds clients up to twice as large.
const firstBucketMaxBytes = 32 << 10

// lastBucketIndex is the bucket for clients of 4 GB and more.
const lastBucketIndex = 19

func memoryBucketOf(size int64) int {
	return min(1+bits.Len64(uint64(size/firstBucketMaxBytes)), lastBucketIndex)
}

// Bytes that a client takes besides its buffers, and that each entry in its tables takes.
const (
	clientOverheadBytes        = 1500
	queuedCommandOverheadBytes = 128
	watchedKeyOverheadBytes    = 96
	subscriptionOverheadBytes  = 96
)

// memoryBytes returns how many bytes the client takes.
func (c *client) memoryBytes() int64 {
	size := clientOverheadBytes + cap(c.queryBuf) + c.reader.Held() + c.outputMemory() + c.argvMemory() +
		len(c.watchedKeys)*watchedKeyOverheadBytes + c.n.pubsub.Count(c)*subscriptionOverheadBytes
	if c.multi != nil {
		size += c.multi.argBytes + len(c.multi.queue)*queuedCommandOverheadBytes
	}
	if c.tracking != nil {
		size += int(c.tracking.prefixes.Size())
	}
	return int64(size)
}

// argvMemory returns the size of the command that is running or waiting to run.
func (c *client) argvMemory() int {
	argv := c.ctx.Argv
	if c.block != nil {
		argv = c.block.argv
	}
	return argvBytes(argv)
}

func argvBytes(argv [][]byte) (size int) {
	for _, a := range argv {
		size += len(a)
	}
	return size
}

// updateMemoryAccount updates the client's part of the sum. Call it wherever the client's buffers may have changed.
func (c *client) updateMemoryAccount() {
	if c.n.limitsClientMemory() && !c.hasFlag(flagNoEvict) {
		c.recountMemory()
	}
}

// limitsClientMemory reports whether there is a limit on the memory of clients.
func (n *Node) limitsClientMemory() bool { return n.maxClientMemory > 0 || n.hasMemoryLimit() }

// countedMemory returns how many bytes the client takes, or 0 if maxmemory-clients does not count the client.
func (c *client) countedMemory() int64 {
	if kind := c.clientTypeName(); (kind == "normal" || kind == "pubsub") && !c.hasFlag(flagCloseNow) && c.n.clients[c.id] == c {
		return c.memoryBytes()
	}
	return 0
}

func (c *client) recountMemory() {
	n, share := c.n, &c.memoryAccount
	was := share.bytes
	share.bytes = c.countedMemory()
	n.clientMemory += share.bytes - was
	if c.hasFlag(flagNoEvict) || share.bytes == 0 {
		share.bucket = 0
	} else if bucket := memoryBucketOf(share.bytes); bucket != share.bucket {
		n.memoryBucketMoves++
		share.bucket, share.moveNumber = bucket, n.memoryBucketMoves
	}
}

// recountNoEvictClients updates the sizes of clients with CLIENT NO-EVICT. As in Redis, their sizes are not updated with each change: if such a
// client gets a large reply and reads it at once, nobody is evicted.
func (n *Node) recountNoEvictClients() {
	if !n.limitsClientMemory() {
		return
	}
	for _, c := range n.clients {
		if c.hasFlag(flagNoEvict) {
			c.recountMemory()
		}
	}
}

// setMaxClientMemory sets a new limit. With counted, the sizes of the clients are known already.
func (n *Node) setMaxClientMemory(limit int64, counted bool) {
	n.maxClientMemory = limit
	n.server.OnWritesReported = nil
	if limit > 0 {
		n.server.OnWritesReported = func() { n.evictClients(nil) } // by now the sockets have taken as much output as they can
	}
	switch {
	case !n.limitsClientMemory():
		n.clientMemory = 0
		for _, c := range n.clients {
			c.memoryAccount = clientMemoryAccount{}
		}
	case !counted:
		for _, c := range n.clients.sortedByID() {
			c.recountMemory()
		}
	}
}

// evictClients disconnects clients until the rest fits. Clients in the largest bucket go first, and within a bucket those that came into
// it first. current is the client whose input is being processed, or nil.
func (n *Node) evictClients(current *client) {
	switch {
	case n.maxClientMemory == 0 || n.clientMemory < n.maxClientMemory:
		return
	case !n.server.WritesReported():
		return // the sum still includes output that the event loop may have written by now
	}
	for _, c := range n.clients.inEvictionOrder() {
		n.noticef("Evicting client: %s", c.logLine())
		n.stats.evictedClients++
		c.closeAsync()
		c.recountMemory()
		if c != current {
			n.removeClient(c) // at once, as in killClient
		}
		if n.clientMemory < n.maxClientMemory {
			return
		}
	}
	n.warnf("Over client maxmemory after evicting all evictable clients")
}

// evictClientsBeforeCommand makes room before a client's command, and reports whether that client was disconnected. During another client's command
// it disconnects nobody, because that could hit the other client.
func (n *Node) evictClientsBeforeCommand(c *client) bool {
	if n.executionUnitDepth > 0 {
		return false
	}
	n.evictClients(c)
	return c.hasFlag(flagCloseNow)
}
