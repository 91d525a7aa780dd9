//go:build !linux

package transport

import (
	"errors"
	"net"
)

// eventLoop exists on Linux only; elsewhere each connection has goroutines of its own.
type eventLoop struct{}

func newEventLoop(*Server) (*eventLoop, error) { return nil, errors.New("the event loop needs epoll") }

func (*eventLoop) serve(net.Conn) bool    { return false }
func (*eventLoop) run()                   {}
func (*eventLoop) shutdown()              {}
func (*eventLoop) wake()                  {}
func (*eventLoop) endBatch()              {}
func (*eventLoop) writesReported() bool   { return true }
func (*eventLoop) poll(Client, func())    {}
func (*eventLoop) whileUnlocked(f func()) { f() }

func lockLowLatencyThread() {}
