//go:build unix

package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"redislab/node/resp"
)

// A duel sends the same bytes to our server and to a real one, connection by connection, and compares the replies on all connections. After
// each step, another client sends two PINGs to both servers. They process all earlier input before they answer later commands, so the
// result does not depend on the timing.
type duel struct {
	t     *testing.T
	sides []*side // ours, and the real one if there is one
	conns []*conn
	trace []string // the last steps
}

// conn is a connection to each server.
type conn struct {
	ends     []*end
	rule     rule   // for the next replies
	answered bool   // all replies have arrived
	sent     []byte // for the report of a difference
	least    rule   // since commands that may block were sent together with others
	mute     bool   // CLIENT REPLY was sent
}

type end struct {
	*net.TCPConn
	raw    syscall.RawConn
	in     []byte // not compared yet
	closed bool
}

// clusterCommand sends one of the test's own commands to all servers.
func (d *duel) clusterCommand(argv ...string) {
	d.t.Helper()
	for _, s := range d.sides {
		s.ask(d.t, argv...)
	}
}

// fence returns when each server has processed everything that was sent before.
func (d *duel) fence(rounds int) {
	d.t.Helper()
	for range rounds {
		d.clusterCommand("PING", fenceWord)
	}
}

const fenceWord = "fence"

// open connects to both servers. After the reply to the first command, both know the connection.
func (d *duel) open() *conn {
	d.t.Helper()
	c := &conn{}
	for _, s := range d.sides {
		nc, err := net.Dial("tcp", "127.0.0.1:"+s.port)
		if err != nil {
			d.t.Fatalf("%s: %v", s.name, err)
		}
		e := &end{TCPConn: nc.(*net.TCPConn)}
		if e.raw, err = e.SyscallConn(); err != nil {
			d.t.Fatal(err)
		}
		_ = e.SetDeadline(time.Now().Add(patience))
		if _, err := e.Write([]byte("PING\r\n")); err != nil {
			d.t.Fatalf("%s: %v", s.name, err)
		}
		line := make([]byte, len("-NOAUTH Authentication required.\r\n"))
		if _, err := io.ReadFull(e, line); err != nil {
			d.t.Fatalf("%s: %v", s.name, err)
		}
		_ = e.SetDeadline(time.Time{})
		c.ends = append(c.ends, e)
	}
	d.conns = append(d.conns, c)
	return c
}

// cut closes a connection on both sides. With reset, it does so as the system does for a program that was killed.
func (d *duel) cut(c *conn, reset bool) {
	d.save("cut %d, reset %v", d.number(c), reset)
	for i, other := range d.conns {
		if other == c {
			d.conns = append(d.conns[:i], d.conns[i+1:]...)
			break
		}
	}
	for _, e := range c.ends {
		if reset {
			_ = e.SetLinger(0)
		}
		e.Close()
	}
	d.settle(2)
}

func (d *duel) number(c *conn) int {
	for i := range d.conns {
		if d.conns[i] == c {
			return i
		}
	}
	return -1
}

// lengths matches what surrounds the words of a command.
var lengths = regexp.MustCompile(`(\\r\\n)?([$*]\d+\\r\\n)+|(long ){2,}`)

// words returns what was sent, in a readable form.
func words(data []byte) string { return lengths.ReplaceAllString(fmt.Sprintf("%q", data), " ") }

// save records a step for the report of a difference.
func (d *duel) save(format string, args ...any) {
	if len(d.trace) >= 60 {
		d.trace = d.trace[1:]
	}
	d.trace = append(d.trace, fmt.Sprintf(format, args...))
}

// send writes the same to both servers. It returns when they have processed it and their replies were compared.
func (d *duel) send(c *conn, data []byte, r rule) {
	d.t.Helper()
	d.save("%d < %.3000s", d.number(c), words(data))
	if c.answered && c.rule != deaf {
		c.rule = c.least
	}
	c.rule, c.answered = max(c.rule, r), false
	c.sent = append(c.sent, data...)
	c.mute = c.mute || bytes.Contains(bytes.ToLower(c.sent[max(0, len(c.sent)-len(data)-len("reply")):]), []byte("reply"))
	for _, e := range c.ends {
		_ = e.SetWriteDeadline(time.Now().Add(patience))
		if _, err := e.Write(data); errors.Is(err, syscall.ETIMEDOUT) {
			d.t.Fatalf("the server does not read: %v", err)
		}
	}
	d.settle(2 + len(data)/(16<<10))
}

