package persist

import (
	"os"
	"syscall"
	"unsafe"
)

// rawFile is a file whose writes bypass Go's scheduler. The log is written between the commands of a batch and their replies, when
// nothing else in the node can run. If the scheduler gave the processor away for these few microseconds, clients would wait for it.
type rawFile struct {
	osFile
	fd uintptr
}

// withRawWrites returns f with quick writes, or f itself if it is not a file of the operating system.
func withRawWrites(f File) File {
	own, ok := f.(osFile)
	if !ok {
		return f
	}
	conn, err := own.SyscallConn()
	if err != nil {
		return f
	}
	q := rawFile{osFile: own}
	if conn.Control(func(fd uintptr) { q.fd = fd }) != nil {
		return f
	}
	return q
}

func (f rawFile) Write(p []byte) (written int, err error) {
	for written < len(p) {
		rest := p[written:]
		n, _, errno := syscall.RawSyscall(syscall.SYS_WRITE, f.fd, uintptr(unsafe.Pointer(&rest[0])), uintptr(len(rest)))
		if errno == syscall.EINTR {
			continue
		}
		if errno != 0 {
			return written, os.NewSyscallError("write", errno)
		}
		written += int(n)
	}
	return written, nil
}
