// Package syserr formats operating-system errors as strerror(3) does. Redis prints them that way, so those are the words that people search for.
//
//	_, err := os.Open("/x/temp-123.rdb")
//	err.Error()      // open /x/temp-123.rdb: no such file or directory
//	syserr.Text(err) // No such file or directory
//
// The manual doesn't show this package's names, so it promises nothing.
package syserr

import (
	"context"
	"errors"
	"net"
	"os"
	"runtime"
	"strings"
	"syscall"
)

// Text returns what the system said, without the operation and the file name or address that Go puts before it. For an error that isn't the
// system's, it returns the innermost text.
func Text(err error) string {
	var (
		errno syscall.Errno
		dns   *net.DNSError
	)
	switch {
	case err == nil:
		return "Success"
	case errors.As(err, &errno):
		return errnoText(posixErrno(runtime.GOOS, errno))
	case errors.As(err, &dns) && dns.IsNotFound:
		return "Name or service not known" // the text of gai_strerror(3)
	case errors.As(err, &dns):
		return "Temporary failure in name resolution"
	case errors.Is(err, os.ErrDeadlineExceeded), errors.Is(err, context.DeadlineExceeded):
		return errnoText(syscall.ETIMEDOUT)
	}
	for next := err; next != nil; next = errors.Unwrap(next) {
		err = next
	}
	return capitalize(err.Error())
}

// errnoText uses Linux's words for the network errors that macOS words differently, so that logs are the same on both.
func errnoText(errno syscall.Errno) string {
	switch errno {
	case syscall.ETIMEDOUT:
		return "Connection timed out"
	case syscall.EADDRNOTAVAIL:
		return "Cannot assign requested address"
	}
	return capitalize(errno.Error())
}

// Call returns Text after the name of the system call that failed, if Go reports it: "bind: Address already in use".
func Call(err error) string {
	var call *os.SyscallError
	if errors.As(err, &call) {
		return call.Syscall + ": " + Text(err)
	}
	return Text(err)
}

// Reword returns the whole text of an error, with the system's part worded by Text: "saving: open /x/temp-123.rdb: no such file or
// directory" becomes "saving: No such file or directory".
func Reword(err error) string {
	text := err.Error()
	if sysErr := systemError(err); sysErr != nil {
		text = strings.Replace(text, sysErr.Error(), Text(sysErr), 1)
	}
	return text
}

// Reworded returns an error that wraps err and has the text of Reword. It returns err itself if that is its text already.
func Reworded(err error) error {
	if err == nil || Reword(err) == err.Error() {
		return err
	}
	return Say(err, Reword(err))
}

// Say returns an error that wraps err and has another text.
func Say(err error, text string) error { return rewordedError{err, text} }

type rewordedError struct {
	error
	text string
}

func (s rewordedError) Error() string { return s.text }
func (s rewordedError) Unwrap() error { return s.error }

// systemError returns the outermost error that Go has put around an error of the system, or nil if there is none.
func systemError(err error) error {
	switch err := err.(type) {
	case nil, plainError:
		return nil
	case syscall.Errno, *os.PathError, *os.LinkError, *os.SyscallError, *net.OpError, *net.DNSError:
		return err
	case interface{ Unwrap() error }:
		return systemError(err.Unwrap())
	case interface{ Unwrap() []error }:
		for _, one := range err.Unwrap() {
			if sysErr := systemError(one); sysErr != nil {
				return sysErr
			}
		}
	}
	return nil
}

// Plain returns an error that wraps err and has the text of Text. It returns nil for nil.
func Plain(err error) error {
	if err == nil {
		return nil
	}
	return plainError{err}
}

type plainError struct{ error }

func (p plainError) Error() string { return Text(p.error) }
func (p plainError) Unwrap() error { return p.error }

func capitalize(text string) string {
	if text == "" {
		return text
	}
	return strings.ToUpper(text[:1]) + text[1:]
}
