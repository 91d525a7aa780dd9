package netfault

import (
	"context"
	"errors"
	"net"
	"os"
	"syscall"
	"time"

	"redislab/node/syserr"
)

// How long to wait for a port that is busy though nobody seems to have it, and how often to try it meanwhile. This is wall time, since
// the kernel knows no other.
const (
	reopenPatience = 500 * time.Millisecond
	reopenEvery    = 2 * time.Millisecond
)

// listenTCP opens a listening socket at an address that was in use until a moment ago.
//
// Closing a listener does not always free its port at once. A program that this process starts at the same moment (a real server, a
// sentinel's script) begins as a copy of this process, with a copy of every socket. It gives them up only when it has become that
// program. On a busy machine that takes tens of milliseconds, in which binding fails with "address already in use". So listenTCP tries
// again for a while. If somebody really uses the address, it is still in use after that.
func listenTCP(addr string, rest func(time.Duration)) (net.Listener, error) {
	for waited := time.Duration(0); ; waited += reopenEvery {
		l, err := listenOnce(addr)
		if !syserr.Is(err, syscall.EADDRINUSE) || waited >= reopenPatience {
			return l, err
		}
		rest(reopenEvery)
	}
}

// listenOnce opens a listening socket for plain TCP. Go's default is Multipath TCP, whose sockets can't be relied on to keep their port
// when they stop listening.
func listenOnce(addr string) (net.Listener, error) {
	var c net.ListenConfig
	c.SetMultipathTCP(false)
	l, err := c.Listen(context.Background(), "tcp", addr)
	if call := (*os.SyscallError)(nil); errors.As(err, &call) && syserr.Is(call, syscall.EADDRINUSE) {
		call.Err = syscall.EADDRINUSE // Windows has another number and other words
	}
	return l, err
}
