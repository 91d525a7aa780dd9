//go:build !linux

package process

import "runtime"

// OSName returns Go's names for the system and its architecture.
func OSName() string { return runtime.GOOS + " " + runtime.GOARCH }
