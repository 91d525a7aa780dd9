package netfault

import (
	"net"
	"syscall"
)

// memClient is a client's end of a connection without a kernel. Before go-redis uses a connection again, it looks whether the socket has been
// closed. There is no socket here, but SyscallConn gives the same answer.
type memClient struct{ *memConn }

// SyscallConn implements syscall.Conn. It returns an error if the connection has ended.
func (c memClient) SyscallConn() (syscall.RawConn, error) {
	if c.isClosed() {
		return nil, net.ErrClosed
	}
	if _, _, err := c.in.take(nil); err != nil {
		return nil, err
	}
	return noSocket{}, nil
}

// noSocket is a socket of which nothing is to be seen.
type noSocket struct{}

func (noSocket) Control(func(fd uintptr)) error { return nil }

func (noSocket) Read(func(fd uintptr) (done bool)) error { return nil }

func (noSocket) Write(func(fd uintptr) (done bool)) error { return nil }
