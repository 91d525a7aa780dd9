package traffic

import (
	"bytes"
	"errors"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"redislab/node/resp"
)

// conn is a connection that a log watches. It matches replies with commands.
type conn struct {
	net.Conn
	Route
	log        *Log
	isNodeSide bool

	// Guarded by the log's lock:
	requests, replies []byte // not parsed yet
	reader            resp.Reader
	parser            resp.Parser
	pending           []*use // sent, and not answered yet
	queued            []*use // within MULTI
	subscriptions     []*use
	database          int
	hasSubscribed     bool
	lastKept          map[Activity]time.Time
	openedAt, endedAt time.Time
	workedAt          time.Time // when it first carried work; zero if it never has
	isOperator        bool      // it is not the program's
	isLost            bool      // replies can't be matched any more
}

// Watch returns the client's end of a connection, with its traffic recorded.
func (l *Log) Watch(c net.Conn, r Route) net.Conn { return l.watch(&conn{Conn: c, Route: r}) }

// WatchAtNode is like Watch for the node's end.
func (l *Log) WatchAtNode(c net.Conn, r Route) net.Conn {
	return l.watch(&conn{Conn: c, Route: r, isNodeSide: true})
}

func (l *Log) watch(c *conn) net.Conn {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.conns == nil {
		l.conns, l.patterns, l.misses = map[*conn]bool{}, map[string]bool{}, misses{}
	}
	c.log, c.reader.Limits, c.lastKept, l.conns[c] = l, resp.DefaultLimits(), map[Activity]time.Time{}, true
	if c.openedAt = l.Now(); !c.ToSentinel {
		l.opened = append(l.opened, c)
	}
	return c
}

func (c *conn) Write(p []byte) (int, error) {
	c.note(p, !c.isNodeSide) // first, since the reply may come before Write returns
	return c.Conn.Write(p)
}

func (c *conn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.note(p[:n], c.isNodeSide)
	if err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
		c.end(!c.isNodeSide)
	}
	return n, err
}

func (c *conn) Close() error {
	c.end(c.isNodeSide)
	return c.Conn.Close()
}

// SyscallConn lets go-redis see whether a connection in its pool has ended.
func (c *conn) SyscallConn() (syscall.RawConn, error) { return SyscallConn(c.Conn) }

// SyscallConn returns the socket of c, for a type that wraps c.
func SyscallConn(c net.Conn) (syscall.RawConn, error) {
	if inner, ok := c.(syscall.Conn); ok {
		return inner.SyscallConn()
	}
	return nil, errors.ErrUnsupported
}

func (c *conn) end(byNode bool) {
	c.log.mu.Lock()
	defer c.log.mu.Unlock()
	if !c.endedAt.IsZero() {
		return
	}
	c.endedAt, c.isLost = c.log.Now(), true
	for _, u := range c.openUses() {
		u.isDropped = byNode
		c.finish(u)
	}
	c.requests, c.replies, c.lastKept, c.reader, c.parser = nil, nil, nil, resp.Reader{}, resp.Parser{} // the log keeps the rest
	delete(c.log.conns, c)
}

func (c *conn) openUses() []*use { return slices.Concat(c.pending, c.queued, c.subscriptions) }

// resolution is the time within which a connection's equal, successful commands count as one. It bounds the log of a busy program.
const resolution = 100 * time.Millisecond

func (c *conn) finish(u *use) {
	u.to = c.log.Now()
	isRoutine := u.isAnswered && u.refusal == "" && !u.isDropped
	activity := c.log.namedActivity(u)
	if u.Kind == "" || isRoutine && u.to.Sub(c.lastKept[activity]) < resolution {
		return
	}
	if isRoutine {
		c.lastKept[activity] = u.to
	}
	c.log.uses = append(c.log.uses, u)
}

func (c *conn) note(p []byte, isRequest bool) {
	c.log.mu.Lock()
	defer c.log.mu.Unlock()
	if c.isLost {
		return
	}
	if isRequest {
		c.requests = append(c.requests, p...)
	} else {
		c.replies = append(c.replies, p...)
	}
	for n := 1; n > 0 && !c.isLost; {
		var err error
		if isRequest {
			var args [][]byte
			if args, n, err = c.reader.Next(c.requests); n > 0 && len(args) > 0 {
				c.noteCommand(args)
			}
			c.requests = c.requests[n:]
		} else {
			var v resp.Value
			if v, n, err = c.parser.Next(c.replies); n > 0 {
				c.noteReply(v)
			}
			c.replies = c.replies[n:]
		}
		c.isLost = c.isLost || err != nil
	}
}

