//go:build !linux

package main

// prepareTitle returns nil: the title of the process stays as it is.
func prepareTitle() (set func(title string)) { return nil }
