package tap

import (
	"net"
	"syscall"

	"redislab/lab/internal/sockets/peek"
)

// SyscallConn returns the socket of c, for a type that wraps c. Under TLS, c must come from [peek.TLSClient].
func SyscallConn(c net.Conn) (syscall.RawConn, error) { return peek.Socket(c) }
