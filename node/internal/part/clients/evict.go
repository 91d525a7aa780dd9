package clients

import (
	"math/bits"

	"redislab/node/internal/part/core"
)

// maxmemory-clients: when the buffers of normal clients and subscribers together reach this limit, the clients that use most are
// disconnected until the rest fits. maxmemory counts the buffers too. Without either limit, the node does not track their sizes.

// minMaxmemoryClients is the lowest limit that the node applies. A limit that was set too low could lock everybody out.
const minMaxmemoryClients = 128 << 10

// MaxmemoryClientsBytes returns maxmemory-clients in bytes, 0 for no limit. A negative setting is a percentage of
// maxmemory.
func MaxmemoryClientsBytes(setting, maxmemory int64) int64 {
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

// MemoryBucketOf returns the bucket, from 1 on, of a client that takes size bytes.
func MemoryBucketOf(size int64) int {
	return min(1+bits.Len64(uint64(size/firstBucketMaxBytes)), lastBucketIndex)
}

// Bytes that a client takes besides its buffers, and that each entry in its tables takes.
const (
	clientOverheadBytes        = 1500
	queuedCommandOverheadBytes = 128
	watchedKeyOverheadBytes    = 96
	subscriptionOverheadBytes  = 96
)

// MemoryBytes returns how many bytes the client takes.
func (c *Client) MemoryBytes() int64 {
	size := clientOverheadBytes + cap(c.QueryBuf) + c.Reader.Held() + c.outputMemory() + c.argvMemory() +
		len(c.watchedKeys)*watchedKeyOverheadBytes + c.reg.PubSub.Count(c)*subscriptionOverheadBytes
	if c.Multi != nil {
		size += c.Multi.argBytes + len(c.Multi.Queue)*queuedCommandOverheadBytes
	}
	if c.Tracking != nil {
		size += int(c.Tracking.prefixes.Size())
	}
	return int64(size)
}

// argvMemory returns the size of the command that is running or waiting to run.
func (c *Client) argvMemory() int {
	argv := c.Ctx.Argv
	if c.Block != nil {
		argv = c.Block.Argv
	}
	return core.ArgvBytes(argv)
}

// UpdateMemoryAccount updates the client's part of the sum. Call it wherever the client's buffers may have changed.
func (c *Client) UpdateMemoryAccount() {
	if c.reg.LimitsClientMemory() && !c.HasFlag(flagNoEvict) {
		c.RecountMemory()
	}
}

// LimitsClientMemory reports whether there is a limit on the memory of clients.
func (reg *Registry) LimitsClientMemory() bool {
	return reg.maxClientMemory > 0 || reg.HasMemoryLimit()
}

// countedMemory returns how many bytes the client takes, or 0 if maxmemory-clients does not count the client.
func (c *Client) countedMemory() int64 {
	if kind := c.ClientTypeName(); (kind == "normal" || kind == "pubsub") && !c.HasFlag(FlagCloseNow) && c.reg.clients[c.ID] == c {
		return c.MemoryBytes()
	}
	return 0
}

func (c *Client) RecountMemory() {
	reg, share := c.reg, &c.memoryAccount
	was := share.bytes
	share.bytes = c.countedMemory()
	reg.clientMemory += share.bytes - was
	if c.HasFlag(flagNoEvict) || share.bytes == 0 {
		share.bucket = 0
	} else if bucket := MemoryBucketOf(share.bytes); bucket != share.bucket {
		reg.memoryBucketMoves++
		share.bucket, share.moveNumber = bucket, reg.memoryBucketMoves
	}
}

// recountNoEvictClients updates the sizes of clients with CLIENT NO-EVICT. As in Redis, their sizes are not updated with each change: if such a
// client gets a large reply and reads it at once, nobody is evicted.
func (reg *Registry) recountNoEvictClients() {
	if !reg.LimitsClientMemory() {
		return
	}
	for _, c := range reg.clients {
		if c.HasFlag(flagNoEvict) {
			c.RecountMemory()
		}
	}
}

// setMaxClientMemory sets a new limit. With counted, the sizes of the clients are known already.
func (reg *Registry) setMaxClientMemory(limit int64, counted bool) {
	reg.maxClientMemory = limit
	reg.Transport.OnWritesReported = nil
	if limit > 0 {
		reg.Transport.OnWritesReported = func() { reg.evictClients(nil) } // by now the sockets have taken as much output as they can
	}
	switch {
	case !reg.LimitsClientMemory():
		reg.clientMemory = 0
		for _, c := range reg.clients {
			c.memoryAccount = clientMemoryAccount{}
		}
	case !counted:
		for _, c := range reg.clients.sortedByID() {
			c.RecountMemory()
		}
	}
}

// evictClients disconnects clients until the rest fits. Clients in the largest bucket go first, and within a bucket those that came into
// it first. current is the client whose input is being processed, or nil.
func (reg *Registry) evictClients(current *Client) {
	switch {
	case reg.maxClientMemory == 0 || reg.clientMemory < reg.maxClientMemory:
		return
	case !reg.Transport.WritesReported():
		return // the sum still includes output that the event loop may have written by now
	}
	for _, c := range reg.clients.inEvictionOrder() {
		reg.Noticef("Evicting client: %s", c.LogLine())
		reg.Stats.EvictedClients++
		c.CloseAsync()
		c.RecountMemory()
		if c != current {
			reg.RemoveClient(c) // at once, as in killClient
		}
		if reg.clientMemory < reg.maxClientMemory {
			return
		}
	}
	reg.Warnf("Over client maxmemory after evicting all evictable clients")
}

// EvictClientsBeforeCommand makes room before a client's command, and reports whether that client was disconnected. During another client's command
// it disconnects nobody, because that could hit the other client.
func (reg *Registry) EvictClientsBeforeCommand(c *Client) bool {
	if reg.maxClientMemory == 0 || reg.Propagation.UnitDepth() > 0 {
		return false
	}
	reg.evictClients(c)
	return c.HasFlag(FlagCloseNow)
}

// CountedBytes returns the memory of the clients that maxmemory-clients limits.
func (reg *Registry) CountedBytes() int64 { return reg.clientMemory }

// IncomingBytes returns how many more bytes a command's arguments may take. It returns 0 if they are in a large buffer that the client is
// about to lose, because that buffer counts already.
func (c *Client) IncomingBytes(argv [][]byte) int64 {
	if cap(c.QueryBuf) > maxRetainedInput {
		return 0
	}
	return int64(core.ArgvBytes(argv))
}
