package gateway

import (
	"bytes"
	"context"
	"crypto/tls"
	"net"
	"slices"
	"strings"
	"sync"

	"redislab/lab/backend/netfault"
	"redislab/node/resp"
)

// relay is one connection through the gateway. It matches replies with commands, because only some replies may be translated: a stored
// value that looks like an address must stay as it is.
type relay struct {
	translator
	toSentinel bool // a sentinel stores no values, so all its replies are translated

	mu            sync.Mutex
	pending       []bool // for each command that awaits its reply, whether the reply has addresses
	hasSubscribed bool   // the client has sent SUBSCRIBE or the like
	isSubscribed  bool   // in RESP2, messages may come
	isRaw         bool   // the bytes are no longer commands and replies
	repliesOff    bool   // after CLIENT REPLY OFF
	skipsReply    bool   // after CLIENT REPLY SKIP
}

func (g *Gateway) serve(ctx context.Context, client net.Conn, n Node) {
	defer client.Close()
	socket := client
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	g.goroutines.Go(func() {
		defer cancel()
		defer g.undelivered.Delete(socket)
		netfault.WatchPeer(ctx, socket, func() {
			g.undelivered.Store(socket, n.ID)
			g.cfg.OnSilentSend()
		})
	})
	node, err := g.cfg.Dial(ctx, n.Addr())
	if err != nil {
		return
	}
	defer node.Close()
	defer context.AfterFunc(ctx, func() { _, _ = socket.Close(), node.Close() })()
	via, _, _ := net.SplitHostPort(client.LocalAddr().String())
	r := &relay{toSentinel: n.IsSentinel, translator: func(addr string) (string, int) {
		if strings.HasPrefix(addr, ":") { // it means the host of the node that replies
			host, _, _ := net.SplitHostPort(n.Addr())
			addr = host + addr
		}
		if port := g.Port(addr); port != 0 {
			return g.cfg.Announce(via, port)
		}
		return "", 0
	}}
	if g.cfg.TLS != nil {
		client = tls.Server(client, g.cfg.TLS)
		defer client.Close()
	}
	g.goroutines.Go(func() {
		r.passCommands(client, node, g.cfg.OnCommand)
		if half, ok := node.(interface{ CloseWrite() error }); !ok || half.CloseWrite() != nil {
			_ = node.Close() // which ends passReplies
		}
	})
	r.passReplies(node, client)
}

const readSize = 16 << 10

// pump reads until from ends. pass gets the bytes that it hasn't used yet, and returns how many it has used and what to write.
func pump(from, to net.Conn, pass func(buf []byte) (used int, out []byte)) {
	var buf []byte
	for {
		buf = slices.Grow(buf, readSize)
		n, err := from.Read(buf[len(buf):cap(buf)])
		if n > 0 {
			buf = buf[:len(buf)+n]
			used, out := pass(buf)
			if len(out) > 0 {
				if _, err := to.Write(out); err != nil {
					return
				}
			}
			if used > 0 {
				buf = append(buf[:0], buf[used:]...)
			}
		}
		if err != nil {
			return
		}
	}
}

// greetings lists the commands that clients send by themselves when they connect.
const greetings = " hello auth select client command cluster readonly ping info "

func (r *relay) passCommands(client, node net.Conn, onCommand func()) {
	reader := resp.Reader{Limits: resp.DefaultLimits()}
	sent := 0 // bytes of an incomplete command that the node has already
	pump(client, node, func(buf []byte) (used int, out []byte) {
		r.mu.Lock()
		defer r.mu.Unlock()
		for !r.isRaw {
			args, n, err := reader.Next(buf[used:])
			if r.isRaw = err != nil; n == 0 { // after an error, the node tells the client and closes the connection
				break
			}
			if used += n; len(args) > 0 {
				name := string(bytes.ToLower(args[0]))
				if r.noteCommand(name, args); !r.toSentinel && !strings.Contains(greetings, " "+name+" ") {
					onCommand()
				}
			}
		}
		if r.isRaw {
			used = len(buf)
		}
		out, sent = buf[sent:], len(buf)-used
		return used, out
	})
}

// noteCommand records which reply a command will get. The caller holds r.mu.
func (r *relay) noteCommand(name string, args [][]byte) {
	skipped := r.skipsReply
	r.skipsReply = false
	switch {
	case name == "sync" || name == "psync":
		r.isRaw = true
	case isSubscribeCommand(name): // it is answered like a message, once for each channel
		r.hasSubscribed = true
		return
	case name == "reset":
		r.repliesOff = false
	case name == "client" && len(args) == 3 && bytes.EqualFold(args[1], []byte("reply")):
		mode := string(bytes.ToLower(args[2]))
		r.repliesOff, r.skipsReply = mode == "off" || r.repliesOff && mode != "on", mode == "skip"
		skipped = r.skipsReply
	}
	if !r.repliesOff && !skipped {
		listsKeys := len(args) > 1 && bytes.EqualFold(args[1], []byte("getkeysinslot"))
		r.pending = append(r.pending, name == "cluster" && !listsKeys || name == "role" || name == "info")
	}
}

func (r *relay) passReplies(node, client net.Conn) {
	var parser resp.Parser
	var out []byte
	pump(node, client, func(buf []byte) (used int, _ []byte) {
		r.mu.Lock()
		defer r.mu.Unlock()
		for out = out[:0]; !r.isRaw; {
			v, n, err := parser.Next(buf[used:])
			if r.isRaw = err != nil; n == 0 {
				break
			}
			if r.hasAddresses(v) {
				out = appendValue(out, r.translate(v))
			} else {
				out = append(out, buf[used:used+n]...)
			}
			used += n
		}
		if r.isRaw {
			return len(buf), append(out, buf[used:]...)
		}
		return used, out
	})
}

// hasAddresses reports whether the next reply may name nodes. The caller holds r.mu.
func (r *relay) hasAddresses(v resp.Value) bool {
	has := r.toSentinel
	if len(r.pending) > 0 && !r.isMessage(v) {
		has, r.pending = has || r.pending[0], r.pending[1:]
	}
	code, _, _ := strings.Cut(v.Text, " ")
	return has || v.Kind == resp.SimpleError && (code == "MOVED" || code == "ASK" || code == "REDIRECT")
}

// isMessage reports whether a value belongs to a subscription. In RESP2 only its first item shows that. The caller holds r.mu.
func (r *relay) isMessage(v resp.Value) bool {
	if v.Kind == resp.Push || !r.hasSubscribed || len(v.Items) < 3 {
		return v.Kind == resp.Push
	}
	switch kind, count := v.Items[0].Text, v.Items[2]; {
	case isSubscribeCommand(kind) && count.Kind == resp.Integer:
		r.isSubscribed = count.Int > 0
		return true
	case r.isSubscribed:
		return kind == "message" || kind == "pmessage" || kind == "smessage"
	}
	return false
}

func isSubscribeCommand(name string) bool {
	return slices.Contains([]string{"subscribe", "psubscribe", "ssubscribe", "unsubscribe", "punsubscribe", "sunsubscribe"}, name)
}
