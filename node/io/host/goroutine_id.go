//go:build amd64 || arm64

package host

// goroutineID returns a number that identifies the calling goroutine while it lives. It must be fast, because each Enter calls it: it takes about
// a nanosecond.
func goroutineID() uintptr
