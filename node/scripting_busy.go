package node

import (
	"errors"
	"time"

	"redislab/node/command"
)

// A script that takes long lets others in now and then: at any time those who want to pause or end the node, and after
// busy-reply-threshold clients too. Clients are told that the node is busy, and may kill the script.

var (
	errScriptKilled = errors.New("Script killed by user with SCRIPT KILL...")
	errNodeEnded    = errors.New("the node has ended")
)

// Busy implements script.Host.
func (h scriptHost) Busy() error {
	n, run := h.n, h.n.scripts.currentRun
	if n.scripts.debugSession != nil {
		return n.scripts.debugSession.yield()
	}
	if !run.blocksOthers {
		run.blocksOthers, run.blockingSince = true, time.Now()
		n.host.BeginLongCommand()
	}
	for {
		if err := n.admitClients(run); err != nil || !n.scriptNeedsTurn(run) {
			return err
		}
	}
}

// admitClients lets others in for a moment, or for a little longer while the script waits for its turn. It returns why the script has to
// end, nil if it may continue.
func (n *Node) admitClients(run *scriptRun) error {
	elapsed := n.host.Since(n.startedAt) - run.startedAt
	if limit := n.directives.Int("busy-reply-threshold"); !run.busy && limit > 0 && elapsed >= time.Duration(limit)*time.Millisecond {
		run.busy = true
		n.host.AdmitClients()
		n.warnf("Slow script detected: still in execution after %d milliseconds. You can try killing the script using the %s command. "+
			"Script name is: %s.", elapsed.Milliseconds(), run.killCommand(), run.script.SHA)
	}
	now, runs := n.ks.Now, true
	if run.busy {
		n.server.Poll(run.caller, n.flushBatch)
	}
	n.server.WhileUnlocked(func() {
		runs = n.host.RunUnlockedOrPause(func() { n.awaitScriptTurn(run) }, func() { n.releaseScriptTurn(run) })
	})
	n.ks.Now, n.currentClient = now, run.caller // a script sees no time pass
	switch {
	case !runs:
		return errNodeEnded
	case n.cfg.Bounds != nil && !n.scriptNeedsTurn(run) && time.Since(run.blockingSince) > maxScriptTime:
		n.warnf("Script ended after %v.", maxScriptTime)
		return errScriptKilled
	case run.killed:
		n.noticef("Lua script killed by user with SCRIPT KILL.")
		return errScriptKilled
	}
	return nil
}

// endBusyScript lets everybody in again, and processes what the master has sent meanwhile.
func (n *Node) endBusyScript(run *scriptRun) {
	if run.blocksOthers {
		n.host.EndLongCommand()
	}
	if run.busy {
		n.pause.release()
	}
}

// busyError returns the error that other clients get while the script runs.
func (r *scriptRun) busyError() string {
	if r.isFunction {
		return command.ErrBusyFunction
	}
	return command.ErrBusy
}

// killCommand returns the command that ends the script.
func (r *scriptRun) killCommand() string {
	if r.isFunction {
		return "FUNCTION KILL"
	}
	return "SCRIPT KILL"
}

// cmdKill implements SCRIPT KILL and FUNCTION KILL. SCRIPT KILL does not end a function, nor FUNCTION KILL a script.
func (s *scriptingState) cmdKill(ctx *command.Ctx) {
	switch run := s.currentRun; {
	case run == nil:
		ctx.Error(command.ErrScriptNotBusy)
	case run.caller.hasFlag(flagMaster):
		ctx.Error(command.ErrScriptOfMaster)
	case run.hasWritten:
		ctx.Error(command.ErrScriptWrote)
	case run.isFunction != (ctx.Spec.Parent == "function"):
		ctx.Error(run.caller.n.directives.Named(run.busyError()))
	default:
		run.killed = true
		ctx.OK()
	}
}
