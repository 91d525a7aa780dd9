package data

import "syscall"

// killOnParentExit ends the server also when the tests are cut short (a time-out panics past Cleanup).
func killOnParentExit() *syscall.SysProcAttr { return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }
