package process

import (
	"time"

	"golang.org/x/sys/windows"
)

// Times returns the processor time that the process has used.
func Times() (sys, user time.Duration) {
	var created, exited, inKernel, inUser windows.Filetime
	if windows.GetProcessTimes(windows.CurrentProcess(), &created, &exited, &inKernel, &inUser) != nil {
		return 0, 0
	}
	return durationOf(inKernel), durationOf(inUser)
}

// durationOf reads t as a length of time. Its method Nanoseconds would read it as a date.
func durationOf(t windows.Filetime) time.Duration {
	ticks := int64(t.HighDateTime)<<32 | int64(t.LowDateTime)
	return time.Duration(ticks) * 100 * time.Nanosecond
}
