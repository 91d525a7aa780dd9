package files

import (
	"errors"
	"time"

	"golang.org/x/sys/windows"
)

// tryChange runs change and reports whether it may have failed because a file is open. Windows denies access to replace an open file.
func tryChange(change func() error, _ []string) (open bool, err error) {
	err = change()
	return errors.Is(err, windows.ERROR_SHARING_VIOLATION) || errors.Is(err, windows.ERROR_ACCESS_DENIED), err
}

// sleep waits in real time. Simulated time would stand still, because the caller may hold a lock that others wait for.
func sleep(d time.Duration) { windows.SleepEx(uint32(d.Milliseconds()), false) }
