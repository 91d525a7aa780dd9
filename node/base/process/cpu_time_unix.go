//go:build unix

package process

import (
	"syscall"
	"time"
)

// Times returns the processor time that the process has used.
func Times() (sys, user time.Duration) {
	var r syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &r) != nil {
		return 0, 0
	}
	return time.Duration(r.Stime.Nano()), time.Duration(r.Utime.Nano())
}
