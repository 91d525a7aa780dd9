//go:build unix

package process

import (
	"os"
	"syscall"
)

// StopSelf stops the process until somebody sends it SIGCONT.
func StopSelf() { _ = syscall.Kill(os.Getpid(), syscall.SIGSTOP) }
