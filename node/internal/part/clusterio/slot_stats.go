package clusterio

import (
	"time"

	"redislab/node/engine/command"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/propagation"
	"redislab/node/redis/slot"
	"redislab/node/resp"
)

// With cluster-slot-stats-enabled, the node counts for CLUSTER SLOT-STATS what the commands for each slot cost. A command counts for the
// slot of its first key, a transaction for that of its first command with a key.

const noSlot = -1

// slotStatsEnabled reports whether cluster-slot-stats-enabled is on.
func (sh *Shell) CountsSlotUsage() bool { return sh.slotStatsEnabled }

// FirstSlot returns the slot of a command's first key or shard channel, or noSlot.
func (sh *Shell) FirstSlot(spec *command.Spec, argv [][]byte) int {
	if !spec.Routed() {
		return noSlot
	}
	if sh.keyRefsScratch = spec.AppendRouted(sh.keyRefsScratch[:0], argv); len(sh.keyRefsScratch) == 0 {
		return noSlot
	}
	return slot.Of(argv[sh.keyRefsScratch[0].Pos])
}

// countSlotInput counts the bytes of a command that has arrived, even if it will be queued or refused. MULTI counts with its EXEC.
func (sh *Shell) countSlotInput(c *clients.Client, spec *command.Spec, argv [][]byte, flags command.Flags) {
	if c.HasFlag(clients.FlagScriptClient) || sh.Clients.Pause.Blocks(c, spec, flags) { // a postponed command comes here again
		return
	}
	at, size := sh.FirstSlot(spec, argv), propagation.RESPCommandLen(argv)
	if spec.Name == "exec" && c.Multi != nil {
		for i := 0; i < len(c.Multi.Queue) && at == noSlot; i++ {
			at = sh.FirstSlot(c.Multi.Queue[i].Spec, c.Multi.Queue[i].Argv)
		}
		size += propagation.RESPCommandLen(propagation.MultiArgv)
	}
	if spec.Name == "exec" {
		sh.execSlot = at
	}
	if at != noSlot {
		sh.machine.Usage(at).BytesIn += size
	}
}

// CountSlotCall counts the time of a command, its reply from mark on, and what it sends to replicas and subscribers. It must be called before
// the command's unit ends. What runs inside a transaction or a script is counted with the whole.
func (sh *Shell) CountSlotCall(c *clients.Client, spec *command.Spec, argv [][]byte, took time.Duration, mark resp.Mark) {
	if sh.Disk.IsLoading() {
		return
	}
	if spec.Name == "spublish" {
		sh.countSlotDelivery(string(argv[1]), len(argv[2]))
	}
	if sh.Propagation.UnitDepth() > 1 {
		return
	}
	at := sh.FirstSlot(spec, argv)
	if spec.Name == "exec" {
		at = sh.execSlot
	}
	if at == noSlot {
		return
	}
	usage := sh.machine.Usage(at)
	usage.Microseconds += took.Microseconds()
	if !c.ReplyMuted && !c.HasFlag(clients.FlagMaster) {
		usage.BytesOut += int64(c.W.Mark() - mark)
	}
	usage.BytesOut += sh.Propagation.ReplicatedBytes() * int64(sh.Replication.ReplicaCount())
}

// countSlotDelivery counts a message of some size for each subscriber of a shard channel.
func (sh *Shell) countSlotDelivery(channel string, size int) {
	usage := sh.machine.Usage(slot.Of([]byte(channel)))
	for range sh.Clients.PubSub.Shard.Subscribers(channel) {
		usage.BytesOut += propagation.RESPHeaderLen(3) + propagation.RESPBulkLen(len("smessage")) + propagation.RESPBulkLen(len(channel)) + propagation.RESPBulkLen(size)
	}
}

// ResetSlotUsage is for CONFIG RESETSTAT.
func (sh *Shell) ResetSlotUsage() {
	if sh.ClusterOpen {
		sh.machine.ResetStats()
	}
}
