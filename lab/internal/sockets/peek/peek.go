// Package peek lets go-redis look for unread bytes in connections that aren't plain sockets.
//
// go-redis peeks at the file descriptor of a syscall.Conn. Its pool does so to find connections that have ended, and
// its client-side cache to find invalidations. A syscall.Conn that hides its bytes leaves that cache stale.
package peek

import (
	"net"
	"runtime"
	"strings"
	"syscall"
)

// Empty is a socket with nothing to read.
type Empty struct{}

// Control does nothing.
func (Empty) Control(func(fd uintptr)) error { return nil }

// Read does nothing, which go-redis takes for a healthy socket without data.
func (Empty) Read(func(fd uintptr) bool) error { return nil }

// Write does nothing.
func (Empty) Write(func(fd uintptr) bool) error { return nil }

// Readable is a socket that shows that bytes have arrived, but not which. On Windows, where go-redis polls with short
// reads instead, it is like [Empty].
type Readable struct{ Empty }

// Socket implements SyscallConn for a type that wraps c, so that go-redis learns what it would learn from c itself.
// A connection that is neither a syscall.Conn nor a [TLSConn] looks empty.
func Socket(c net.Conn) (syscall.RawConn, error) {
	switch c := c.(type) {
	case syscall.Conn:
		return c.SyscallConn()
	case *TLSConn:
		if !isPoolCheck() {
			return c.socket()
		}
	}
	return Empty{}, nil
}

// isPoolCheck reports whether go-redis's pool is calling. Unlike the cache, the pool never looks beneath TLS: after
// seeing a record without data, such as a session ticket, it would read forever.
func isPoolCheck() bool {
	var callers [8]uintptr
	const skipped = 3 // Callers, isPoolCheck and Socket
	for _, pc := range callers[:runtime.Callers(skipped, callers[:])] {
		if strings.HasSuffix(runtime.FuncForPC(pc-1).Name(), "pool.(*ConnPool).isHealthyConn") {
			return true
		}
	}
	return false
}
