package process

import (
	"bytes"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// OSName returns the name, release and architecture of the system, as uname reports them.
func OSName() string { return osName() }

var osName = sync.OnceValue(func() string {
	var u unix.Utsname
	if unix.Uname(&u) != nil {
		return "Linux"
	}
	text := func(b []byte) string { return string(bytes.TrimRight(b, "\x00")) }
	return text(u.Sysname[:]) + " " + text(u.Release[:]) + " " + text(u.Machine[:])
})

// TotalMemory returns the machine's memory in bytes. Like Redis, it asks only once.
func TotalMemory() int64 { return totalMemory() }

var totalMemory = sync.OnceValue(func() int64 {
	var s unix.Sysinfo_t
	if unix.Sysinfo(&s) != nil {
		return 0
	}
	return int64(s.Totalram) * int64(s.Unit)
})

// Times returns the processor time that the process has used.
func Times() (sys, user time.Duration) {
	var r unix.Rusage
	if unix.Getrusage(unix.RUSAGE_SELF, &r) != nil {
		return 0, 0
	}
	return time.Duration(r.Stime.Nano()), time.Duration(r.Utime.Nano())
}
