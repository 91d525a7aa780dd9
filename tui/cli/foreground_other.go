//go:build !unix

package cli

func inBackground() bool { return false }
