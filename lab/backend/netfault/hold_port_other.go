//go:build !linux

package netfault

import (
	"errors"
	"net"
)

type heldPort struct{}

func (*heldPort) Close() error { return nil }

func (*heldPort) listen() (net.Listener, error) { return nil, errors.ErrUnsupported }

// closeAndHold only closes. MacOS doesn't refuse connections to a port that somebody holds without listening: they hang until they time out.
func closeAndHold(l net.Listener) (*heldPort, error) { return nil, l.Close() }
