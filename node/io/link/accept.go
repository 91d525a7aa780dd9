package link

import (
	"errors"
	"net"
	"syscall"
	"time"
)

// Accept accepts connections until the listener closes. It calls admit inside for each; admit must call Serve or close the connection.
func (s *Links[ID, M]) Accept(ln net.Listener, admit func(conn net.Conn)) {
	s.host.Go(func() {
		for {
			conn, err := ln.Accept()
			switch {
			case err == nil:
				if !s.admit(conn, admit) {
					return
				}
			case errors.Is(err, net.ErrClosed), errors.Is(err, syscall.EINVAL), s.host.Context().Err() != nil:
				return // it does not listen any more
			default:
				s.host.Verbosef("Error accepting cluster node: %v", err)
				s.host.Wait(acceptRetryDelay, nil)
			}
		}
	})
}

// acceptRetryDelay is how long Accept waits when the system is out of descriptors.
const acceptRetryDelay = 50 * time.Millisecond

// admit calls the function admit inside. It returns false when the node has ended.
func (s *Links[ID, M]) admit(conn net.Conn, admit func(net.Conn)) bool {
	if !s.host.Enter() {
		conn.Close()
		return false
	}
	defer s.host.Leave()
	admit(conn)
	return true
}
