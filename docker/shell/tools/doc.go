// Package tools has the utilities that compose files for Redis use, with the options that they use. Any other option is an error.
//
//	status := tools.Run("grep", []string{"-q", "PONG"}, os.Stdin, os.Stdout, os.Stderr)
//
// Most utilities for files are those of u-root. It runs on Linux only.
package tools
