//go:build !linux

package netfault

import "io"

// openBlackHole returns nil: only on Linux can a socket make the dials of other processes hang.
func openBlackHole(string) io.Closer { return nil }
