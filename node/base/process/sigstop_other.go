//go:build !unix

package process

// StopSelf does nothing: there is no SIGSTOP.
func StopSelf() {}
