// Package adminconn is the lab's own connection to a node.
package adminconn

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"redislab/lab/backend/netfault"
	"redislab/lab/base/lists"
	"redislab/lab/view"
	"redislab/node/resp"
)

// Conn is the lab's own connection to a node. The lab sends only what it needs to look at the node, such as AUTH, INFO, SENTINEL and
// CLUSTER, so that it leaves few traces in the node's statistics.
type Conn struct {
	dial   func(context.Context) (net.Conn, error)
	login  Login // without a password when the node has none
	others otherLogins

	laterLogins   func() []Login // see OrLogInWith; nil for none
	hasNoPassword bool           // the node has taken the connection without its login

	mu      sync.Mutex // held for a moment only, never across I/O
	netConn net.Conn
	closed  bool

	reader *bufio.Reader // for the request in flight; there is one at a time
}

// Info returns the fields of the given sections of INFO, asked for in one pipeline. If the connection was used before and turns out to be
// closed, info tries once more on a new one: sentinels close a node's connections when its role changes, which doesn't mean that the node
// is silent.
func (a *Conn) Info(ctx context.Context, sections ...string) (map[string]string, error) {
	commands := lists.Map(sections, func(section string) []string { return []string{"INFO", section} })
	used := a.currentConn() != nil
	replies, err := a.Do(ctx, commands...)
	if err != nil && used && !errors.Is(err, os.ErrDeadlineExceeded) {
		replies, err = a.Do(ctx, commands...)
	}
	if err != nil {
		return nil, err
	}
	var texts []string
	for _, r := range replies {
		if r.Err() == nil {
			texts = append(texts, r.Text)
		}
	}
	return view.ParseInfo(strings.Join(texts, "\n")), FirstRefusal(replies)
}

// Do sends commands in one pipeline and returns the replies. An error reply is a value, not an error.
func (a *Conn) Do(ctx context.Context, commands ...[]string) ([]resp.Value, error) {
	replies, err := a.send(ctx, commands)
	if err == nil && a.others.list != nil && slices.ContainsFunc(replies, isDenied) {
		return a.retryWithOtherLogins(ctx, commands, replies)
	}
	return replies, err
}

func (a *Conn) send(ctx context.Context, commands [][]string) ([]resp.Value, error) {
	c := a.currentConn()
	if c == nil {
		var err error
		if c, err = a.connect(ctx); err != nil {
			return nil, err
		}
	}
	out, err := a.roundTrip(ctx, c, commands)
	if err != nil {
		a.disconnect() // late replies may still arrive on this connection
		return nil, err
	}
	return out, nil
}

func (a *Conn) connect(ctx context.Context) (net.Conn, error) {
	c, err := a.dial(ctx)
	if err != nil {
		return nil, err
	}
	a.reader = bufio.NewReader(c)
	if !a.setConn(c) {
		return nil, net.ErrClosed
	}
	commands := [][]string{{"CLIENT", "SETNAME", netfault.LabEnd}}
	if a.login.Password != "" {
		commands = append([][]string{a.login.command()}, commands...)
	}
	replies, err := a.roundTrip(ctx, c, commands)
	if len(replies) > 0 && view.RefusalOf(replies[0].Text) == view.RefusedMaxClients {
		err = RefusedError{replies[0].Err()} // the node says so before it closes the connection
	}
	if err == nil {
		a.hasNoPassword = replies[0].Err() != nil && !needsLogin(lists.Last(replies))
	}
	if err == nil && a.laterLogins != nil && needsLogin(lists.Last(replies)) {
		err = a.logInAgain(ctx, c)
	}
	if err != nil {
		a.disconnect()
		return nil, err
	}
	return c, nil
}

// RefusedError is the error reply of a node that is alive but doesn't say what it was asked.
type RefusedError struct{ Reply error }

func (e RefusedError) Error() string { return e.Reply.Error() }
func (e RefusedError) Unwrap() error { return e.Reply }

// FirstRefusal returns the first error among the replies as a RefusedError, or nil.
func FirstRefusal(replies []resp.Value) error {
	for _, r := range replies {
		if err := r.Err(); err != nil {
			return RefusedError{err}
		}
	}
	return nil
}

// roundTrip sends commands and reads their replies. With an error, it returns the replies that came before.
func (a *Conn) roundTrip(ctx context.Context, c net.Conn, commands [][]string) ([]resp.Value, error) {
	defer applyDeadline(ctx, c)()
	var request []byte
	for _, words := range commands {
		request = resp.AppendCommand(request, words...)
	}
	_, writeErr := c.Write(request) // a node that has closed the connection may have said why
	out := make([]resp.Value, 0, len(commands))
	for range commands {
		reply, err := resp.ReadValue(a.reader)
		if err != nil {
			return out, cmp.Or(writeErr, err)
		}
		out = append(out, reply)
	}
	return out, writeErr
}

// applyDeadline makes the connection obey ctx until the returned function is called.
func applyDeadline(ctx context.Context, c net.Conn) func() {
	t, _ := ctx.Deadline() // the zero time means none
	_ = c.SetDeadline(t)   // fails on a closed connection only, and then so does the exchange
	stop := context.AfterFunc(ctx, func() { _ = c.SetDeadline(time.Unix(1, 0)) })
	return func() { stop() }
}

func (a *Conn) currentConn() net.Conn {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.closed {
		return nil
	}
	return a.netConn
}

// setConn makes c the current connection and reports whether it did. After Close it closes c instead.
func (a *Conn) setConn(c net.Conn) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.closed {
		_ = c.Close() // nothing was said on it
		return false
	}
	a.netConn = c
	return true
}

func (a *Conn) disconnect() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.netConn != nil {
		_ = a.netConn.Close() // nothing is lost by it
		a.netConn = nil
	}
}

// Close closes the connection for good. A request in flight fails.
func (a *Conn) Close() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.closed = true
	if a.netConn != nil {
		_ = a.netConn.Close()
	}
}

// New returns a connection that calls dial when it is first used, and again after an error.
func New(dial func(context.Context) (net.Conn, error), password string) *Conn {
	return &Conn{dial: dial, login: Login{Password: password}}
}

// SentinelView returns what a sentinel's replies to SENTINEL commands show.
func (a *Conn) SentinelView(ctx context.Context) (view.SentinelView, error) {
	replies, err := a.Do(ctx, []string{"SENTINEL", "MYID"}, []string{"SENTINEL", "MASTERS"})
	if err != nil {
		return view.SentinelView{}, err
	}
	if err := FirstRefusal(replies[1:]); err != nil {
		return view.SentinelView{}, fmt.Errorf("SENTINEL MASTERS answered %w", err)
	}
	if replies[1].Kind != resp.Array {
		return view.SentinelView{}, fmt.Errorf("SENTINEL MASTERS answered %v", replies[1])
	}
	v := view.SentinelView{MyID: replies[0].Text}
	var more [][]string
	for _, m := range replies[1].Items {
		w := view.ParseWatch(m.Fields())
		v.Masters = append(v.Masters, w)
		more = append(more, []string{"SENTINEL", "REPLICAS", w.Name}, []string{"SENTINEL", "SENTINELS", w.Name})
	}
	if replies, err = a.Do(ctx, more...); err != nil {
		return v, err
	}
	for i := range v.Masters {
		v.Masters[i].ReadPeers(replies[2*i], replies[2*i+1])
	}
	return v, nil
}
