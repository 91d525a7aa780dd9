package serve

import (
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/charmbracelet/ssh"
	gossh "golang.org/x/crypto/ssh"
)

// allowedRequests lists the SSH requests that a terminal needs. All others are refused: commands, subsystems such as SFTP, environment
// variables, agents, X11.
func allowedRequests() []string { return []string{"pty-req", "shell", "window-change"} }

// filteredChannel is a channel that only accepts these requests.
type filteredChannel struct{ gossh.NewChannel }

func (n filteredChannel) Accept() (gossh.Channel, <-chan *gossh.Request, error) {
	ch, asked, err := n.NewChannel.Accept()
	if err != nil {
		return nil, nil, err
	}
	allowed := make(chan *gossh.Request)
	go func() {
		defer close(allowed)
		for r := range asked {
			if slices.Contains(allowedRequests(), r.Type) {
				allowed <- r
			} else {
				_ = r.Reply(false, nil) // the client may be gone, so an error doesn't matter
			}
		}
	}()
	return ch, allowed, nil
}

// The limits for connections from one address. A whole class may share one address, connect at the same moment, and connect again
// after its network was down.
const (
	maxPendingLogins       = 20
	extraTriesPerStudent   = 3               // in addition, for each student
	triesRefilledPerSecond = 2               // new tries a second
	loginTimeout           = 2 * time.Minute // a student compares the fingerprint and types the password meanwhile
)

// loginLimiter holds the connections that have not yet logged in and asked for a program. It refuses an address that makes too many
// connections, until some time has passed. If too many connections wait, it closes the oldest.
type loginLimiter struct {
	limit     int
	onRefused func(net.Conn) // reports a connection of an address without tries

	mu           sync.Mutex
	bucketByAddr map[netip.Addr]tokenBucket
	pending      []*pendingConn // the oldest first
}

// tokenBucket is how many connections an address had left at a given time.
type tokenBucket struct {
	tokens    float64
	updatedAt time.Time
}

// pendingConn is a connection that the limiter has accepted.
type pendingConn struct {
	net.Conn
	loginState
	limiter    *loginLimiter
	loginTimer *time.Timer
	hasChannel atomic.Bool // the connection has opened its only terminal
}

func (c *pendingConn) Close() error {
	c.limiter.unregister(c)
	return c.Conn.Close()
}

// pendingConnAddr leads back to a pendingConn from a connection that the SSH server has wrapped.
type pendingConnAddr struct {
	net.Addr
	pendingConn *pendingConn
}

func (c *pendingConn) RemoteAddr() net.Addr { return pendingConnAddr{c.Conn.RemoteAddr(), c} }

func newLoginLimiter(students int) *loginLimiter {
	return &loginLimiter{limit: maxPendingLogins + extraTriesPerStudent*students, bucketByAddr: map[netip.Addr]tokenBucket{}}
}

// install adds the limiter's limits to a server. The server then accepts terminals only, and forwards no connections.
func (d *loginLimiter) install(s *ssh.Server) error {
	s.ConnCallback = func(ctx ssh.Context, conn net.Conn) net.Conn {
		c := d.register(conn, time.Now())
		if c == nil {
			d.onRefused(conn)
			return nil
		}
		ctx.SetValue(pendingConnKey{}, c)
		return c
	}
	s.ChannelHandlers = map[string]ssh.ChannelHandler{"session": d.acceptChannel} // no handler that forwards connections
	s.RequestHandlers = map[string]ssh.RequestHandler{}
	return nil
}

type pendingConnKey struct{}

func pendingConnOf(ctx ssh.Context) *pendingConn { return ctx.Value(pendingConnKey{}).(*pendingConn) }

// register registers a new connection with the limiter. It returns nil if the address has no tries left.
func (d *loginLimiter) register(conn net.Conn, now time.Time) *pendingConn {
	c := &pendingConn{Conn: conn, limiter: d}
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.takeToken(addressOf(conn), now) {
		return nil
	}
	if len(d.pending) >= d.limit {
		_ = d.pending[0].Conn.Close() // the connection's own goroutine notices
		d.pending = d.pending[1:]
	}
	d.pending = append(d.pending, c)
	c.loginTimer = time.AfterFunc(loginTimeout, func() {
		if d.unregister(c) {
			_ = conn.Close()
		}
	})
	return c
}

// takeToken uses up one of the address's tries and reports whether there was one. The caller holds mu.
func (d *loginLimiter) takeToken(from netip.Addr, now time.Time) bool {
	left := d.tokensAt(from, now)
	if left < 1 {
		return false
	}
	if len(d.bucketByAddr) > 1000 { // forget addresses that have all their tries again
		maps.DeleteFunc(d.bucketByAddr, func(a netip.Addr, _ tokenBucket) bool { return d.tokensAt(a, now) >= float64(d.limit) })
	}
	d.bucketByAddr[from] = tokenBucket{left - 1, now}
	return true
}

func (d *loginLimiter) tokensAt(from netip.Addr, now time.Time) float64 {
	t, known := d.bucketByAddr[from]
	if !known {
		return float64(d.limit)
	}
	return min(float64(d.limit), t.tokens+triesRefilledPerSecond*now.Sub(t.updatedAt).Seconds())
}

// acceptChannel accepts a channel after the login. Each connection may open one terminal.
func (d *loginLimiter) acceptChannel(srv *ssh.Server, conn *gossh.ServerConn, ch gossh.NewChannel, ctx ssh.Context) {
	if pendingConnOf(ctx).hasChannel.Swap(true) {
		_ = ch.Reject(gossh.Prohibited, "one terminal for each connection")
		return
	}
	ssh.DefaultSessionHandler(srv, conn, filteredChannel{ch}, ctx)
}

// unregister removes a connection from the limiter and reports whether it was there.
func (d *loginLimiter) unregister(c *pendingConn) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	i := slices.Index(d.pending, c)
	if i < 0 {
		return false
	}
	d.pending = slices.Delete(d.pending, i, i+1)
	c.loginTimer.Stop()
	return true
}

// addressOf returns the address that a connection comes from. For IPv6 it returns the /64 network, because each host there has many
// addresses.
func addressOf(conn net.Conn) netip.Addr {
	at, err := netip.ParseAddrPort(conn.RemoteAddr().String())
	if err != nil {
		return netip.Addr{}
	}
	from := at.Addr().Unmap()
	if p, err := from.Prefix(64); err == nil && from.Is6() {
		return p.Addr()
	}
	return from
}