// settle compares the replies on all connections. If some differ, another fence may be needed, because replicas, for example, are served by
// goroutines of their own.
func (d *duel) settle(rounds int) {
	d.t.Helper()
	for began := time.Now(); ; {
		d.fence(rounds)
		var bad string
		for i, c := range d.conns {
			for _, e := range c.ends {
				e.drain()
			}
			if what := c.compare(); what != "" && bad == "" {
				bad = fmt.Sprintf("connection %d: %s\nit sent %s", i, what, words(c.sent))
			}
		}
		if bad == "" {
			break
		}
		if time.Since(began) > patience {
			d.t.Fatalf("%s\nafter\n%s", bad, strings.Join(d.trace, "\n"))
		}
	}
	alive := d.conns[:0]
	for _, c := range d.conns {
		if c.ends[0].closed {
			for _, e := range c.ends {
				e.Close()
			}
			continue
		}
		alive = append(alive, c)
	}
	d.conns = alive
}

// drain reads what the system has received on this connection, without waiting.
func (e *end) drain() {
	buf := make([]byte, 64<<10)
	for !e.closed {
		n, err := 0, error(nil)
		if failed := e.raw.Read(func(fd uintptr) bool {
			n, err = syscall.Read(int(fd), buf)
			return true
		}); failed != nil {
			err = failed
		}
		switch {
		case errors.Is(err, syscall.EINTR):
		case errors.Is(err, syscall.EAGAIN):
			return
		case err != nil || n == 0:
			e.closed = true
		default:
			e.in = append(e.in, buf[:n]...)
		}
	}
}

// compare removes the replies that are equal, and returns a description of the first difference.
func (c *conn) compare() string {
	ours, real := c.ends[0], c.ends[len(c.ends)-1]
	if ours == real || c.rule == deaf {
		ours.in, real.in = nil, nil
	}
	_, size := next(ours)
	c.answered = c.answered || size > 0 && !bytes.HasSuffix(ours.in, []byte("+QUEUED\r\n")) // queued commands are answered at EXEC
	if !bytes.Equal(ours.in, real.in) {
		if what := c.inTurn(ours, real); what != "" {
			return what
		}
	}
	// Redis forgets to close connections that want no replies. Others may be closed only when a process that saves has ended, because it
	// has copies of all connections.
	real.closed = real.closed || ours.closed && c.mute
	if ours.closed != real.closed {
		return fmt.Sprintf("closed by ours: %v, by the real one: %v", ours.closed, real.closed)
	}
	ours.in, real.in = nil, nil
	return ""
}

// inTurn compares reply by reply.
func (c *conn) inTurn(ours, real *end) string {
	for {
		a, n := next(ours)
		b, m := next(real)
		switch {
		case n == 0 && m == 0 && (len(ours.in) == len(real.in) || c.mute && c.rule >= kind): // CLIENT REPLY in a transaction leaves a part of EXEC's reply
			return ""
		case n == 0 || m == 0:
			return fmt.Sprintf("replies\nours %.300q closed %v\nreal %.300q closed %v", ours.in, ours.closed, real.in, real.closed)
		case !c.rule.alike(a, b):
			return fmt.Sprintf("replies\nours %s\nreal %s", shown(a), shown(b))
		}
		ours.in, real.in = ours.in[n:], real.in[m:]
	}
}

// next returns the first complete reply. It skips what MONITOR reports of the test's own clients, and notifications that a key has changed,
// because an expired key may be noticed at any moment.
func next(e *end) (v resp.Value, size int) {
	for {
		v, size, err := resp.Parse(e.in)
		if err != nil || size == 0 {
			return v, 0
		}
		own := v.Kind == resp.SimpleString && ownCommand.MatchString(v.Text)
		if news := v.Kind == resp.Push && len(v.Items) > 0 && v.Items[0].Text == "invalidate"; !own && !news {
			return v, size
		}
		e.in = e.in[size:]
	}
}
