//go:build !linux

package simtime

import "syscall"

// endWithParent returns nil, since Build works only on Linux.
func endWithParent() *syscall.SysProcAttr { return nil }

func awaitSockets() {}
