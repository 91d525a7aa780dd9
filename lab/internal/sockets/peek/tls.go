package peek

import (
	"crypto/tls"
	"errors"
	"net"
	"os"
	"sync"
	"syscall"
)

// TLSConn is a tls.Conn in which [Socket] also finds the bytes that TLS has already taken from the socket.
type TLSConn struct {
	*tls.Conn

	readMu    sync.Mutex
	transport transport
	buffer    [1]byte
	ahead     []byte // the part of buffer that Read hasn't returned yet
}

// TLSClient is like tls.Client. Complete the handshake before you pass the result to [Socket].
func TLSClient(conn net.Conn, config *tls.Config) *TLSConn {
	c := &TLSConn{transport: transport{Conn: conn}}
	c.Conn = tls.Client(&c.transport, config)
	return c
}

// NetConn returns the connection beneath TLS.
func (c *TLSConn) NetConn() net.Conn { return c.transport.Conn }

func (c *TLSConn) Read(p []byte) (int, error) {
	c.readMu.Lock()
	defer c.readMu.Unlock()
	if len(c.ahead) == 0 {
		return c.Conn.Read(p)
	}
	n := copy(p, c.ahead)
	c.ahead = c.ahead[n:]
	return n, nil
}

// socket looks into the buffers of TLS, and then beneath it. It never waits.
func (c *TLSConn) socket() (syscall.RawConn, error) {
	if !c.readMu.TryLock() {
		return Empty{}, nil // the reader gets whatever arrives
	}
	defer c.readMu.Unlock()
	if len(c.ahead) > 0 {
		return Readable{}, nil
	}
	c.transport.refusesReads = true
	n, err := c.Conn.Read(c.buffer[:])
	c.transport.refusesReads = false
	c.ahead = c.buffer[:n]
	switch {
	case n > 0:
		return Readable{}, nil
	case errors.Is(err, os.ErrDeadlineExceeded):
		return Socket(c.NetConn())
	}
	return Empty{}, err
}

// transport is the connection beneath TLS. It can refuse reads with a timeout, which TLS survives. A real deadline
// would replace the client's own, and a tap beneath TLS would record a failed read.
type transport struct {
	net.Conn
	refusesReads bool
}

func (t *transport) Read(p []byte) (int, error) {
	if t.refusesReads {
		return 0, os.ErrDeadlineExceeded
	}
	return t.Conn.Read(p)
}
