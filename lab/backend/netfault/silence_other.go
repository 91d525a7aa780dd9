//go:build !linux

package netfault

import (
	"net"
	"syscall"
)

func dropIncoming(syscall.Conn, bool) {}

func lookUpSocket(_, _ net.Addr) socketState { return socketState{} }
