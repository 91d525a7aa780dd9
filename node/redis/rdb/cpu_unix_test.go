//go:build unix

package rdb

import (
	"syscall"
	"testing"
	"time"
)

// reportCPU adds the processor time of the process to the results. A busy machine disturbs it less than the elapsed time.
func reportCPU(b *testing.B) (done func()) {
	used := func() time.Duration {
		var u syscall.Rusage
		syscall.Getrusage(syscall.RUSAGE_SELF, &u)
		return time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	before := used()
	return func() { b.ReportMetric((used()-before).Seconds()*1000/float64(b.N), "cpu-ms/op") }
}
