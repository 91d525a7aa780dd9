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

// A serverComparison sends the same bytes to our server and to a real one, connection by connection, and compares the replies on all connections. After
// each step, another client sends two PINGs to both servers. They process all earlier input before they answer later commands, so the
// result does not depend on the timing.
type serverComparison struct {
	t           *testing.T
	sides       []*comparedServer // ours, and the real one if there is one
	conns       []*connPair
	recentSteps []string // the last steps
}

// connPair is a connection to each server.
type connPair struct {
	ends         []*connEnd
	rule         matchRule // for the next replies
	answered     bool      // all replies have arrived
	sent         []byte    // for the report of a difference
	loosestRule  matchRule // since commands that may block were sent together with others
	repliesMuted bool      // CLIENT REPLY was sent
}

type connEnd struct {
	*net.TCPConn
	raw    syscall.RawConn
	in     []byte // not compared yet
	closed bool
}

// clusterCommand sends one of the test's own commands to all servers.
func (d *serverComparison) clusterCommand(argv ...string) {
	d.t.Helper()
	for _, s := range d.sides {
		s.ask(d.t, argv...)
	}
}

// awaitProcessed returns when each server has processed everything that was sent before.
func (d *serverComparison) awaitProcessed(rounds int) {
	d.t.Helper()
	for range rounds {
		d.clusterCommand("PING", fenceWord)
	}
}

const fenceWord = "fence"

// open connects to both servers. After the reply to the first command, both know the connection.
func (d *serverComparison) open() *connPair {
	d.t.Helper()
	c := &connPair{}
	for _, s := range d.sides {
		nc, err := net.Dial("tcp", "127.0.0.1:"+s.port)
		if err != nil {
			d.t.Fatalf("%s: %v", s.name, err)
		}
		e := &connEnd{TCPConn: nc.(*net.TCPConn)}
		if e.raw, err = e.SyscallConn(); err != nil {
			d.t.Fatal(err)
		}
		_ = e.SetDeadline(time.Now().Add(testTimeout))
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

// closeConn closes a connection on both sides. With reset, it does so as the system does for a program that was killed.
func (d *serverComparison) closeConn(c *connPair, reset bool) {
	d.recordStep("cut %d, reset %v", d.connIndex(c), reset)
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
	d.compareAllReplies(2)
}

func (d *serverComparison) connIndex(c *connPair) int {
	for i := range d.conns {
		if d.conns[i] == c {
			return i
		}
	}
	return -1
}

// respLengthPattern matches what surrounds the words of a command.
var respLengthPattern = regexp.MustCompile(`(\\r\\n)?([$*]\d+\\r\\n)+|(long ){2,}`)

// readableInput returns what was sent, in a readable form.
func readableInput(data []byte) string {
	return respLengthPattern.ReplaceAllString(fmt.Sprintf("%q", data), " ")
}

// recordStep records a step for the report of a difference.
func (d *serverComparison) recordStep(format string, args ...any) {
	if len(d.recentSteps) >= 60 {
		d.recentSteps = d.recentSteps[1:]
	}
	d.recentSteps = append(d.recentSteps, fmt.Sprintf(format, args...))
}

// send writes the same to both servers. It returns when they have processed it and their replies were compared.
func (d *serverComparison) send(c *connPair, data []byte, r matchRule) {
	d.t.Helper()
	d.recordStep("%d < %.3000s", d.connIndex(c), readableInput(data))
	if c.answered && c.rule != matchAnything {
		c.rule = c.loosestRule
	}
	c.rule, c.answered = max(c.rule, r), false
	c.sent = append(c.sent, data...)
	c.repliesMuted = c.repliesMuted || bytes.Contains(bytes.ToLower(c.sent[max(0, len(c.sent)-len(data)-len("reply")):]), []byte("reply"))
	for _, e := range c.ends {
		_ = e.SetWriteDeadline(time.Now().Add(testTimeout))
		if _, err := e.Write(data); errors.Is(err, syscall.ETIMEDOUT) {
			d.t.Fatalf("the server does not read: %v", err)
		}
	}
	d.compareAllReplies(2 + len(data)/(16<<10))
}

// compareAllReplies compares the replies on all connections. If some differ, another fence may be needed, because replicas, for example, are served by
// goroutines of their own.
func (d *serverComparison) compareAllReplies(rounds int) {
	d.t.Helper()
	for began := time.Now(); ; {
		d.awaitProcessed(rounds)
		var bad string
		for i, c := range d.conns {
			for _, e := range c.ends {
				e.drain()
			}
			if what := c.compare(); what != "" && bad == "" {
				bad = fmt.Sprintf("connection %d: %s\nit sent %s", i, what, readableInput(c.sent))
			}
		}
		if bad == "" {
			break
		}
		if time.Since(began) > testTimeout {
			d.t.Fatalf("%s\nafter\n%s", bad, strings.Join(d.recentSteps, "\n"))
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
func (e *connEnd) drain() {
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
func (c *connPair) compare() string {
	ours, real := c.ends[0], c.ends[len(c.ends)-1]
	if ours == real || c.rule == matchAnything {
		ours.in, real.in = nil, nil
	}
	_, size := firstReply(ours)
	c.answered = c.answered || size > 0 && !bytes.HasSuffix(ours.in, []byte("+QUEUED\r\n")) // queued commands are answered at EXEC
	if !bytes.Equal(ours.in, real.in) {
		if what := c.compareInOrder(ours, real); what != "" {
			return what
		}
	}
	// Redis forgets to close connections that want no replies. Others may be closed only when a process that saves has ended, because it
	// has copies of all connections.
	real.closed = real.closed || ours.closed && c.repliesMuted
	if ours.closed != real.closed {
		return fmt.Sprintf("closed by ours: %v, by the real one: %v", ours.closed, real.closed)
	}
	ours.in, real.in = nil, nil
	return ""
}

// compareInOrder compares reply by reply.
func (c *connPair) compareInOrder(ours, real *connEnd) string {
	for {
		a, n := firstReply(ours)
		b, m := firstReply(real)
		switch {
		case n == 0 && m == 0 && (len(ours.in) == len(real.in) || c.repliesMuted && c.rule >= matchTypeOnly): // CLIENT REPLY in a transaction leaves a part of EXEC's reply
			return ""
		case n == 0 || m == 0:
			return fmt.Sprintf("replies\nours %.300q closed %v\nreal %.300q closed %v", ours.in, ours.closed, real.in, real.closed)
		case !c.rule.matches(a, b):
			return fmt.Sprintf("replies\nours %s\nreal %s", abbreviatedReply(a), abbreviatedReply(b))
		}
		ours.in, real.in = ours.in[n:], real.in[m:]
	}
}

// firstReply returns the first complete reply. It skips what MONITOR reports of the test's own clients, and notifications that a key has changed,
// because an expired key may be noticed at any moment.
func firstReply(e *connEnd) (v resp.Value, size int) {
	for {
		v, size, err := resp.Parse(e.in)
		if err != nil || size == 0 {
			return v, 0
		}
		own := v.Kind == resp.SimpleString && controlCommandPattern.MatchString(v.Text)
		if news := v.Kind == resp.Push && len(v.Items) > 0 && v.Items[0].Text == "invalidate"; !own && !news {
			return v, size
		}
		e.in = e.in[size:]
	}
}
