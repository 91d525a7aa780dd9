//go:build !linux

package main

import (
	"os"
	"syscall"
)

// exitBySignal ends the process with the status that a shell shows for one that a signal has ended.
func exitBySignal(s syscall.Signal) { os.Exit(128 + int(s)) }
