// Package slotproxy is a proxy in front of a cluster. It sends each command to the master of the command's key, so
// its clients need no cluster support.
//
//	p := slotproxy.Start(life, listener, options, nodeAt)
//	defer p.Close()
package slotproxy

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/redis/go-redis/v9"

	"redislab/lab/clock"
	"redislab/lab/internal/forward"
	"redislab/lab/internal/lifetime"
	"redislab/lab/internal/lists"
	"redislab/lab/view"
	"redislab/node/resp"
)

// Proxy is a running proxy.
type Proxy struct {
	listener net.Listener
	cluster  *redis.ClusterClient
	cancel   context.CancelFunc
	state    atomic.Pointer[view.ProxyView]
}

// Start serves the listener's connections until Close. nodeAt returns the ID of the node at an address.
func Start(life *lifetime.Scope, ln net.Listener, opts redis.ClusterOptions, nodeAt func(string) string) *Proxy {
	opts.Protocol = 2
	ctx, cancel := context.WithCancel(life.Context())
	p := &Proxy{listener: ln, cluster: redis.NewClusterClient(&opts), cancel: cancel}
	p.state.Store(&view.ProxyView{Addr: ln.Addr().String()})
	p.cluster.OnNewNode(func(c *redis.Client) { c.AddHook(routeHook{p, nodeAt(c.Options().Addr)}) })
	life.Go(func() {
		forward.Accept(ctx, clock.Wall{}, ln, func(c net.Conn) {
			life.Go(func() { p.serve(ctx, c) })
		})
	})
	return p
}

// Close closes the proxy's port and connections.
func (p *Proxy) Close() error {
	p.cancel()
	return errors.Join(p.listener.Close(), p.cluster.Close())
}

// View returns the proxy's state.
func (p *Proxy) View() *view.ProxyView {
	state := *p.state.Load()
	return &state
}

func (p *Proxy) serve(ctx context.Context, c net.Conn) {
	stop := context.AfterFunc(ctx, func() { _ = c.Close() })
	defer stop()
	defer c.Close()
	in := bufio.NewReader(c)
	for {
		command, err := resp.ReadValue(in)
		if err != nil || len(command.Items) == 0 {
			return
		}
		if _, err := c.Write(p.reply(ctx, command.Strings())); err != nil {
			return
		}
	}
}

// statefulCommands would change a connection to a node, which all clients of the proxy share.
const statefulCommands = "asking auth client hello monitor multi psubscribe psync quit readonly replconf reset " +
	"ssubscribe subscribe sync watch"

func (p *Proxy) reply(ctx context.Context, words []string) []byte {
	w := resp.Writer{Proto: 2}
	name := strings.ToLower(words[0])
	if slices.Contains(strings.Fields(statefulCommands), name) {
		w.Error("ERR the proxy doesn't support '" + name + "'")
		return w.Buf
	}
	cmd := redis.NewCmd(ctx, lists.Map(words, func(word string) any { return word })...)
	err := p.cluster.Process(context.WithValue(ctx, forwardedKey{}, cmd), cmd)
	if err != nil && !errors.Is(err, redis.Nil) {
		w.Error(err.Error())
		return w.Buf
	}
	writeReply(&w, cmd.Val())
	return w.Buf
}

// writeReply writes a value that go-redis has returned. go-redis doesn't tell a status from a string.
func writeReply(w *resp.Writer, v any) {
	switch v := v.(type) {
	case nil:
		w.Null()
	case int64:
		w.Int(v)
	case []any:
		w.Array(len(v))
		for _, item := range v {
			writeReply(w, item)
		}
	default:
		w.BulkString(fmt.Sprint(v))
	}
}

// forwardedKey marks a client's command in a context, since go-redis also sends commands of its own.
type forwardedKey struct{}

// routeHook records the commands that a node has run for the proxy's clients.
type routeHook struct {
	proxy *Proxy
	node  string
}

func (routeHook) DialHook(next redis.DialHook) redis.DialHook { return next }

func (routeHook) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func (h routeHook) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		err := next(ctx, cmd)
		hasRun := err == nil || errors.Is(err, redis.Nil)
		if hasRun && ctx.Value(forwardedKey{}) == cmd {
			state := h.proxy.View()
			state.Command, state.Node = strings.ToUpper(cmd.Name()), h.node
			h.proxy.state.Store(state)
		}
		return err
	}
}
