package scripting

import (
	"errors"
	"time"

	"redislab/node/engine/command"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
)

// A script that takes long lets others in now and then: at any time those who want to pause or end the node, and after
// busy-reply-threshold clients too. Clients are told that the node is busy, and may kill the script.

var errScriptKilled = errors.New("Script killed by user with SCRIPT KILL...")

// Busy implements script.Host.
func (h scriptHost) Busy() error {
	rt, run := h.rt, h.rt.currentRun
	if rt.debugSession != nil {
		return rt.debugSession.yield()
	}
	if !run.blocksOthers {
		run.blocksOthers, run.blockingSince = true, time.Now()
		rt.Host.BeginLongCommand()
	}
	for {
		if err := rt.admitClients(run); err != nil || !rt.scriptNeedsTurn(run) {
			return err
		}
	}
}

// admitClients lets others in for a moment, or for a little longer while the script waits for its turn. It returns why the script has to
// end, nil if it may continue.
func (rt *Runtime) admitClients(run *scriptRun) error {
	elapsed := rt.Host.Since(rt.StartedAt) - run.startedAt
	if limit := rt.Directives.Int("busy-reply-threshold"); !run.busy && limit > 0 && elapsed >= time.Duration(limit)*time.Millisecond {
		run.busy = true
		rt.Host.AdmitClients()
		rt.Warnf("Slow script detected: still in execution after %d milliseconds. You can try killing the script using the %s command. "+
			"Script name is: %s.", elapsed.Milliseconds(), run.killCommand(), run.script.SHA)
	}
	now, runs := rt.Keys.Now, true
	if run.busy {
		rt.Transport.Poll(run.caller, rt.Dispatcher.FlushBatch)
	}
	owed := run.engine.SimulatedWork() - run.slept
	run.slept += owed
	wait := func() {
		time.Sleep(owed)
		rt.awaitScriptTurn(run)
	}
	rt.Transport.WhileUnlocked(func() {
		runs = rt.Host.RunUnlockedOrPause(wait, func() { rt.releaseScriptTurn(run) })
	})
	rt.Keys.Now, rt.Clients.Current = now, run.caller // a script sees no time pass
	switch {
	case !runs:
		return core.ErrNodeEnded
	case rt.Config.Bounds != nil && !rt.scriptNeedsTurn(run) && time.Since(run.blockingSince) > core.MaxScriptTime:
		rt.Warnf("Script ended after %v.", core.MaxScriptTime)
		return errScriptKilled
	case run.killed:
		rt.Noticef("Lua script killed by user with SCRIPT KILL.")
		return errScriptKilled
	}
	return nil
}

// endBusyScript lets everybody in again, and processes what the master has sent meanwhile.
func (rt *Runtime) endBusyScript(run *scriptRun) {
	if run.blocksOthers {
		rt.Host.EndLongCommand()
	}
	if run.busy {
		rt.Clients.Pause.Release()
	}
}

// killCommand returns the command that ends the script.
func (r *scriptRun) killCommand() string {
	if r.isFunction {
		return "FUNCTION KILL"
	}
	return "SCRIPT KILL"
}

// cmdKill implements SCRIPT KILL and FUNCTION KILL. SCRIPT KILL does not end a function, nor FUNCTION KILL a script.
func (rt *Runtime) cmdKill(ctx *command.Ctx) {
	switch run := rt.currentRun; {
	case run == nil:
		ctx.Error(command.ErrScriptNotBusy)
	case run.caller.HasFlag(clients.FlagMaster):
		ctx.Error(command.ErrScriptOfMaster)
	case run.hasWritten:
		ctx.Error(command.ErrScriptWrote)
	case run.isFunction != (ctx.Spec.Parent == "function"):
		ctx.Error(rt.BusyReply())
	default:
		run.killed = true
		ctx.OK()
	}
}

// BusyReply returns the error that other clients get while the script runs.
func (rt *Runtime) BusyReply() string {
	if rt.currentRun.isFunction {
		return rt.Directives.Named(command.ErrBusyFunction)
	}
	return rt.Directives.Named(command.ErrBusy)
}

// scriptNeedsTurn reports whether a script needs a turn before it may continue.
func (rt *Runtime) scriptNeedsTurn(run *scriptRun) bool {
	b := rt.Config.Bounds
	return b != nil && b.Turns != nil && !run.hasTurn && time.Since(run.blockingSince) > core.MaxScriptTimeWithoutTurn
}

// awaitScriptTurn waits for a turn if the script needs one, but no longer than TurnPollInterval. The caller must not hold the lock.
func (rt *Runtime) awaitScriptTurn(run *scriptRun) {
	if !rt.scriptNeedsTurn(run) {
		return
	}
	select {
	case rt.Config.Bounds.Turns <- struct{}{}:
		run.hasTurn, run.blockingSince = true, time.Now() // the time spent waiting does not count
	case <-time.After(core.TurnPollInterval):
	}
}

// releaseScriptTurn gives the script's turn back, if it has one.
func (rt *Runtime) releaseScriptTurn(run *scriptRun) {
	if run.hasTurn {
		run.hasTurn = false
		<-rt.Config.Bounds.Turns
	}
}

// IsHalfDone reports whether a script runs, and the data may have only a part of its writes or of its transaction's.
func (rt *Runtime) IsHalfDone() bool { return rt.Running() && (rt.currentRun.hasWritten || rt.InExec) }
