package persist

import (
	"cmp"
	"os"
	"syscall"
)

// datasync is fsync without the metadata that is not needed to read the file again, such as its time.
func datasync(f *os.File) error {
	conn, err := f.SyscallConn()
	if err != nil {
		return err
	}
	failed := conn.Control(func(fd uintptr) {
		for err = syscall.EINTR; err == syscall.EINTR; {
			err = syscall.Fdatasync(int(fd))
		}
	})
	return cmp.Or(failed, os.NewSyscallError("fdatasync", err))
}
