package wire

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"strings"
	"syscall"
	"time"

	"redislab/lab/say"
	"redislab/node/base/syserr"
	"redislab/node/resp"
)

// DefaultTimeout bounds each read and write when the context has no deadline.
const DefaultTimeout = 10 * time.Second

// DialFunc opens a connection on the nodes' network.
type DialFunc func(ctx context.Context, network, addr string) (net.Conn, error)

// Conn is one connection. Only one goroutine may use it at a time.
type Conn struct {
	nc               net.Conn
	br               *bufio.Reader
	ctx              context.Context
	stopContextWatch func() bool
	bytesRead        int64 // read from the connection so far
}

// Dial connects within DefaultTimeout. The connection closes when ctx ends.
func Dial(ctx context.Context, dial DialFunc, addr string) (*Conn, error) {
	soon, cancel := context.WithTimeout(ctx, DefaultTimeout)
	defer cancel()
	nc, err := dial(soon, "tcp", addr)
	if err != nil {
		return nil, say.Errorf("connect to %s: %w", "连接 %s：%w", addr, err)
	}
	c := &Conn{nc: nc, ctx: ctx}
	c.br = bufio.NewReader(countingReader{c})
	c.stopContextWatch = context.AfterFunc(ctx, func() { _ = nc.Close() })
	return c, nil
}

type countingReader struct{ c *Conn }

func (r countingReader) Read(p []byte) (int, error) {
	_ = r.c.nc.SetReadDeadline(r.c.deadline())
	n, err := r.c.nc.Read(p)
	r.c.bytesRead += int64(n)
	return n, err
}

func (c *Conn) deadline() time.Time {
	end := time.Now().Add(DefaultTimeout)
	if d, ok := c.ctx.Deadline(); ok && d.Before(end) {
		return d
	}
	return end
}

// Close closes the connection.
func (c *Conn) Close() error {
	c.stopContextWatch()
	return c.nc.Close()
}

// Consumed returns the number of bytes read and used so far.
func (c *Conn) Consumed() int64 { return c.bytesRead - int64(c.br.Buffered()) }

// Send writes one command.
func (c *Conn) Send(args ...string) error {
	_ = c.nc.SetWriteDeadline(c.deadline())
	if _, err := c.nc.Write(resp.AppendCommand(nil, args...)); err != nil {
		return fmt.Errorf("send: %w", err)
	}
	return nil
}

// Do sends a command and reads its reply. An error reply is a Value, not an error.
func (c *Conn) Do(args ...string) (resp.Value, error) {
	// A server that refuses a client says why and hangs up, perhaps before the command is sent.
	if err := c.Send(args...); err != nil && !syserr.Is(err, syscall.EPIPE) && !syserr.Is(err, syscall.ECONNRESET) {
		return resp.Value{}, err
	}
	return c.Read()
}

// Read reads one reply, or one message that a master or publisher sends.
func (c *Conn) Read() (resp.Value, error) {
	v, err := resp.ReadValue(c.br)
	if err != nil {
		return v, say.Errorf("read reply: %w", "读取响应：%w", err)
	}
	return v, nil
}

func (c *Conn) readLine() (string, error) {
	s, err := c.br.ReadString('\n')
	if err != nil {
		return "", fmt.Errorf("read: %w", err)
	}
	return strings.TrimRight(s, "\r\n"), nil
}

// DoWithin is like Do with its own time limit.
func (c *Conn) DoWithin(d time.Duration, args ...string) (resp.Value, error) {
	bounded, cancel := context.WithTimeout(c.ctx, d)
	defer cancel()
	whole := c.ctx
	c.ctx = bounded
	defer func() { c.ctx = whole }()
	return c.Do(args...)
}

// Size returns the length of a command on the wire, which is what the command adds to a replication
// offset.
func Size(args ...string) int64 { return int64(len(resp.AppendCommand(nil, args...))) }
