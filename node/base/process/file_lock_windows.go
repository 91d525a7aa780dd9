package process

import (
	"math"
	"os"

	"golang.org/x/sys/windows"
)

// lockByteOffset returns a position far beyond the end of any file: Windows lets nobody else read the bytes that are locked.
func lockByteOffset() *windows.Overlapped { return &windows.Overlapped{OffsetHigh: math.MaxInt32} }

// Lock takes a lock that lasts until Unlock or the end of the process. It fails at once if this process or another one holds the lock.
func Lock(f *os.File) error {
	return windows.LockFileEx(windows.Handle(f.Fd()), windows.LOCKFILE_EXCLUSIVE_LOCK|windows.LOCKFILE_FAIL_IMMEDIATELY, 0, 1, 0, lockByteOffset())
}

// Unlock releases the lock.
func Unlock(f *os.File) { _ = windows.UnlockFileEx(windows.Handle(f.Fd()), 0, 1, 0, lockByteOffset()) }
