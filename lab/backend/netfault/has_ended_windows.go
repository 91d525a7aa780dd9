package netfault

import "net"

// hasEnded reports whether this end has closed a connection. A node does so as soon as it notices that its client has.
func hasEnded(c *net.TCPConn) bool {
	raw, err := c.SyscallConn()
	return err != nil || raw.Control(func(uintptr) {}) != nil
}
