package syserr

import (
	"errors"
	"runtime"
	"syscall"
)

// Is is errors.Is for an error number such as syscall.EADDRINUSE. It also works on Windows, which has other numbers for the same errors.
func Is(err error, want syscall.Errno) bool {
	var errno syscall.Errno
	return errors.Is(err, want) || errors.As(err, &errno) && posixErrno(runtime.GOOS, errno) == want
}

// posixErrno returns the number that POSIX systems have for an error of the system goos, or errno itself if they have none.
func posixErrno(goos string, errno syscall.Errno) syscall.Errno {
	if goos != "windows" {
		return errno
	}
	switch errno {
	case 39, 112: // ERROR_HANDLE_DISK_FULL, ERROR_DISK_FULL
		return syscall.ENOSPC
	case 10043: // WSAEPROTONOSUPPORT
		return syscall.EPROTONOSUPPORT
	case 10047: // WSAEAFNOSUPPORT
		return syscall.EAFNOSUPPORT
	case 10048: // WSAEADDRINUSE
		return syscall.EADDRINUSE
	case 10049: // WSAEADDRNOTAVAIL
		return syscall.EADDRNOTAVAIL
	case 10051, 1231: // WSAENETUNREACH, ERROR_NETWORK_UNREACHABLE
		return syscall.ENETUNREACH
	case 10053, 10058: // WSAECONNABORTED, WSAESHUTDOWN
		return syscall.EPIPE
	case 10054, 64: // WSAECONNRESET, ERROR_NETNAME_DELETED
		return syscall.ECONNRESET
	case 10060: // WSAETIMEDOUT
		return syscall.ETIMEDOUT
	case 10061, 1225: // WSAECONNREFUSED, ERROR_CONNECTION_REFUSED
		return syscall.ECONNREFUSED
	case 10065, 1232: // WSAEHOSTUNREACH, ERROR_HOST_UNREACHABLE
		return syscall.EHOSTUNREACH
	}
	return errno
}
