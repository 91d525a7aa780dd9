//go:build !linux

package transport

import (
	"errors"
	"io"
	"net"
)

// loop exists on Linux only; elsewhere each connection has goroutines of its own.
type loop struct{}

func newLoop(*Server) (*loop, error) { return nil, errors.New("the event loop needs epoll") }

func (*loop) serve(net.Conn) bool    { return false }
func (*loop) run()                   {}
func (*loop) shutdown()              {}
func (*loop) wake()                  {}
func (*loop) endBatch()              {}
func (*loop) writesReported() bool   { return true }
func (*loop) poll(Client, func())    {}
func (*loop) whileUnlocked(f func()) { f() }

func lockLowLatencyThread() {}

func hangUp(c io.Closer) { _ = c.Close() }
