//go:build !linux

package faketime

import "syscall"

// EndWithParent returns nil, since Build works only on Linux.
func EndWithParent() *syscall.SysProcAttr { return nil }
