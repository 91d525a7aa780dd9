//go:build !linux

package main

import "errors"

// These are for images, which run on Linux.

func canReplaceFile(string) bool              { return true }
func runAsInit(string, []string) (int, error) { return 0, errors.ErrUnsupported }
