//go:build !linux

package data

import "syscall"

// killOnParentExit has no counterpart here: a server may outlive tests that are cut short.
func killOnParentExit() *syscall.SysProcAttr { return nil }
