package netfault

import (
	"errors"
	"io"
	"net"
	"syscall"
	"time"
)

// blackHole is a listening socket whose queue is full, so the kernel drops the SYNs of further dials.
type blackHole struct {
	listener net.Listener
	filler   net.Conn
}

func (h blackHole) Close() error { return errors.Join(h.listener.Close(), h.filler.Close()) }

// openBlackHole makes dials to addr hang, also those of other processes. It returns nil if that is not possible.
func openBlackHole(addr string) io.Closer {
	l, err := listenTCP(addr, time.Sleep)
	if err != nil {
		return nil
	}
	raw, err := l.(*net.TCPListener).SyscallConn()
	if err == nil {
		err = raw.Control(func(fd uintptr) { _ = syscall.Listen(int(fd), 0) }) // room for one connection; with more, the first dials would only stay silent
	}
	if err != nil {
		_ = l.Close() // nobody knows of it
		return nil
	}
	filler, err := net.DialTimeout("tcp", addr, fillTimeout)
	if err != nil {
		return l // somebody else's dial has filled the queue
	}
	return blackHole{l, filler}
}

const fillTimeout = 200 * time.Millisecond
