package netfault

import (
	"errors"
	"math"
	"net"
	"os"
	"syscall"
)

// heldPort is a socket that is bound but doesn't listen. Connections to its port are refused as if nobody had the port, and nobody else
// can take it.
type heldPort struct{ *os.File }

// closeAndHold closes a listener and returns its socket, which no longer listens; nil if that is not possible.
//
// A new socket would not do. The port would be free for a moment, and binding it fails while a program that is just being started has a
// copy of the listener (see listenTCP).
func closeAndHold(l net.Listener) (*heldPort, error) {
	tcp, ok := l.(*net.TCPListener)
	if !ok {
		return nil, l.Close()
	}
	socket, err := tcp.File()
	if closed := l.Close(); err != nil {
		return nil, closed
	}
	p := &heldPort{socket}
	if p.change(0, func(fd int) error { return syscall.Shutdown(fd, syscall.SHUT_RD) }) != nil {
		return nil, p.Close()
	}
	return p, nil
}

// listen returns a listener on the held port.
func (p *heldPort) listen() (net.Listener, error) {
	if err := p.change(1, func(fd int) error { return syscall.Listen(fd, math.MaxUint16) }); err != nil { // Linux lowers it to somaxconn
		return nil, err
	}
	return net.FileListener(p.File)
}

// change sets whether others may share the port, and then calls do. While the socket doesn't listen, nobody may. To listen, it must share
// the port with the node's last connections, which have it for a while after their end.
func (p *heldPort) change(shared int, do func(fd int) error) error {
	raw, err := p.SyscallConn()
	if err != nil {
		return err
	}
	var failed error
	err = raw.Control(func(fd uintptr) {
		if failed = syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_REUSEADDR, shared); failed == nil {
			failed = do(int(fd))
		}
	})
	return errors.Join(err, failed)
}
