//go:build !linux

package thread_test

import "testing"

func currentTimeSlice(t *testing.T) uint64 {
	t.Helper()
	return 0
}
