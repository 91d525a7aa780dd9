// Package adminconn is the lab's own connection to a node.
package adminconn

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"sync"
	"time"

	"redislab/lab/internal/lists"
	"redislab/lab/netfault"
	"redislab/lab/view"
	"redislab/node/resp"
)

// Conn is the lab's own connection to a node. The lab sends only what it needs to look at the node, such as AUTH, INFO, SENTINEL and
// CLUSTER, so that it leaves few traces in the node's statistics.
type Conn struct {
	dial     func(context.Context) (net.Conn, error)
	password string // "" when the node has none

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
	var refused error
	for _, r := range replies {
		if err := r.Err(); err != nil {
			refused = err
			continue
		}
		texts = append(texts, r.Text)
	}
	return view.ParseInfo(strings.Join(texts, "\n")), refused
}

// Do sends commands in one pipeline and returns the replies. An error reply is a value, not an error.
func (a *Conn) Do(ctx context.Context, commands ...[]string) ([]resp.Value, error) {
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
	}
	return out, err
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
	if a.password != "" {
		commands = append([][]string{{"AUTH", a.password}}, commands...)
	}
	if _, err := a.roundTrip(ctx, c, commands); err != nil {
		a.disconnect()
		return nil, err
	}
	return c, nil
}

func (a *Conn) roundTrip(ctx context.Context, c net.Conn, commands [][]string) ([]resp.Value, error) {
	defer applyDeadline(ctx, c)()
	var request []byte
	for _, words := range commands {
		request = resp.AppendCommand(request, words...)
	}
	if _, err := c.Write(request); err != nil {
		return nil, err
	}
	out := make([]resp.Value, len(commands))
	for i := range out {
		var err error
		if out[i], err = resp.ReadValue(a.reader); err != nil {
			return nil, err
		}
	}
	return out, nil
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
	return &Conn{dial: dial, password: password}
}

// SentinelView returns what a sentinel's replies to SENTINEL commands show.
func (a *Conn) SentinelView(ctx context.Context) (view.SentinelView, error) {
	replies, err := a.Do(ctx, []string{"SENTINEL", "MYID"}, []string{"SENTINEL", "MASTERS"})
	if err != nil {
		return view.SentinelView{}, err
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
