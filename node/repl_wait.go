package node

import (
	"fmt"
	"math"
	"slices"
	"time"

	"redislab/node/command"
	"redislab/node/resp"
	"redislab/node/version"
)

// WAIT and WAITAOF wait until the client's last write has got somewhere. They measure that in replication offsets.

// waitAOFSince is the release that brought WAITAOF. Since then, replicas report what they have synced, a master without a backlog
// counts its logged commands, and a client's offset moves only with its own writes.
const waitAOFSince = version.Redis72

// cmdWait blocks the client until enough replicas have acknowledged its last write.
func (n *Node) cmdWait(ctx *command.Ctx) {
	if n.isReplica() {
		if n.version.Behaves(version.Valkey80) {
			ctx.Error(command.ErrWaitOnReplicaValkey)
		} else {
			ctx.Error(command.ErrWaitOnReplica)
		}
		return
	}
	replicas, ok := intArg(ctx, 1)
	if !ok {
		ctx.Error(command.ErrNotInteger)
		return
	}
	if timeout, ok := n.parseWaitTimeout(ctx, 2); ok {
		n.beginWait(ctx, blockState{wantedAcks: int(replicas)}, timeout)
	}
}

// cmdWaitAOF blocks the client until its last write is on disk: here if it asks for that, and on enough replicas.
func (n *Node) cmdWaitAOF(ctx *command.Ctx) {
	local, ok := intArg(ctx, 1)
	if !ok {
		ctx.Error(command.ErrNotInteger)
		return
	}
	if local < 0 || local > 1 {
		ctx.Error(fmt.Sprintf(command.ErrNotBetweenF, 0, 1))
		return
	}
	replicas, ok := intArg(ctx, 2)
	if !ok || replicas < 0 {
		ctx.Error(command.ErrNotPositive)
		return
	}
	timeout, ok := n.parseWaitTimeout(ctx, 3)
	want := blockState{needsFsync: true, needsLocalFsync: local == 1, wantedAcks: int(replicas)}
	switch {
	case !ok:
	case n.isReplica():
		ctx.Error(command.ErrWaitAOFOnReplica)
	case n.waitsForMissingAOF(&want):
		ctx.Error(command.ErrWaitAOFDisabled)
	default:
		n.beginWait(ctx, want, timeout)
	}
}

// parseWaitTimeout parses a timeout in milliseconds. It returns false after an error reply.
func (n *Node) parseWaitTimeout(ctx *command.Ctx, i int) (time.Duration, bool) {
	ms, ok := intArg(ctx, i)
	switch {
	case !ok:
		ctx.Error(command.ErrTimeoutInt)
	case ms < 0:
		ctx.Error(command.ErrTimeoutNegative)
	case ms > math.MaxInt64-n.nowMs && n.version.Writes(version.Redis72): // the default accepts what 7.0 does
		ctx.Error(command.ErrTimeoutTooLong)
	case ms > int64(math.MaxInt64/2/time.Millisecond):
		return 0, true // more than a century
	default:
		return time.Duration(ms) * time.Millisecond, true
	}
	return 0, false
}

// beginWait replies at once if the client has what it wants or may not wait. Otherwise it blocks the client.
func (n *Node) beginWait(ctx *command.Ctx, want blockState, timeout time.Duration) {
	c := ctx.Client.(*client)
	want.waitsForAcks, want.offset = true, c.writeOffset
	if c.hasFlag(flagScriptClient) && n.version.Offers(version.Valkey80) { // in Redis, a script has the offset 0
		want.offset = n.scripts.currentRun.caller.writeOffset
	}
	if !ctx.CanBlock || n.isWaitSatisfied(&want) {
		n.replyWait(ctx.Writer, &want)
		return
	}
	b := want
	c.block = &b
	n.blockedClients.count++
	n.blockedClients.waitingForAcks = append(n.blockedClients.waitingForAcks, c)
	n.startBlockTimer(c, timeout, func() { n.finishWait(c) })
	n.requestAcks()
}

// isWaitSatisfied reports whether the write that b waits for has got everywhere it should.
func (n *Node) isWaitSatisfied(b *blockState) bool {
	return n.master.countAcks(b) >= int64(b.wantedAcks) && (!b.needsLocalFsync || n.aof.Durable() >= b.offset)
}

// waitsForMissingAOF reports whether b waits for an append-only file that the node doesn't have.
func (n *Node) waitsForMissingAOF(b *blockState) bool {
	return b.needsLocalFsync && !n.directives.Bool("appendonly")
}

// countAcks returns how many replicas have the write that b waits for.
func (m *masterState) countAcks(b *blockState) (have int64) {
	for _, l := range m.replicaLinks {
		offset := l.ackOffset
		if b.needsFsync {
			offset = l.fsyncedOffset
		}
		if l.state == replicaOnline && offset >= b.offset {
			have++
		}
	}
	return have
}

// replyWait writes the reply to WAIT or WAITAOF.
func (n *Node) replyWait(w *resp.Writer, b *blockState) {
	if b.needsFsync {
		local := int64(0)
		if n.aof.Durable() >= b.offset {
			local = 1
		}
		w.Array(2)
		w.Int(local)
	}
	w.Int(n.master.countAcks(b))
}

// requestAcks asks for acknowledgements through the stream, even if no replica reads it now.
func (n *Node) requestAcks() {
	switch {
	case n.pause.forFailover:
	case n.hasReplicationStream():
		n.feedStream(resp.AppendCommand(nil, "REPLCONF", "GETACK", "*"))
	default:
		n.advanceOffsetWithoutBacklog()
	}
}

// advanceOffsetWithoutBacklog advances the offset of a master without a backlog by one for a command, so that WAITAOF can tell its writes apart.
func (n *Node) advanceOffsetWithoutBacklog() {
	if n.master.backlog == nil && n.version.Behaves(waitAOFSince) && !n.isReplica() {
		n.replHistory.Offset++
	}
}

// waitIsOver reports whether a client in WAIT or WAITAOF can get its reply.
func (n *Node) waitIsOver(c *client) bool {
	return n.waitsForMissingAOF(c.block) || n.isWaitSatisfied(c.block)
}

// finishSatisfiedWaits replies to the clients whose wait is over.
func (n *Node) finishSatisfiedWaits() {
	for _, c := range slices.Clone(n.blockedClients.waitingForAcks) {
		if n.waitIsOver(c) {
			n.finishWait(c)
		}
	}
}

// checkWaitsSoon is finishSatisfiedWaits for the end of a batch, which has served its blocked clients already, and for the middle of a command.
func (n *Node) checkWaitsSoon() {
	if slices.ContainsFunc(n.blockedClients.waitingForAcks, n.waitIsOver) {
		n.host.Go(n.enterAndCheckWaits)
	}
}

func (n *Node) enterAndCheckWaits() {
	if n.enter() {
		defer n.leave()
		n.finishSatisfiedWaits()
	}
}

// finishWait ends a client's wait, and replies how far its write has got.
func (n *Node) finishWait(c *client) {
	b := c.block
	n.unblock(c)
	mark := c.beginReply()
	if n.waitsForMissingAOF(b) {
		c.w.Error(command.ErrWaitAOFDisabled)
	} else {
		n.replyWait(&c.w, b)
	}
	c.afterReply(mark)
	n.unblockedClients = append(n.unblockedClients, c)
}
