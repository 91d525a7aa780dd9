package main

import (
	"os"
	"runtime"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// exitBySignal ends the process by a signal, so that its parent sees the same status as for redis-server.
func exitBySignal(s syscall.Signal) {
	var byDefault [4]uintptr // the kernel's struct sigaction, with SIG_DFL: Go's runtime would print and exit with status 2
	const maskSize = 8
	_, _, _ = syscall.RawSyscall6(syscall.SYS_RT_SIGACTION, uintptr(s), uintptr(unsafe.Pointer(&byDefault)), 0, maskSize, 0, 0)
	runtime.LockOSThread()
	_ = unix.Tgkill(os.Getpid(), unix.Gettid(), s) // to this thread: another one might get it only after the exit below
	os.Exit(128 + int(s))                          // the first process of a container ignores it
}
