package socket

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"os"
)

// The causes of a dial that its context has ended. A real timeout matches either context.DeadlineExceeded or
// os.ErrDeadlineExceeded, as a race in package net decides. ErrTimeout matches both, so that no branch stays hidden.
var (
	ErrTimeout  error = timeoutError{}
	errCanceled error = canceledError{}
)

// DialError returns the error of a TCP dial in the form that package net uses.
func DialError(addr string, err error) error {
	op := &net.OpError{Op: "dial", Net: "tcp", Err: DialCause(err)}
	if ap, err := netip.ParseAddrPort(addr); err == nil {
		op.Addr = net.TCPAddrFromAddrPort(ap)
	}
	return op
}

// DialCause returns what package net puts into the *net.OpError of a dial that err has ended.
func DialCause(err error) error {
	switch {
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, os.ErrDeadlineExceeded):
		return ErrTimeout
	case errors.Is(err, context.Canceled):
		return errCanceled
	}
	return err
}

type timeoutError struct{}

func (timeoutError) Error() string   { return "i/o timeout" }
func (timeoutError) Timeout() bool   { return true }
func (timeoutError) Temporary() bool { return true }

func (timeoutError) Is(target error) bool {
	return target == context.DeadlineExceeded || target == os.ErrDeadlineExceeded
}

type canceledError struct{}

func (canceledError) Error() string        { return "operation was canceled" }
func (canceledError) Is(target error) bool { return target == context.Canceled }
