package faketime

import "syscall"

// EndWithParent returns attributes with which a process ends with its parent. A process whose clock stands still can't notice that itself.
func EndWithParent() *syscall.SysProcAttr { return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }
