package transport

import "io"

// hangUp only closes, because child processes don't inherit sockets on Windows.
func hangUp(c io.Closer) { _ = c.Close() }
