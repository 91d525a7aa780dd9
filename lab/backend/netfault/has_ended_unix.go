//go:build unix

package netfault

import (
	"errors"
	"net"
	"syscall"
)

// hasEnded reports whether either end has closed a connection, even if its reader has yet to notice.
func hasEnded(c *net.TCPConn) (ended bool) {
	raw, err := c.SyscallConn()
	if err != nil {
		return true
	}
	err = raw.Control(func(fd uintptr) { // Go's sockets never block
		n, _, err := syscall.Recvfrom(int(fd), make([]byte, 1), syscall.MSG_PEEK)
		ended = n == 0 && err == nil || errors.Is(err, syscall.ECONNRESET)
	})
	return ended || err != nil
}
