package thread

import (
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// minTimeSlice is the shortest time slice that Linux grants. The usual one is about 3 ms.
const minTimeSlice = 100 * time.Microsecond

// RequestShortSlices requests short time slices for the calling thread, and reports whether it got them. Linux has them since 6.12.
//
// A thread with short slices runs sooner after it becomes ready, and others run sooner while it is busy. Its share of the processor stays
// the same.
func RequestShortSlices() bool { return setTimeSlice(minTimeSlice) }

func resetTimeSlice() { setTimeSlice(0) }

func setTimeSlice(d time.Duration) bool {
	attr, err := unix.SchedGetAttr(0, 0)
	if err != nil || attr.Policy != unix.SCHED_NORMAL {
		return false
	}
	attr.Runtime = uint64(d)
	if unix.SchedSetAttr(0, attr, 0) != nil {
		return false
	}
	attr, err = unix.SchedGetAttr(0, 0) // older kernels ignore the request
	return err == nil && attr.Runtime == uint64(d)
}

// Yield lets other threads run that wait for the caller's processor.
func Yield() { syscall.RawSyscall(syscall.SYS_SCHED_YIELD, 0, 0, 0) }