func (c *conn) noteCommand(args [][]byte) {
	name := strings.ToLower(string(args[0]))
	call := parseCall(args)
	if name == "select" && len(args) == 2 {
		c.database, _ = strconv.Atoi(string(args[1])) // the node refuses other words
	}
	switch {
	case isOneOf(name, "sync psync monitor"), name == "client" && len(args) > 1 && bytes.EqualFold(args[1], []byte("reply")):
		c.isLost = true
	case strings.HasSuffix(name, "unsubscribe"): // it is answered like a message
		c.hasSubscribed = true
		c.unsubscribe(name, false, args[1:]...)
	default:
		c.hasSubscribed = c.hasSubscribed || call.kind == Subscribed
		u := c.newUse(name, call)
		u.askedReplicas = askedReplicas(name, args)
		c.pending = append(c.pending, u)
	}
}

func (c *conn) newUse(command string, what call) *use {
	c.isOperator = c.isOperator || what.kind == operating
	if what.kind == operating || c.ToSentinel && what.kind != discovering { // what a client hears from a sentinel is not the program's work
		what.kind = ""
	}
	if c.workedAt.IsZero() && what.kind != "" {
		c.workedAt = c.log.Now()
	}
	return &use{Activity: c.log.activityOf(c.Client, what), conn: c, command: command, key: what.key, database: c.database, from: c.log.Now()}
}

// unsubscribe ends the subscriptions to some channels, or to all.
func (c *conn) unsubscribe(command string, byNode bool, channels ...[]byte) {
	c.subscriptions = slices.DeleteFunc(c.subscriptions, func(u *use) bool {
		isNamed := len(channels) == 0 || slices.ContainsFunc(channels, func(name []byte) bool { return string(name) == u.key })
		if !isNamed || u.command != strings.Replace(command, "un", "", 1) {
			return false
		}
		u.isDropped = byNode
		c.finish(u)
		return true
	})
}

func (c *conn) noteReply(v resp.Value) {
	if c.noteMessage(v) || len(c.pending) == 0 {
		return
	}
	done := []*use{c.pending[0]}
	c.pending = c.pending[1:]
	switch {
	case v.Kind == resp.SimpleString && v.Text == "QUEUED":
		c.queued = append(c.queued, done...)
		return
	case isOneOf(done[0].command, "exec discard"):
		done, c.queued = c.queued, nil
	}
	for i, u := range done {
		reply := v
		if len(v.Items) == len(done) { // as from EXEC
			reply = v.Items[i]
		}
		u.isAnswered = true
		switch {
		case reply.Err() != nil:
			u.refusal = reply.Text
		case u.askedReplicas > 0:
			c.log.waits.note(u.askedReplicas, reply.Int, c.log.Now())
		default:
			u.isFill = c.log.misses.note(u, reply, c.log.Now())
		}
		c.finish(u)
	}
}

// noteMessage records a value that belongs to a subscription. It reports false for other values.
func (c *conn) noteMessage(v resp.Value) bool {
	if !c.hasSubscribed || len(v.Items) < 3 {
		return v.Kind == resp.Push
	}
	name, channel := v.Items[0].Text, v.Items[1].Text
	isSame := func(u *use) bool { return u.command == name && u.key == channel }
	switch {
	case isOneOf(name, "message pmessage smessage"):
		u := c.newUse(name, call{kind: Receiving, command: "MESSAGE", key: channel})
		u.isAnswered = true
		c.finish(u)
		return true
	case !strings.HasSuffix(name, "subscribe") || v.Items[2].Kind != resp.Integer:
		return v.Kind == resp.Push
	case strings.HasSuffix(name, "unsubscribe"): // only a shard channel ends without being asked
		c.unsubscribe(name, name == "sunsubscribe", []byte(channel))
		return true
	case !slices.ContainsFunc(c.subscriptions, isSame):
		u := c.newUse(name, call{kind: Subscribed, command: strings.ToUpper(name), key: channel})
		u.isAnswered, c.subscriptions = true, append(c.subscriptions, u)
	}
	if len(c.pending) > 0 && isSame(c.pending[0]) {
		c.pending = c.pending[1:]
	}
	return true
}

func isOneOf(word, list string) bool { return strings.Contains(" "+list+" ", " "+word+" ") }
