//go:build !(linux || darwin || freebsd || netbsd || openbsd || dragonfly || windows)

package process

import "os"

// Lock does nothing where there are no such locks, as in Redis.
func Lock(*os.File) error { return nil }

func Unlock(*os.File) {}
