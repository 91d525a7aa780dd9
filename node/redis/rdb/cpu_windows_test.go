package rdb

import "testing"

// reportCPU does nothing: only Unix tells the processor time of a process in this way.
func reportCPU(*testing.B) (done func()) { return func() {} }
