//go:build !linux

package main

import "errors"

// leaveRoot is for images, which run on Linux.
func leaveRoot(string) error { return errors.ErrUnsupported }
