package simtime

import "syscall"

// endWithParent returns attributes with which a process ends with its parent. A process whose clock stands still can't notice that itself.
func endWithParent() *syscall.SysProcAttr { return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }
