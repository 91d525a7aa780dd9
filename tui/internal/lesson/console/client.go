package console

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"redislab/lab/view"
	"redislab/node/base/syserr"
	"redislab/node/client/dialog"
	"redislab/node/resp"
)

// Dialer opens a connection to a node's address.
type Dialer func(ctx context.Context, addr string) (net.Conn, error)

// Client is one connection to one node. It keeps the same state as redis-cli: the selected database, an open
// transaction, and whether the connection streams. Call its methods one at a time; only Close may be called at
// any time.
type Client struct {
	addr string
	dial Dialer

	mu   sync.Mutex // guards conn, because Close may come from another goroutine
	conn net.Conn

	r           *bufio.Reader
	promptState dialog.State
	repliesOff  bool // after CLIENT REPLY OFF
	unreachable bool // the last command got no connection
	mayRunLater bool // it was sent, and then given up
	Streaming   bool // after SUBSCRIBE or MONITOR: replies arrive without a command

	Asking   bool           // send ASKING before the next command, because its slot is moving to this node
	Redirect *view.Redirect // where the last reply redirected the client, or nil
}

// NewClient returns a client. It connects when the first command is sent.
func NewClient(addr string, dial Dialer) *Client { return &Client{addr: addr, dial: dial} }

// Close closes the connection. A call in progress then ends with an error.
func (c *Client) Close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conn != nil {
		_ = c.conn.Close() // the connection is given up, so an error doesn't matter
		c.conn = nil
	}
}

func (c *Client) currentConn() net.Conn {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.conn
}

// Do sends a command and returns what redis-cli would print. If the connection has gone stale since the last
// command, Do reconnects once.
func (c *Client) Do(ctx context.Context, args []string) string {
	c.Redirect, c.unreachable, c.mayRunLater = nil, false, false
	defer func() { c.Asking = false }()
	switch strings.ToLower(args[0]) {
	case "sync": // SYNC has no reply: the data set follows at once
		return "(error) this console does not speak the replication stream; use: redis-cli --replica\n"
	case "psync":
		return NewClient(c.addr, c.dial).showPSyncReply(ctx, args)
	}
	fresh := c.currentConn() == nil
	out, err := c.roundTrip(ctx, args)
	if err != nil && !fresh && isStaleConnError(err) && ctx.Err() == nil && !strings.EqualFold(args[0], "shutdown") {
		c.reset()
		out, err = c.roundTrip(ctx, args)
	}
	if err == nil {
		return out
	}
	c.reset()
	switch {
	case ctx.Err() != nil:
		c.mayRunLater = !errors.Is(err, errConnect)
		return out + "(given up)\n"
	case errors.Is(err, errConnect):
		c.unreachable = true
		return fmt.Sprintf("Could not connect to Redis at %s: %s\n", c.addr, rootCause(err))
	case strings.EqualFold(args[0], "shutdown") && isStaleConnError(err):
		return out
	case isStaleConnError(err):
		return out + "Error: Server closed the connection\n"
	}
	return out + "Error: " + rootCause(err) + "\n"
}

// showPSyncReply shows a node's reply to PSYNC. It needs a connection of its own, because the replication stream
// follows the reply.
func (c *Client) showPSyncReply(ctx context.Context, args []string) string {
	defer c.Close()
	if err := c.connect(ctx); err != nil {
		return fmt.Sprintf("Could not connect to Redis at %s: %s\n", c.addr, rootCause(err))
	}
	stop := context.AfterFunc(ctx, c.Close)
	defer stop()
	reply, err := c.psync(args)
	switch {
	case ctx.Err() != nil:
		return "(given up)\n"
	case err != nil:
		return "Error: " + rootCause(err) + "\n"
	case reply.Kind == resp.SimpleString:
		return reply.String() + "\n" + "(the replication stream that follows is not shown)\n"
	}
	return reply.String() + "\n"
}

func (c *Client) psync(args []string) (resp.Value, error) {
	conn := c.currentConn()
	if conn == nil {
		return resp.Value{}, net.ErrClosed
	}
	if _, err := conn.Write(resp.AppendCommand(nil, args...)); err != nil {
		return resp.Value{}, err
	}
	for { // the master sends empty lines to keep the connection alive while it creates its snapshot
		next, err := c.r.Peek(1)
		if err != nil {
			return resp.Value{}, err
		}
		if next[0] != '\n' {
			return resp.ReadValue(c.r)
		}
		_, _ = c.r.Discard(1) // Peek has buffered it
	}
}

var errConnect = errors.New("connect")

func isStaleConnError(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, net.ErrClosed) || syserr.Is(err, syscall.ECONNRESET) ||
		syserr.Is(err, syscall.EPIPE)
}

// rootCause returns the last part of a network error, which says what happened: "Connection refused".
func rootCause(err error) string {
	if errors.As(err, new(syscall.Errno)) {
		return syserr.Text(err)
	}
	if op, ok := errors.AsType[*net.OpError](err); ok {
		err = op.Err
	}
	s := err.Error()
	s = s[strings.LastIndex(s, ": ")+1:]
	s = strings.TrimSpace(s)
	if s == "" {
		return err.Error()
	}
	return strings.ToUpper(s[:1]) + s[1:]
}

// reset closes the connection. The database stays selected, as in redis-cli.
func (c *Client) reset() {
	c.Close()
	c.promptState.Abort()
	c.repliesOff, c.Streaming = false, false
}

func (c *Client) roundTrip(ctx context.Context, args []string) (string, error) {
	if err := c.connect(ctx); err != nil {
		return "", err
	}
	stop := context.AfterFunc(ctx, c.Close)
	defer stop()
	conn := c.currentConn()
	if conn == nil {
		return "", net.ErrClosed
	}
	if c.Asking {
		if _, err := conn.Write(resp.AppendCommand(nil, "ASKING")); err != nil {
			return "", err
		}
		if _, err := resp.ReadValue(c.r); err != nil {
			return "", err
		}
	}
	if _, err := conn.Write(resp.AppendCommand(nil, args...)); err != nil {
		return "", err
	}
	if c.skipsReply(args) {
		return "", nil
	}
	return c.readReplies(args)
}

func (c *Client) connect(ctx context.Context) error {
	if c.currentConn() != nil {
		return nil
	}
	conn, err := c.dial(ctx, c.addr)
	if err != nil {
		return fmt.Errorf("%w: %w", errConnect, err)
	}
	c.mu.Lock()
	c.conn = conn
	c.mu.Unlock()
	c.r = bufio.NewReader(conn)
	if c.promptState.DB == 0 {
		return nil
	}
	if _, err := conn.Write(resp.AppendCommand(nil, "SELECT", strconv.Itoa(c.promptState.DB))); err != nil {
		return err
	}
	_, err = resp.ReadValue(c.r)
	return err
}

// readReplies reads the replies to one command. It also prints push messages that arrive in between.
func (c *Client) readReplies(args []string) (string, error) {
	var out strings.Builder
	for left := replyCount(args); left > 0; {
		r, err := resp.ReadValue(c.r)
		if err != nil {
			return out.String(), err
		}
		out.WriteString(FormatFor(args, r))
		if r.Kind == resp.Push && !dialog.Subscribes(args[0]) {
			continue
		}
		left--
		c.updateState(args, r)
		if r.Err() != nil {
			break
		}
	}
	return out.String(), nil
}

// Next reads what a streaming connection sends: it waits for one reply and adds those that have already arrived.
func (c *Client) Next(ctx context.Context) (string, error) {
	stop := context.AfterFunc(ctx, c.Close)
	defer stop()
	var out strings.Builder
	for n := 0; n == 0 || n < 100 && c.r.Buffered() > 0; n++ {
		r, err := resp.ReadValue(c.r)
		if err != nil {
			c.reset()
			return out.String(), err
		}
		out.WriteString(formatReply(r))
	}
	return out.String(), nil
}

// updateState updates the state that the prompt shows, as redis-cli does.
func (c *Client) updateState(args []string, r resp.Value) {
	c.Redirect = c.readRedirect(r)
	c.promptState.Note(args, r)
	if dialog.Streams(args[0]) && r.Err() == nil {
		c.Streaming = true
	}
}

// skipsReply reports whether a command has no reply because of CLIENT REPLY.
func (c *Client) skipsReply(args []string) bool {
	if len(args) != 3 || !strings.EqualFold(args[0], "client") || !strings.EqualFold(args[1], "reply") {
		return c.repliesOff
	}
	switch strings.ToLower(args[2]) {
	case "on":
		c.repliesOff = false
	case "off":
		c.repliesOff = true
	case "skip":
		return true
	}
	return c.repliesOff
}

// replyCount returns how many replies a command has. A subscription has one per channel.
func replyCount(args []string) int {
	if dialog.Subscribes(args[0]) {
		return max(1, len(args)-1)
	}
	return 1
}
