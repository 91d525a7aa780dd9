//go:build !linux

package main

import "errors"

// These are for images, which run on Linux.

func dropRoot(string, ...string) error        { return errors.ErrUnsupported }
func canReplace(string) bool                  { return true }
func runAsInit(string, []string) (int, error) { return 0, errors.ErrUnsupported }
