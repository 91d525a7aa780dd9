package node

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"syscall"

	"redislab/node/sentinel"
)

// exitNotExecutable is the exit status reported for a script that turned out not to be executable.
const exitNotExecutable = 2

// runSentinelScript starts a script and tells the state machine when it ends. The caller holds the lock. The script does not
// outlive the node.
func (n *Node) runSentinelScript(out sentinel.Script) {
	if n.cfg.Bounds != nil {
		n.warnf("No program is run here: %q", out.Argv[0])
		n.sentinelStep(sentinel.ScriptDone{ID: out.ID, Exit: exitNotExecutable})
		return
	}
	ctx, cancel := context.WithCancel(n.host.Context())
	cmd := exec.CommandContext(ctx, n.filePath(out.Argv[0]))
	cmd.Args, cmd.Dir = out.Argv, n.dir()
	if n.cfg.OwnProcess {
		cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	} else if log, err := os.OpenFile(n.logFilePath(), os.O_APPEND|os.O_WRONLY, 0); err == nil { // the script's output belongs to the node here as well
		cmd.Stdout, cmd.Stderr = log, log
		defer log.Close()
	}
	if err := cmd.Start(); err != nil {
		cancel()
		done := sentinel.ScriptDone{ID: out.ID, Exit: exitNotExecutable}
		if errors.Is(err, syscall.EAGAIN) || errors.Is(err, syscall.ENOMEM) {
			done = sentinel.ScriptDone{ID: out.ID, Failed: true}
		}
		n.sentinelStep(done)
		return
	}
	n.sentinel.cancelByScriptID[out.ID] = cancel
	n.sentinelStep(sentinel.ScriptStarted{ID: out.ID, PID: cmd.Process.Pid})
	n.host.Go(func() {
		_ = cmd.Wait() // ProcessState has the result
		cancel()
		if !n.enter() {
			return
		}
		defer n.leave()
		delete(n.sentinel.cancelByScriptID, out.ID)
		done := sentinel.ScriptDone{ID: out.ID, Exit: cmd.ProcessState.ExitCode()}
		if status, ok := cmd.ProcessState.Sys().(syscall.WaitStatus); ok && status.Signaled() {
			done.Exit, done.Signal = 0, int(status.Signal())
		}
		n.sentinelStep(done)
	})
}
