package files

import (
	"errors"
	"io/fs"
	"os"
	"syscall"
	"time"
)

var errFileIsOpen = errors.New("the file is open, so Windows would refuse")

// tryChange runs change unless this process has one of the files open.
func tryChange(change func() error, paths []string) (open bool, err error) {
	const descriptors = "/proc/self/fd/"
	entries, err := os.ReadDir(descriptors)
	if err != nil {
		return false, err
	}
	for _, path := range paths {
		file, err := os.Lstat(path)
		if err != nil {
			continue
		}
		for _, e := range entries {
			if other, err := os.Stat(descriptors + e.Name()); err == nil && os.SameFile(file, other) {
				return true, &fs.PathError{Op: "change", Path: path, Err: errFileIsOpen}
			}
		}
	}
	return false, change()
}

// sleep waits in real time. Simulated time would stand still, because the caller may hold a lock that others wait for.
func sleep(d time.Duration) {
	left := syscall.NsecToTimespec(d.Nanoseconds())
	for syscall.Nanosleep(&left, &left) == syscall.EINTR {
	}
}
