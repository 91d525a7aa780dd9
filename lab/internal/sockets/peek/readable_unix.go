//go:build unix

package peek

import (
	"os"
	"syscall"
)

// Read calls f once, with a real socket that holds one byte: go-redis believes only the kernel. Nothing here waits, so
// simulated time keeps going.
func (Readable) Read(f func(fd uintptr) bool) error {
	syscall.ForkLock.RLock() // no child process may inherit the pair
	defer syscall.ForkLock.RUnlock()
	pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err != nil {
		return os.NewSyscallError("socketpair", err)
	}
	defer func() { _ = syscall.Close(pair[0]) }()
	_, err = syscall.Write(pair[1], []byte{0})
	_ = syscall.Close(pair[1]) // so that no read of f can block
	if err != nil {
		return os.NewSyscallError("write", err)
	}
	f(uintptr(pair[0]))
	return nil
}
