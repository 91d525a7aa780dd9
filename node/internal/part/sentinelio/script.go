package sentinelio

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"syscall"

	"redislab/node/machine/sentinel"
)

// exitNotExecutable is the exit status reported for a script that turned out not to be executable.
const exitNotExecutable = 2

// runSentinelScript starts a script and tells the state machine when it ends. The caller holds the lock. The script does not
// outlive the node.
func (sh *Shell) runSentinelScript(out sentinel.Script) {
	if sh.Config.Bounds != nil {
		sh.Warnf("No program is run here: %q", out.Argv[0])
		sh.sentinelStep(sentinel.ScriptDone{ID: out.ID, Exit: exitNotExecutable})
		return
	}
	ctx, cancel := context.WithCancel(sh.Host.Context())
	cmd := exec.CommandContext(ctx, sh.FilePath(out.Argv[0]))
	cmd.Args, cmd.Dir = out.Argv, sh.Dir()
	if sh.Config.OwnProcess {
		cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	} else if log, err := os.OpenFile(sh.LogFilePath(), os.O_APPEND|os.O_WRONLY, 0); err == nil { // the script's output belongs to the node here as well
		cmd.Stdout, cmd.Stderr = log, log
		defer log.Close()
	}
	if err := cmd.Start(); err != nil {
		cancel()
		done := sentinel.ScriptDone{ID: out.ID, Exit: exitNotExecutable}
		if errors.Is(err, syscall.EAGAIN) || errors.Is(err, syscall.ENOMEM) {
			done = sentinel.ScriptDone{ID: out.ID, Failed: true}
		}
		sh.sentinelStep(done)
		return
	}
	sh.cancelByScriptID[out.ID] = cancel
	sh.sentinelStep(sentinel.ScriptStarted{ID: out.ID, PID: cmd.Process.Pid})
	sh.Host.Go(func() {
		_ = cmd.Wait() // ProcessState has the result
		cancel()
		if !sh.Enter() {
			return
		}
		defer sh.Leave()
		delete(sh.cancelByScriptID, out.ID)
		done := sentinel.ScriptDone{ID: out.ID, Exit: cmd.ProcessState.ExitCode()}
		if status, ok := cmd.ProcessState.Sys().(syscall.WaitStatus); ok && status.Signaled() {
			done.Exit, done.Signal = 0, int(status.Signal())
		}
		sh.sentinelStep(done)
	})
}
