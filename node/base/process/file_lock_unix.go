//go:build linux || darwin || freebsd || netbsd || openbsd || dragonfly

package process

import (
	"os"
	"syscall"
)

// Lock takes a lock that lasts until Unlock or the end of the process. It fails at once if this process or
// another one holds the lock.
func Lock(f *os.File) error { return syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) }

// Unlock releases the lock. Closing the file may not be enough: a program that is just being started still has a
// copy of the descriptor.
func Unlock(f *os.File) { _ = syscall.Flock(int(f.Fd()), syscall.LOCK_UN) }
