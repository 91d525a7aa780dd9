//go:build unix && !linux

package proc

import "syscall"

// processAttr keeps a terminal's signals away from the nodes.
func processAttr() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// isStopped always returns true: this system only shows that the signal was sent.
func isStopped(int) bool { return true }
