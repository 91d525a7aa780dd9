package story

import (
	"bytes"
	"errors"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"redislab/lab/internal/simtime"
	"redislab/lab/internal/traffic"
	"redislab/lab/say"
	"redislab/node/resp"
)

// maxUnparsedBytes is the size of a command or reply at which a connection stops being recorded.
const maxUnparsedBytes = 1 << 20

// conn is a connection that a transcript watches. It matches replies with commands.
type conn struct {
	net.Conn
	route       Route
	number      int
	transcript  *Transcript
	hasDeadline atomic.Bool
	noteClosed  func()

	// Guarded by the transcript's lock:
	requests, replies []byte // not parsed yet
	reader            resp.Reader
	parser            resp.Parser
	pending           []*exchange
	hasSubscribed     bool
	isLost            bool // replies can't be matched any more
}

func newConn(inner net.Conn, t *Transcript, r Route, number int) *conn {
	c := &conn{Conn: inner, route: r, number: number, transcript: t, noteClosed: t.activity.NoteOpened(r.Origin)}
	c.reader.Limits = resp.DefaultLimits()
	return c
}

func (c *conn) Write(p []byte) (int, error) {
	c.noteRequest(p) // first, since the reply may come before Write returns
	return c.Conn.Write(p)
}

func (c *conn) Read(p []byte) (n int, err error) {
	if c.hasDeadline.Load() {
		n, err = c.Conn.Read(p)
	} else {
		n, err = simtime.ReadWithoutDeadline(c.Conn, p)
	}
	c.noteReplies(p[:n])
	if err != nil && !errors.Is(err, os.ErrDeadlineExceeded) && !errors.Is(err, net.ErrClosed) {
		c.end("lost", say.Textf("connection lost, no reply", "连接断开，没有回复"))
	}
	return n, err
}

func (c *conn) Close() error {
	c.noteClosed()
	c.end("abandoned", say.Textf("no reply, the client hung up", "没有回复，客户端断开了连接"))
	return c.Conn.Close()
}

func (c *conn) SetDeadline(t time.Time) error {
	c.hasDeadline.Store(!t.IsZero())
	return c.Conn.SetDeadline(t)
}

func (c *conn) SetReadDeadline(t time.Time) error {
	c.hasDeadline.Store(!t.IsZero())
	return c.Conn.SetReadDeadline(t)
}

// CloseWrite closes the writing side, as the connections of the simulated network can.
func (c *conn) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return errors.ErrUnsupported
}

// SyscallConn lets go-redis see whether a connection in its pool has ended.
func (c *conn) SyscallConn() (syscall.RawConn, error) { return traffic.SyscallConn(c.Conn) }

func (c *conn) end(kind string, result say.Text) {
	c.transcript.mu.Lock()
	defer c.transcript.mu.Unlock()
	for _, e := range c.pending {
		c.transcript.fail(e, kind, result)
	}
	c.stopRecording()
}

func (c *conn) stopRecording() {
	for _, e := range c.pending {
		e.isHidden = e.isHidden || e.endedAt.IsZero() // its result will never be known
	}
	c.isLost, c.pending, c.requests, c.replies = true, nil, nil, nil
}

func (c *conn) noteRequest(p []byte) {
	seq := c.transcript.lastSeq()
	c.transcript.mu.Lock()
	defer c.transcript.mu.Unlock()
	if c.isLost || len(c.requests)+len(p) > maxUnparsedBytes {
		c.giveUp()
		return
	}
	c.requests = append(c.requests, p...)
	for !c.isLost {
		args, n, err := c.reader.Next(c.requests)
		if err != nil {
			c.giveUp()
		}
		if n == 0 || err != nil {
			return
		}
		c.requests = c.requests[n:]
		if len(args) > 0 {
			c.noteCommand(args, seq)
		}
	}
}

// giveUp stops recording. Whatever the connection does from now on may be progress.
func (c *conn) giveUp() {
	c.stopRecording()
	c.transcript.activity.NoteSuccess()
}

// chores are the commands that libraries send by themselves.
var chores = strings.Fields("ASKING AUTH CLIENT COMMAND HELLO INFO PING READONLY SENTINEL")

