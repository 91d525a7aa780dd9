package clients

import (
	"slices"
	"time"

	"redislab/node/engine/command"
	"redislab/node/internal/part/core"
	"redislab/node/redis/version"
)

// RerunOnWakeSince is the release since which a woken command starts over. It has to pass the checks again, and it counts as a call only when
// its wait has ended.
const RerunOnWakeSince = version.Redis72

// heldByPause reports whether a pause holds back a woken command. The key then becomes ready again when the pause ends.
func (reg *Registry) heldByPause(c *Client, k watchKey) bool {
	spec := c.Block.Spec
	if !reg.Version.Behaves(RerunOnWakeSince) || !reg.Pause.Blocks(c, spec, spec.Flags) {
		return false
	}
	if !slices.Contains(reg.Pause.deferredReadyKeys, k) {
		reg.Pause.deferredReadyKeys = append(reg.Pause.deferredReadyKeys, k)
	}
	return true
}

// requeueBlockedClient moves a client that was woken for nothing to the back of the queues of its other keys. The queue of ready keeps its order, because all
// clients in it are woken in turn.
func (reg *Registry) requeueBlockedClient(c *Client, ready watchKey) {
	if !reg.Version.Behaves(RerunOnWakeSince) {
		return
	}
	for _, key := range c.Block.KeyWait.Keys {
		if k := (watchKey{ready.db, key}); k != ready {
			reg.blockedClients.byKey[k] = append(removeClient(reg.blockedClients.byKey[k], c), c)
		}
	}
}

// RecordBlockedCall keeps the time of a command that waits, and counts a woken one that has replied. It reports whether the command is one of
// these.
func (reg *Registry) RecordBlockedCall(c *Client, spec *command.Spec, argv [][]byte, took time.Duration, failed bool) bool {
	switch b := c.Block; {
	case !reg.Version.Behaves(RerunOnWakeSince):
		return false
	case b == nil: // BlockOnKeys keeps the time
	case b.WaitsForAcks:
		b.Spec, b.Argv, b.runTime = spec, core.CopyArgs(argv), took
	case b.KeyWait == nil:
		return false
	default:
		b.runTime += took
		if c.Ctx.Blocked == nil {
			reg.recordUnblockedCall(c, b, false)
			if failed && b.Spec != nil {
				reg.CmdStats[b.Spec.ID].Failed++
			}
		}
	}
	return true
}

// recordUnblockedCall counts the command whose wait b has ended, unless the version has counted it at its start.
func (reg *Registry) recordUnblockedCall(c *Client, b *Block, endedByError bool) {
	if b.Spec == nil || !reg.Version.Behaves(RerunOnWakeSince) {
		return
	}
	st := &reg.CmdStats[b.Spec.ID]
	st.Calls++
	st.Usec += b.runTime.Microseconds()
	if endedByError && reg.Version.Behaves(version.Valkey91) {
		st.Rejected++
	} else if endedByError {
		st.Failed++
	}
	reg.Stats.Commands++
	reg.recordCallTime(c, b.Spec, b.Argv, b.runTime, reg.Disk.IsLoading())
}

// recheckDelayWhilePaused is how long a recheck is put off while writes are paused.
const recheckDelayWhilePaused = 100 * time.Millisecond

// startRecheckTimer makes the keys of a blocked client ready after some time, see Block.Recheck. It replaces the timer that the client had.
func (reg *Registry) startRecheckTimer(c *Client, after time.Duration) {
	b := c.Block
	b.recheckTimer.Stop()
	if after <= 0 {
		return
	}
	b.recheckTimer = reg.Host.AfterFunc(after, func() {
		switch {
		case c.Block != b:
		case reg.Pause.BlocksExpiry(): // the command would write
			reg.startRecheckTimer(c, recheckDelayWhilePaused)
		default:
			reg.readyKeys.add(b.db, b.KeyWait.Keys[0])
		}
	})
}
