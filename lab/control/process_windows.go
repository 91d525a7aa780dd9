package control

import (
	"os"
	"os/exec"
)

// processTree is only the program: on Windows, the processes that it has started outlive it.
type processTree struct{ cmd *exec.Cmd }

func startTree(cmd *exec.Cmd, _ bool) (*processTree, error) { return &processTree{cmd}, cmd.Start() }

func (t *processTree) signal(sig os.Signal) bool { return t.cmd.Process.Signal(sig) == nil }

func (t *processTree) forward(sig os.Signal) { t.signal(sig) }

func (*processTree) close() {}
