package cli

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"redislab/node/base/syserr"
	"redislab/node/client/secure"
	"redislab/node/resp"
)

// address is where a server listens. A socket wins over host and port.
type address struct {
	host   string
	port   int
	socket string
}

// parseAddress reads HOST:PORT. Redis writes IPv6 addresses without brackets, so they are optional.
func parseAddress(text string) (a address, ok bool) {
	colon := strings.LastIndex(text, ":")
	port, err := strconv.Atoi(text[colon+1:])
	if colon < 0 || err != nil {
		return address{}, false
	}
	return address{host: strings.Trim(text[:colon], "[]"), port: port}, true
}

// String returns the address as messages show it.
func (a address) String() string {
	if a.socket != "" {
		return a.socket
	}
	return a.host + ":" + strconv.Itoa(a.port)
}

// endpoint returns the arguments for net.Dial.
func (a address) endpoint() (network, addr string) {
	if a.socket != "" {
		return "unix", a.socket
	}
	return "tcp", net.JoinHostPort(a.host, strconv.Itoa(a.port))
}

// conn is a connection to a server. Unlike resp.ReadValue, it takes replies with any number of items.
type conn struct {
	net.Conn
	stopWatching  func() bool
	parser        resp.Parser
	buf           []byte
	consumedBytes int          // bytes of buf that were returned as replies
	readTimeout   atomic.Int64 // how long the server may be silent, as a time.Duration; 0 means for ever
}

// dial connects to a server, without logging in.
func (p *cliSession) dial(a address) (*conn, error) {
	c, err := p.dialSocket(a)
	if err != nil {
		return nil, fmt.Errorf("Could not connect to Redis at %s: %w", a, syserr.Plain(err))
	}
	if !p.tls.enabled {
		return p.newConn(c, c), nil
	}
	config, err := p.tls.config(p.env.ReadFile, p.ownsProcess)
	if err != nil {
		_ = c.Close() // nothing was sent
		return nil, fmt.Errorf("Could not negotiate a TLS connection: %w", err)
	}
	inner := tls.Client(c, config)
	if err := inner.HandshakeContext(p.ctx); err != nil {
		_ = c.Close() // the handshake's error says more
		return nil, fmt.Errorf("Could not connect to Redis at %s: SSL_connect failed: %w", a, syserr.Say(err, errorReason(err)))
	}
	return p.newConn(inner, c), nil
}

// newConn returns a connection whose socket is closed when the run is cancelled.
func (p *cliSession) newConn(stream, socket net.Conn) *conn {
	return &conn{Conn: stream, stopWatching: context.AfterFunc(p.ctx, func() { _ = socket.Close() })}
}

// Close closes the connection.
func (c *conn) Close() error {
	defer c.stopWatching()
	return c.Conn.Close()
}

// dialSocket opens the connection as -t, -4 and -6 say. The other family is used only if the host has no address of the preferred one.
func (p *cliSession) dialSocket(a address) (net.Conn, error) {
	network, addr := a.endpoint()
	ctx, preferred := p.ctx, network
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if p.connectTimeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, p.connectTimeout)
		defer cancel()
	}
	if network == "tcp" && p.ipv4 {
		preferred = "tcp4"
	} else if network == "tcp" && p.ipv6 {
		preferred = "tcp6"
	}
	c, err := p.env.Dial(ctx, preferred, addr)
	if preferred != network && (errors.As(err, new(*net.AddrError)) || errors.As(err, new(*net.DNSError))) {
		c, err = p.env.Dial(ctx, network, addr)
	}
	if timeout := net.Error(nil); errors.As(err, &timeout) && timeout.Timeout() {
		return nil, syserr.Say(err, "Connection timed out")
	}
	return c, err
}

// do sends a command and returns the next reply. An error reply is no error.
func (c *conn) do(args ...string) (resp.Value, error) {
	if err := c.send(args); err != nil {
		return resp.Value{}, err
	}
	return c.receive()
}

// pipeline is do for several commands at once.
func (c *conn) pipeline(commands [][]string) (replies []resp.Value, err error) {
	var out []byte
	for _, args := range commands {
		out = resp.AppendCommand(out, args...)
	}
	if _, err := c.Write(out); err != nil {
		return nil, connError(err)
	}
	replies = make([]resp.Value, len(commands))
	for i := range replies {
		if replies[i], err = c.receive(); err != nil {
			return nil, err
		}
	}
	return replies, nil
}

func firstError(replies []resp.Value) (err error) {
	for _, v := range replies {
		err = cmp.Or(err, v.Err())
	}
	return err
}

func (c *conn) send(args []string) error {
	if _, err := c.Write(resp.AppendCommand(nil, args...)); err != nil {
		return connError(err)
	}
	return nil
}

// receive waits for the next reply.
func (c *conn) receive() (resp.Value, error) {
	for {
		v, used, err := c.parser.Next(c.buf[c.consumedBytes:])
		if err != nil {
			return v, fmt.Errorf("Error: %w", err)
		}
		if c.consumedBytes += used; used > 0 {
			return v, nil
		}
		if err := c.fill(); err != nil {
			return v, connError(err)
		}
	}
}

// fill reads more bytes into buf.
func (c *conn) fill() error {
	if c.consumedBytes > 0 {
		c.buf, c.consumedBytes = c.buf[:copy(c.buf, c.buf[c.consumedBytes:])], 0
	}
	c.buf = slices.Grow(c.buf, 16<<10)
	if d := c.readTimeout.Load(); d > 0 {
		c.setReadTimeout(time.Duration(d))
	}
	n, err := c.Read(c.buf[len(c.buf):cap(c.buf)])
	if c.buf = c.buf[:len(c.buf)+n]; n > 0 {
		return nil // an error comes again with the next read
	}
	return err
}

// setReadTimeout makes receive fail when nothing arrives for d. Another goroutine may call it while receive waits.
func (c *conn) setReadTimeout(d time.Duration) {
	c.readTimeout.Store(int64(d))
	_ = c.SetReadDeadline(time.Now().Add(d)) // it fails only on a closed connection, which the next read reports
}

// connError words the error of a read or a write.
func connError(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return syserr.Say(err, "Error: Server closed the connection")
	}
	return syserr.Say(err, "Error: "+errorReason(err))
}

// closedByServer reports whether err means that the other side has ended the connection.
func closedByServer(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || syserr.Is(err, syscall.ECONNRESET)
}

// errorReason returns the words of OpenSSL, without its codes, or those of the operating system.
func errorReason(err error) string {
	text := secure.OpenSSLReason(err)
	if _, words, ok := strings.Cut(text, "SSL routines::"); ok {
		return words
	}
	return text
}
