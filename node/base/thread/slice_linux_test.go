package thread_test

import (
	"testing"

	"golang.org/x/sys/unix"
)

func currentTimeSlice(t *testing.T) uint64 {
	t.Helper()
	attr, err := unix.SchedGetAttr(0, 0)
	if err != nil {
		t.Skip("the system does not tell:", err)
	}
	return attr.Runtime
}
