package syserr

import (
	"os"
	"syscall"
	"testing"
)

func TestWindowsNumbers(t *testing.T) {
	for number, want := range map[syscall.Errno]syscall.Errno{10048: syscall.EADDRINUSE, 10061: syscall.ECONNREFUSED, 64: syscall.ECONNRESET, 5: 5} {
		if got := posixErrno("windows", number); got != want {
			t.Errorf("Windows' error %d = %v, want %v", number, got, want)
		}
		if got := posixErrno("linux", number); got != number {
			t.Errorf("Linux's error %d became %d, want it unchanged", number, got)
		}
	}
	if err := os.NewSyscallError("bind", syscall.EADDRINUSE); !Is(err, syscall.EADDRINUSE) || Is(err, syscall.EPIPE) || Is(nil, 0) {
		t.Errorf("Is does not tell %v from other errors", err)
	}
}
