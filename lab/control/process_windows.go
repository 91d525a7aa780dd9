package control

import "syscall"

func processAttr(bool) *syscall.SysProcAttr { return nil }

// killGroup does nothing: on Windows, the processes that a program has started outlive it.
func killGroup(int) {}