func (c *conn) noteCommand(args [][]byte, seq uint64) {
	name := strings.ToUpper(string(args[0]))
	isReplyMode := name == "CLIENT" && len(args) > 1 && bytes.EqualFold(args[1], []byte("reply"))
	if isReplyMode || name == "SYNC" || name == "PSYNC" || name == "MONITOR" {
		c.giveUp()
		return
	}
	if strings.HasSuffix(name, "UNSUBSCRIBE") { // it is answered like a message
		c.hasSubscribed = true
		return
	}
	c.hasSubscribed = c.hasSubscribed || strings.HasSuffix(name, "SUBSCRIBE")
	e := &exchange{Route: c.route, conn: c.number, sentAt: time.Now(), seq: seq, name: name}
	e.isHidden = c.route.ToSentinel || slices.Contains(chores, name)
	if !e.isHidden {
		e.text, e.key = commandText(name, args[1:]), traffic.KeyOf(args)
	}
	c.pending = append(c.pending, e)
	c.transcript.add(e)
}

func (c *conn) noteReplies(p []byte) {
	seq := c.transcript.lastSeq()
	c.transcript.mu.Lock()
	defer c.transcript.mu.Unlock()
	if len(p) == 0 {
		return
	}
	if c.isLost || len(c.replies)+len(p) > maxUnparsedBytes {
		c.giveUp()
		return
	}
	c.replies = append(c.replies, p...)
	for {
		v, n, err := c.parser.Next(c.replies)
		if err != nil {
			c.giveUp()
		}
		if n == 0 || err != nil {
			return
		}
		c.replies = c.replies[n:]
		c.noteReply(v, seq)
	}
}

func (c *conn) noteReply(v resp.Value, seq uint64) {
	pushName := ""
	if len(v.Items) >= 3 && c.hasSubscribed {
		pushName = strings.ToUpper(v.Items[0].Text)
	}
	isMessage := strings.HasSuffix(pushName, "MESSAGE")
	isConfirmation := strings.HasSuffix(pushName, "SUBSCRIBE")
	switch {
	case isMessage:
		channel := v.Items[len(v.Items)-2].Text
		e := &exchange{Route: c.route, conn: c.number, sentAt: time.Now(), seq: seq, name: messageName, key: channel}
		e.text, e.isHidden = "message on "+word(channel), c.route.ToSentinel
		c.transcript.add(e)
		c.transcript.succeed(e, replyText(v.Items[len(v.Items)-1]))
	case len(c.pending) == 0:
	case isConfirmation && c.pending[0].name == pushName:
		c.transcript.succeed(c.takePending(), "OK")
	case isConfirmation || v.Kind == resp.Push:
	case v.Err() != nil:
		code, _, _ := strings.Cut(v.Text, " ")
		c.transcript.fail(c.takePending(), code, say.Text{En: shorten(v.Text, maxErrorWidth)})
	default:
		c.transcript.succeed(c.takePending(), replyText(v))
	}
}

func (c *conn) takePending() *exchange {
	e := c.pending[0]
	c.pending = c.pending[1:]
	return e
}

// The names of the exchanges that are not commands.
const (
	messageName = "message" // for a subscriber
	dialName    = "connect"
)

// How much of commands and replies a line shows.
const (
	maxWordWidth    = 20
	maxScriptWidth  = 6
	maxCommandWidth = 36
	maxReplyWidth   = 24
	maxErrorWidth   = 56
)

func commandText(name string, args [][]byte) string {
	text := name
	for i, arg := range args {
		next := word(string(arg[:min(len(arg), 8*maxWordWidth)]))
		if i == 0 && strings.HasPrefix(name, "EVALSHA") {
			next = shorten(next, maxScriptWidth)
		} else if i == 0 && strings.HasPrefix(name, "EVAL") || i == 1 && name == "SCRIPT" {
			next = "(script)"
		}
		if len(text) >= maxCommandWidth {
			return text + " …"
		}
		text += " " + next
	}
	return text
}

// word returns an argument as it is typed, shortened.
func word(arg string) string {
	arg = shorten(arg, maxWordWidth)
	if arg == "" || strings.ContainsFunc(arg, func(r rune) bool { return r == ' ' || !strconv.IsPrint(r) }) {
		return strconv.Quote(arg)
	}
	return arg
}

func replyText(v resp.Value) string {
	switch {
	case v.Null:
		return "nil"
	case v.Kind == resp.BulkString:
		return strconv.Quote(shorten(v.Text, maxWordWidth))
	case v.Kind != resp.Array && v.Kind != resp.Map && v.Kind != resp.Set:
		return shorten(v.Raw(), maxReplyWidth)
	}
	var items []string
	for _, item := range v.Items {
		if len(strings.Join(items, " ")) >= maxReplyWidth {
			items = append(items, "…")
			break
		}
		items = append(items, replyText(item))
	}
	return "[" + shorten(strings.Join(items, " "), maxErrorWidth) + "]"
}

func shorten(text string, width int) string {
	count := 0
	for i := range text {
		if count++; count > width {
			return text[:i] + "…"
		}
	}
	return text
}
