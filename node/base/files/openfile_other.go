//go:build !linux && !windows

package files

import "time"

// tryChange runs change. These systems don't tell which files are open.
func tryChange(change func() error, _ []string) (open bool, err error) { return false, change() }

func sleep(d time.Duration) { time.Sleep(d) }
