//go:build linux || darwin || netbsd || openbsd

package process

import (
	"math"
	"syscall"
)

// RaiseFileLimit tries to let the process open need files. It returns how many it may open, and the reason if that is fewer.
func RaiseFileLimit(need int64) (limit int64, err error) {
	var now syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &now); err != nil {
		return need, err // the limit is unknown: assume that it is high enough
	}
	if now.Cur >= uint64(need) {
		return need, nil
	}
	for _, more := range []syscall.Rlimit{{Cur: uint64(need), Max: max(now.Max, uint64(need))}, {Cur: now.Max, Max: now.Max}} {
		failure := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &more)
		if failure == nil {
			now.Cur = more.Cur
			break
		}
		err = failure
	}
	return int64(min(now.Cur, math.MaxInt64)), err
}
