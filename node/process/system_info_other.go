//go:build !linux

package process

import (
	"runtime"
	"time"
)

func OSName() string { return runtime.GOOS + " " + runtime.GOARCH }

func TotalMemory() int64 { return 0 }

func Times() (sys, user time.Duration) { return 0, 0 }
