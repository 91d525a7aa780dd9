//go:build unix

package control

import (
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"
)

// processTree is a program and the processes that it has started. Its methods must not be called concurrently.
type processTree struct {
	cmd *exec.Cmd
	descendants
	guard      *exec.Cmd // nil without a shell
	guardInput io.WriteCloser
}

// guardScript kills the tree if its input ends early, because this process has died. $1 is the tree's marker.
const guardScript = `read -r group; read -r closed && exit
[ -z "$group" ] || kill -s KILL -- "-$group"
for round in 1 2 3; do
	for file in $(printf '%s\n' /proc/[0-9]*/environ | xargs grep -lsF "$1"); do file=${file%/*}; kill -s KILL "${file##*/}"; done
done`

// startTree starts cmd in a process group of its own, unless it may need the terminal. Then it stays in the shell's job, so that input,
// ctrl-c, ctrl-z and pipelines work as they would without the lab.
func startTree(cmd *exec.Cmd, sharesTerminal bool) (*processTree, error) {
	marker := "REDISLAB_RUN_" + rand.Text() + "=1" // a name of its own, since the program may run another lab
	cmd.Env, cmd.SysProcAttr = append(cmd.Env, marker), processAttr(!sharesTerminal || !hasTerminal())
	t := &processTree{cmd: cmd, guard: exec.Command("/bin/sh", "-c", guardScript, "guard", marker)}
	t.guard.Env, t.guard.SysProcAttr = []string{"PATH=/usr/bin:/bin:" + os.Getenv("PATH")}, &syscall.SysProcAttr{Setsid: true}
	var err error
	if t.guardInput, err = t.guard.StdinPipe(); err != nil {
		return nil, err
	}
	if t.guard.Start() != nil {
		t.guard = nil
	}
	if err := cmd.Start(); err != nil {
		t.close()
		return nil, err
	}
	if cmd.SysProcAttr.Setpgid {
		fmt.Fprint(t.guardInput, cmd.Process.Pid)
	}
	t.descendants = descendantsOf(cmd.Process.Pid, marker)
	return t, nil
}

func hasTerminal() bool {
	tty, err := os.Open("/dev/tty")
	return err == nil && tty.Close() == nil
}

// signal sends a signal once to each process of the tree, and reports whether there was any.
func (t *processTree) signal(sig os.Signal) bool {
	number, _ := sig.(syscall.Signal)
	if pids, ok := t.list(); ok {
		for _, pid := range pids {
			_ = syscall.Kill(pid, number) // it may just have ended
		}
		return len(pids) > 0
	}
	return syscall.Kill(-t.cmd.Process.Pid, number) == nil || t.cmd.Process.Signal(sig) == nil
}

// forward passes a signal on to the program's process group or, if it has none, to the program.
func (t *processTree) forward(sig os.Signal) {
	t.list() // while their parents live, it also finds the processes without the marker
	if number, ok := sig.(syscall.Signal); !ok || syscall.Kill(-t.cmd.Process.Pid, number) != nil {
		_ = t.cmd.Process.Signal(sig) // it may just have ended
	}
}

// close dismisses the guard.
func (t *processTree) close() {
	if t.guard != nil {
		fmt.Fprint(t.guardInput, "\n\n")
		_ = t.guard.Wait() // its status says nothing
	}
}
