//go:build !unix

package cli

// Without SIGPIPE, a write to a closed pipe only fails, and never with EPIPE.

func surviveClosedPipes() {}

func terminateSelf() {}
