package netfault

import (
	"errors"
	"io"
	"net"
	"os"
	"syscall"

	"redislab/lab/internal/sockets/socket"
)

func errTimedOut() error { return os.NewSyscallError("connect", syscall.ETIMEDOUT) }

func errRefused() error { return os.NewSyscallError("connect", syscall.ECONNREFUSED) }

func errUnreachable() error { return os.NewSyscallError("connect", syscall.ENETUNREACH) }

// dialError returns the error of a failed dial in the form that package net uses.
func dialError(network, addr string, err error) error {
	var op *net.OpError
	if errors.As(err, &op) {
		return err
	}
	return &net.OpError{Op: "dial", Net: network, Addr: tcpAddr(addr), Err: socket.DialCause(err)}
}

// ioError returns the error of a read or write in the form that package net uses. The end of a stream stays io.EOF.
func ioError(op string, c net.Conn, err error) error {
	if err == nil || errors.As(err, new(*net.OpError)) || errors.Is(err, io.EOF) {
		return err
	}
	if errors.Is(err, os.ErrClosed) {
		err = net.ErrClosed
	}
	var number syscall.Errno
	if errors.As(err, &number) {
		err = os.NewSyscallError(op, number)
	}
	return &net.OpError{Op: op, Net: "tcp", Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: err}
}

// errorSeenByPeer returns what the reader of the other direction sees when a stream ends with err.
func errorSeenByPeer(err error) error {
	if err == nil || errors.Is(err, io.EOF) || errors.Is(err, net.ErrClosed) {
		return io.EOF
	}
	return syscall.ECONNRESET
}

func tcpAddr(addr string) net.Addr {
	ap, err := parseAddr(addr)
	if err != nil {
		return nil
	}
	return net.TCPAddrFromAddrPort(ap)
}
