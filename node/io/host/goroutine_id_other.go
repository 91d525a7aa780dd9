//go:build !amd64 && !arm64

package host

import (
	"bytes"
	"runtime"
	"strconv"
)

// goroutineID returns a number that identifies the calling goroutine while it lives.
func goroutineID() uintptr {
	var buf [64]byte
	head := bytes.Fields(buf[:runtime.Stack(buf[:], false)]) // "goroutine 7 [running]:"
	id, _ := strconv.ParseUint(string(head[1]), 10, 64)
	return uintptr(id)
}
