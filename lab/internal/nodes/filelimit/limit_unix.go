//go:build linux || darwin || netbsd || openbsd

package filelimit

import (
	"math"
	"syscall"
)

// OfProcess returns how many files the process may open; ok is false if that is unknown.
func OfProcess() (limit int64, ok bool) {
	var now syscall.Rlimit
	err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &now)
	return int64(min(now.Cur, math.MaxInt64)), err == nil
}
