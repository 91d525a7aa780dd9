//go:build !linux

package main

// newTitleSetter returns nil: the title of the process stays as it is.
func newTitleSetter() (set func(title string)) { return nil }
