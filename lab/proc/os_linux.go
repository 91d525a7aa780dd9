package proc

import (
	"bytes"
	"fmt"
	"os"
	"syscall"
)

// processAttr keeps a terminal's signals away from the nodes, and makes the nodes end with this process, however it ends.
func processAttr() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

// isStopped reports whether the kernel has stopped the process.
func isStopped(pid int) bool {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return true // no way to know: the signal was sent
	}
	// The state follows the program's name, which is in parentheses and may contain any character.
	if i := bytes.LastIndexByte(stat, ')'); i >= 0 && i+2 < len(stat) {
		return stat[i+2] == 'T' || stat[i+2] == 't'
	}
	return true
}
