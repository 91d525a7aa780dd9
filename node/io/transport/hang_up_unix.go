//go:build unix

package transport

import (
	"io"
	"syscall"
)

// hangUp ends a connection at once. On Linux, it also frees a listener's port at once. Close alone is not enough: while
// another part of the program starts a child process, the child holds copies of all descriptors until it calls exec.
func hangUp(c io.Closer) {
	if s, ok := c.(syscall.Conn); ok {
		if raw, err := s.SyscallConn(); err == nil {
			_ = raw.Control(func(fd uintptr) { _ = syscall.Shutdown(int(fd), syscall.SHUT_RDWR) })
		}
	}
	_ = c.Close()
}
