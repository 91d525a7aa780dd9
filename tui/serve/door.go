package serve

import (
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/charmbracelet/ssh"
	gossh "golang.org/x/crypto/ssh"
)

// requests lists the SSH requests that a terminal needs. All others are refused: commands, subsystems such as SFTP, environment
// variables, agents, X11.
func requests() []string { return []string{"pty-req", "shell", "window-change"} }

// narrow is a channel that only accepts these requests.
type narrow struct{ gossh.NewChannel }

func (n narrow) Accept() (gossh.Channel, <-chan *gossh.Request, error) {
	ch, asked, err := n.NewChannel.Accept()
	if err != nil {
		return nil, nil, err
	}
	allowed := make(chan *gossh.Request)
	go func() {
		defer close(allowed)
		for r := range asked {
			if slices.Contains(requests(), r.Type) {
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
	triesAll    = 20
	triesEach   = 3               // in addition, for each student
	triesBack   = 2               // new tries a second
	loginWithin = 2 * time.Minute // a student compares the fingerprint and types the password meanwhile
)

// door holds the connections that have not yet logged in and asked for a program. It refuses an address that makes too many
// connections, until some time has passed. If too many connections wait, it closes the oldest.
type door struct {
	most    int
	refused func(net.Conn) // reports a connection of an address without tries

	mu      sync.Mutex
	tries   map[netip.Addr]tries
	waiting []*caller // the oldest first
}

// tries is how many connections an address had left at a given time.
type tries struct {
	left float64
	at   time.Time
}

// caller is a connection that the door has accepted.
type caller struct {
	net.Conn
	attempts
	door    *door
	late    *time.Timer
	entered atomic.Bool // the connection has opened its only terminal
}

func (c *caller) Close() error {
	c.door.leave(c)
	return c.Conn.Close()
}

// callerAddr leads back to a caller from a connection that the SSH server has wrapped.
type callerAddr struct {
	net.Addr
	caller *caller
}

func (c *caller) RemoteAddr() net.Addr { return callerAddr{c.Conn.RemoteAddr(), c} }

func newDoor(students int) *door {
	return &door{most: triesAll + triesEach*students, tries: map[netip.Addr]tries{}}
}

// guard adds the door's limits to a server. The server then accepts terminals only, and forwards no connections.
func (d *door) guard(s *ssh.Server) error {
	s.ConnCallback = func(ctx ssh.Context, conn net.Conn) net.Conn {
		c := d.knock(conn, time.Now())
		if c == nil {
			d.refused(conn)
			return nil
		}
		ctx.SetValue(callerKey{}, c)
		return c
	}
	s.ChannelHandlers = map[string]ssh.ChannelHandler{"session": d.enter} // no handler that forwards connections
	s.RequestHandlers = map[string]ssh.RequestHandler{}
	return nil
}

type callerKey struct{}

func callerOf(ctx ssh.Context) *caller { return ctx.Value(callerKey{}).(*caller) }

// knock registers a new connection with the door. It returns nil if the address has no tries left.
func (d *door) knock(conn net.Conn, now time.Time) *caller {
	c := &caller{Conn: conn, door: d}
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.spend(addressOf(conn), now) {
		return nil
	}
	if len(d.waiting) >= d.most {
		_ = d.waiting[0].Conn.Close() // the connection's own goroutine notices
		d.waiting = d.waiting[1:]
	}
	d.waiting = append(d.waiting, c)
	c.late = time.AfterFunc(loginWithin, func() {
		if d.leave(c) {
			_ = conn.Close()
		}
	})
	return c
}

// spend uses up one of the address's tries and reports whether there was one. The caller holds mu.
func (d *door) spend(from netip.Addr, now time.Time) bool {
	left := d.leftAt(from, now)
	if left < 1 {
		return false
	}
	if len(d.tries) > 1000 { // forget addresses that have all their tries again
		for a := range d.tries {
			if d.leftAt(a, now) >= float64(d.most) {
				delete(d.tries, a)
			}
		}
	}
	d.tries[from] = tries{left - 1, now}
	return true
}

func (d *door) leftAt(from netip.Addr, now time.Time) float64 {
	t, known := d.tries[from]
	if !known {
		return float64(d.most)
	}
	return min(float64(d.most), t.left+triesBack*now.Sub(t.at).Seconds())
}

// enter accepts a channel after the login. Each connection may open one terminal.
func (d *door) enter(srv *ssh.Server, conn *gossh.ServerConn, ch gossh.NewChannel, ctx ssh.Context) {
	if callerOf(ctx).entered.Swap(true) {
		_ = ch.Reject(gossh.Prohibited, "one terminal for each connection")
		return
	}
	ssh.DefaultSessionHandler(srv, conn, narrow{ch}, ctx)
}

// leave removes a connection from the door and reports whether it was there.
func (d *door) leave(c *caller) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	i := slices.Index(d.waiting, c)
	if i < 0 {
		return false
	}
	d.waiting = slices.Delete(d.waiting, i, i+1)
	c.late.Stop()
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
