package clients

import (
	"slices"
	"time"

	"redislab/node/engine/command"
	"redislab/node/internal/part/core"
	"redislab/node/io/host"
)

// Pause is what keeps commands waiting: CLIENT PAUSE, and a failover for which writes have to stop.
type Pause struct {
	pausesAll         bool  // CLIENT PAUSE ALL
	pausesWrites      bool  // CLIENT PAUSE WRITE
	endsAt            int64 // ms, the end of CLIENT PAUSE
	forFailover       bool  // writes are paused for a failover
	forSlots          bool  // writes are paused for the handover of an atomic slot migration
	timer             *host.Timer
	waiting           []*Client
	deferredReadyKeys []watchKey // that became ready for commands that have to wait, see heldByPause
	released          bool       // the waiting commands are to be processed at the end of the batch
}

// HasClientPause reports whether CLIENT PAUSE is in effect.
func (p *Pause) HasClientPause() bool { return p.pausesAll || p.pausesWrites }

// BlocksExpiry reports whether no key may be deleted now: replicas would be told of it.
func (p *Pause) BlocksExpiry() bool { return p.HasClientPause() || p.forFailover || p.forSlots }

// Blocks reports whether the client's command has to wait for the end of a pause.
func (p *Pause) Blocks(c *Client, spec *command.Spec, flags command.Flags) bool {
	if !p.BlocksExpiry() || c.HasFlag(FlagReplica) {
		return false
	}
	if p.pausesAll {
		return true
	}
	if c.HasFlag(FlagSlotImport) && !p.pausesWrites && !p.forFailover {
		return false // or two masters that swap slots would wait for each other
	}
	if spec.Name == "exec" && c.Multi != nil {
		flags |= c.Multi.CombinedFlags
	}
	return flags&(command.Write|command.MayReplicate) != 0
}

// Postpone keeps a command until the pause ends.
func (p *Pause) Postpone(c *Client, argv [][]byte) {
	c.Block = &Block{WaitsForUnpause: true, Argv: core.CopyArgs(argv)}
	c.Flags |= FlagPaused
	p.waiting = append(p.waiting, c)
}

// PauseClients starts or extends a pause. As in Redis, the later end and the stricter kind win.
func (reg *Registry) PauseClients(all bool, until int64) {
	if reg.Pause.HasClientPause() {
		until = max(until, reg.Pause.endsAt)
	}
	if all {
		reg.Pause.pausesAll = true
	} else {
		reg.Pause.pausesWrites = true
	}
	reg.Pause.endsAt = until
	reg.Pause.timer.Stop()
	reg.Pause.timer = reg.Host.AfterFunc(time.Duration(until-reg.NowMs)*time.Millisecond, func() {
		if reg.NowMs >= reg.Pause.endsAt {
			reg.Unpause()
		}
	})
}

func (reg *Registry) Unpause() {
	reg.Pause.pausesAll, reg.Pause.pausesWrites, reg.Pause.endsAt = false, false, 0
	reg.Pause.Release()
}

// EndFailoverPause lets writes continue after a failover, unless CLIENT PAUSE still holds them back.
func (reg *Registry) EndFailoverPause() {
	reg.Pause.forFailover = false
	if !reg.Pause.HasClientPause() {
		reg.Pause.Release()
	}
}

// Release lets the paused commands run at the end of this batch.
func (p *Pause) Release() { p.released = true }

// runPausedCommands processes the commands that waited for the end of a pause; another pause makes them wait again. One of the commands may
// freeze the node: the others then wait until that has ended too.
func (reg *Registry) runPausedCommands() {
	if !reg.Pause.released || reg.Host.Frozen() {
		return
	}
	reg.Pause.released = false
	for _, k := range reg.Pause.deferredReadyKeys {
		reg.readyKeys.add(k.db, k.key)
	}
	reg.Pause.deferredReadyKeys = nil
	reg.ServeReadyKeys()
	for _, c := range slices.Clone(reg.Pause.waiting) {
		if c.Block == nil {
			continue // an earlier client in the list has killed this one
		}
		argv := c.Block.Argv
		reg.Unblock(c)
		reg.Dispatcher.ProcessCommand(c, argv)
		reg.Resume(c)
		if reg.Host.Frozen() {
			reg.Pause.released = true
			return
		}
	}
	reg.Replication.ResumeMasterStream()
}

// BeginFailover pauses writes until EndFailoverPause.
func (p *Pause) BeginFailover() { p.forFailover = true }

// IsForFailover reports whether a failover has paused writes.
func (p *Pause) IsForFailover() bool { return p.forFailover }

// SetForSlots pauses or resumes writes for the handover of slots.
func (p *Pause) SetForSlots(paused bool) {
	if p.forSlots && !paused {
		p.Release()
	}
	p.forSlots = paused
}
