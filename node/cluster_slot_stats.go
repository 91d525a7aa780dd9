package node

import (
	"time"

	"redislab/node/command"
	"redislab/node/resp"
	"redislab/node/slot"
)

// With cluster-slot-stats-enabled, the node counts for CLUSTER SLOT-STATS what the commands for each slot cost. A command counts for the
// slot of its first key, a transaction for that of its first command with a key.

const noSlot = -1

// slotStatsEnabled reports whether cluster-slot-stats-enabled is on.
func (n *Node) slotStatsEnabled() bool { return n.cluster != nil && n.cluster.slotStatsEnabled }

// firstSlot returns the slot of a command's first key or shard channel, or noSlot.
func (s *clusterShell) firstSlot(spec *command.Spec, argv [][]byte) int {
	if !spec.Routed() {
		return noSlot
	}
	if s.keyRefsScratch = spec.AppendRouted(s.keyRefsScratch[:0], argv); len(s.keyRefsScratch) == 0 {
		return noSlot
	}
	return slot.Of(argv[s.keyRefsScratch[0].Pos])
}

// countSlotInput counts the bytes of a command that has arrived, even if it will be queued or refused. MULTI counts with its EXEC.
func (n *Node) countSlotInput(c *client, spec *command.Spec, argv [][]byte, flags command.Flags) {
	if c.hasFlag(flagScriptClient) || n.pause.blocks(c, spec, flags) { // a postponed command comes here again
		return
	}
	s := n.cluster
	at, size := s.firstSlot(spec, argv), respCommandLen(argv)
	if spec.Name == "exec" && c.multi != nil {
		for i := 0; i < len(c.multi.queue) && at == noSlot; i++ {
			at = s.firstSlot(c.multi.queue[i].spec, c.multi.queue[i].argv)
		}
		size += respCommandLen(multiArgv)
	}
	if spec.Name == "exec" {
		s.execSlot = at
	}
	if at != noSlot {
		s.machine.Usage(at).BytesIn += size
	}
}

// countSlotCall counts the time of a command, its reply from mark on, and what it sends to replicas and subscribers. It must be called before
// the command's unit ends. What runs inside a transaction or a script is counted with the whole.
func (n *Node) countSlotCall(c *client, spec *command.Spec, argv [][]byte, took time.Duration, mark resp.Mark) {
	if n.loading.active {
		return
	}
	if spec.Name == "spublish" {
		n.countSlotDelivery(string(argv[1]), len(argv[2]))
	}
	if n.executionUnitDepth > 1 {
		return
	}
	at := n.cluster.firstSlot(spec, argv)
	if spec.Name == "exec" {
		at = n.cluster.execSlot
	}
	if at == noSlot {
		return
	}
	usage := n.cluster.machine.Usage(at)
	usage.Microseconds += took.Microseconds()
	if !c.replyMuted && !c.hasFlag(flagMaster) {
		usage.BytesOut += int64(c.w.Mark() - mark)
	}
	usage.BytesOut += n.propagatedLen() * int64(len(n.master.replicaLinks))
}

// propagatedLen returns how many bytes the current unit adds to the replication stream, without a SELECT.
func (n *Node) propagatedLen() (size int64) {
	for i := range n.pendingPropagation {
		if n.pendingPropagation[i].toReplicas {
			size += respCommandLen(n.pendingPropagation[i].argv)
		}
	}
	if len(n.pendingPropagation) > 1 {
		size += respCommandLen(multiArgv) + respCommandLen(execArgv)
	}
	return size
}

// countSlotDelivery counts a message of some size for each subscriber of a shard channel.
func (n *Node) countSlotDelivery(channel string, size int) {
	usage := n.cluster.machine.Usage(slot.Of([]byte(channel)))
	for range n.pubsub.Shard.Subscribers(channel) {
		usage.BytesOut += respHeaderLen(3) + respBulkLen(len("smessage")) + respBulkLen(len(channel)) + respBulkLen(size)
	}
}

// resetSlotUsage is for CONFIG RESETSTAT.
func (n *Node) resetSlotUsage() {
	if n.cluster != nil {
		n.cluster.machine.ResetStats()
	}
}

// respCommandLen returns the length of a command in RESP.
func respCommandLen(argv [][]byte) int64 {
	size := respHeaderLen(len(argv))
	for _, arg := range argv {
		size += respBulkLen(len(arg))
	}
	return size
}

func respBulkLen(size int) int64 { return respHeaderLen(size) + int64(size+len("\r\n")) }

// respHeaderLen returns the length of the line that begins an array or a string of some size.
func respHeaderLen(size int) int64 {
	length := int64(len("*0\r\n"))
	for ; size >= 10; size /= 10 {
		length++
	}
	return length
}
