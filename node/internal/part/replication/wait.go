package replication

import (
	"fmt"
	"math"
	"slices"
	"time"

	"redislab/node/engine/command"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// WAIT and WAITAOF wait until the client's last write has got somewhere. They measure that in replication offsets.

// WaitAOFSince is the release that brought WAITAOF. Since then, replicas report what they have synced, a master without a backlog
// counts its logged commands, and a client's offset moves only with its own writes.
const WaitAOFSince = version.Redis72

// cmdWait blocks the client until enough replicas have acknowledged its last write.
func (rep *Shell) cmdWait(ctx *command.Ctx) {
	if rep.IsReplica() {
		ctx.Error(rep.RedisOrValkeyText(command.ErrWaitOnReplica, command.ErrWaitOnReplicaValkey))
		return
	}
	replicas, ok := core.IntArg(ctx, 1)
	if !ok {
		ctx.Error(command.ErrNotInteger)
		return
	}
	if timeout, ok := rep.parseWaitTimeout(ctx, 2); ok {
		rep.beginWait(ctx, clients.Block{WantedAcks: int(replicas)}, timeout)
	}
}

// cmdWaitAOF blocks the client until its last write is on disk: here if it asks for that, and on enough replicas.
func (rep *Shell) cmdWaitAOF(ctx *command.Ctx) {
	local, ok := core.IntArg(ctx, 1)
	if !ok {
		ctx.Error(command.ErrNotInteger)
		return
	}
	if local < 0 || local > 1 {
		ctx.Error(fmt.Sprintf(command.ErrNotBetweenF, 0, 1))
		return
	}
	replicas, ok := core.IntArg(ctx, 2)
	if !ok || replicas < 0 {
		ctx.Error(command.ErrNotPositive)
		return
	}
	timeout, ok := rep.parseWaitTimeout(ctx, 3)
	want := clients.Block{NeedsFsync: true, NeedsLocalFsync: local == 1, WantedAcks: int(replicas)}
	switch {
	case !ok:
	case rep.IsReplica():
		ctx.Error(command.ErrWaitAOFOnReplica)
	case rep.waitsForMissingAOF(&want):
		ctx.Error(command.ErrWaitAOFDisabled)
	default:
		rep.beginWait(ctx, want, timeout)
	}
}

// parseWaitTimeout parses a timeout in milliseconds. It returns false after an error reply.
func (rep *Shell) parseWaitTimeout(ctx *command.Ctx, i int) (time.Duration, bool) {
	ms, ok := core.IntArg(ctx, i)
	switch {
	case !ok:
		ctx.Error(command.ErrTimeoutInt)
	case ms < 0:
		ctx.Error(command.ErrTimeoutNegative)
	case ms > math.MaxInt64-rep.NowMs && rep.Version.Writes(version.Redis72): // the default accepts what 7.0 does
		ctx.Error(command.ErrTimeoutTooLong)
	case ms > int64(math.MaxInt64/2/time.Millisecond):
		return 0, true // more than a century
	default:
		return time.Duration(ms) * time.Millisecond, true
	}
	return 0, false
}

// beginWait replies at once if the client has what it wants or may not wait. Otherwise it blocks the client.
func (rep *Shell) beginWait(ctx *command.Ctx, want clients.Block, timeout time.Duration) {
	c := ctx.Client.(*clients.Client)
	want.WaitsForAcks, want.Offset = true, c.WriteOffset
	if c.HasFlag(clients.FlagScriptClient) && rep.Version.Offers(version.Valkey80) { // in Redis, a script has the offset 0
		want.Offset = rep.Scripts.Caller().WriteOffset
	}
	if !ctx.CanBlock || rep.isWaitSatisfied(&want) {
		rep.replyWait(ctx.Writer, &want)
		return
	}
	rep.Clients.BlockForAcks(c, want)
	rep.Clients.StartBlockTimer(c, timeout, func() { rep.FinishWait(c) })
	rep.RequestAcks()
}

// isWaitSatisfied reports whether the write that b waits for has got everywhere it should.
func (rep *Shell) isWaitSatisfied(b *clients.Block) bool {
	return rep.master.countAcks(b) >= int64(b.WantedAcks) && (!b.NeedsLocalFsync || rep.Disk.AOF.Durable() >= b.Offset)
}

// waitsForMissingAOF reports whether b waits for an append-only file that the node doesn't have.
func (rep *Shell) waitsForMissingAOF(b *clients.Block) bool {
	return b.NeedsLocalFsync && !rep.Directives.Bool("appendonly")
}

// countAcks returns how many replicas have the write that b waits for.
func (m *masterState) countAcks(b *clients.Block) (have int64) {
	for _, l := range m.replicaLinks {
		offset := l.ackOffset
		if b.NeedsFsync {
			offset = l.fsyncedOffset
		}
		if l.state == replicaOnline && offset >= b.Offset {
			have++
		}
	}
	return have
}

// replyWait writes the reply to WAIT or WAITAOF.
func (rep *Shell) replyWait(w *resp.Writer, b *clients.Block) {
	if b.NeedsFsync {
		local := int64(0)
		if rep.Disk.AOF.Durable() >= b.Offset {
			local = 1
		}
		w.Array(2)
		w.Int(local)
	}
	w.Int(rep.master.countAcks(b))
}

// RequestAcks asks for acknowledgements through the stream, even if no replica reads it now.
func (rep *Shell) RequestAcks() {
	switch {
	case rep.Clients.Pause.IsForFailover():
	case rep.HasReplicationStream():
		rep.feedStream(resp.AppendCommand(nil, "REPLCONF", "GETACK", "*"))
	default:
		rep.AdvanceOffsetWithoutBacklog()
	}
}

// AdvanceOffsetWithoutBacklog advances the offset of a master without a backlog by one for a command, so that WAITAOF can tell its writes apart.
func (rep *Shell) AdvanceOffsetWithoutBacklog() {
	if rep.master.backlog == nil && rep.Version.Behaves(WaitAOFSince) && !rep.IsReplica() {
		rep.history.Offset++
	}
}

// waitIsOver reports whether a client in WAIT or WAITAOF can get its reply.
func (rep *Shell) waitIsOver(c *clients.Client) bool {
	return rep.waitsForMissingAOF(c.Block) || rep.isWaitSatisfied(c.Block)
}

// FinishSatisfiedWaits replies to the clients whose wait is over.
func (rep *Shell) FinishSatisfiedWaits() {
	for _, c := range slices.Clone(rep.Clients.AckWaiters()) {
		if rep.waitIsOver(c) {
			rep.FinishWait(c)
		}
	}
}

// CheckWaitsSoon is FinishSatisfiedWaits for the end of a batch, which has served its blocked clients already, and for the middle of a command.
func (rep *Shell) CheckWaitsSoon() {
	if slices.ContainsFunc(rep.Clients.AckWaiters(), rep.waitIsOver) {
		rep.Host.Go(rep.EnterAndCheckWaits)
	}
}

func (rep *Shell) EnterAndCheckWaits() {
	if rep.Enter() {
		defer rep.Leave()
		rep.FinishSatisfiedWaits()
	}
}

// FinishWait ends a client's wait, and replies how far its write has got.
func (rep *Shell) FinishWait(c *clients.Client) {
	b := c.Block
	rep.Clients.Answer(c, func() {
		if rep.waitsForMissingAOF(b) {
			c.W.Error(command.ErrWaitAOFDisabled)
		} else {
			rep.replyWait(&c.W, b)
		}
	})
}

// AcksAt returns the number of online replicas that have acknowledged offset.
func (rep *Shell) AcksAt(offset int64) int64 {
	return rep.master.countAcks(&clients.Block{Offset: offset})
}
