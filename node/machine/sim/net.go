package sim

import "time"

// network holds the faults between hosts.
type network struct {
	cut          map[direction]bool
	delay        map[direction]time.Duration
	stalledFlows []*flow
}

// direction is a direction between two addresses.
type direction struct{ from, to string }

func newNetwork() network {
	return network{cut: map[direction]bool{}, delay: map[direction]time.Duration{}}
}

// The range of the usual latency, and the longest time until a packet is sent again after Heal.
const (
	minLatency      = 200 * time.Microsecond
	maxLatency      = 800 * time.Microsecond
	retransmitDelay = 200 * time.Millisecond
)

// Cut lets nothing through between two addresses. What is sent waits, as with TCP.
func (w *World) Cut(a, b string) {
	w.CutOneWay(a, b)
	w.CutOneWay(b, a)
}

// CutOneWay lets nothing through from one address to another.
func (w *World) CutOneWay(from, to string) { w.net.cut[direction{from, to}] = true }

// Isolate cuts a host off from all others.
func (w *World) Isolate(addr string) {
	for _, h := range w.hostsInOrder {
		if h.Addr != addr {
			w.Cut(addr, h.Addr)
		}
	}
}

// Delay makes every message from one address to another take longer.
func (w *World) Delay(from, to string, d time.Duration) { w.net.delay[direction{from, to}] = d }

// Heal removes all cuts and delays. What had to wait is sent again soon.
func (w *World) Heal() {
	clear(w.net.cut)
	clear(w.net.delay)
	stalled := w.net.stalledFlows
	w.net.stalledFlows = nil
	for _, f := range stalled {
		w.After(time.Duration(w.rand.Int64N(int64(retransmitDelay))), func() { f.deliverDue(w) })
	}
}

// flow is one direction of a connection. Packets arrive in order, or wait.
type flow struct {
	from, to string
	queue    []packet
	last     time.Time
}

type packet struct {
	at     time.Time
	arrive func()
}

// transmit sends a packet, and calls arrive when it gets there.
func (w *World) transmit(f *flow, arrive func()) {
	latency := minLatency + time.Duration(w.rand.Int64N(int64(maxLatency-minLatency))) + w.net.delay[direction{f.from, f.to}]
	at := w.now.Add(latency)
	if at.Before(f.last) {
		at = f.last
	}
	f.last = at
	f.queue = append(f.queue, packet{at, arrive})
	if len(f.queue) == 1 {
		w.schedule(at, func() { f.deliverDue(w) })
	}
}

// deliverDue delivers the packets that are due, unless their way is cut.
func (f *flow) deliverDue(w *World) {
	for len(f.queue) > 0 {
		p := f.queue[0]
		if p.at.After(w.now) {
			w.schedule(p.at, func() { f.deliverDue(w) })
			return
		}
		if w.net.cut[direction{f.from, f.to}] {
			w.net.stalledFlows = append(w.net.stalledFlows, f)
			return
		}
		f.queue[0] = packet{}
		p.arrive()
		f.queue = f.queue[1:]
	}
}

// Conn is one end of a connection.
type Conn struct {
	host     *Host // the host at this end
	remote   string
	peer     *Conn
	out      *flow
	open     bool
	accepted bool // the other side has accepted it
	Tag      any  // for the process
}

// Dial requests a connection. What is sent before it is up arrives after it.
func (h *Host) Dial(addr string) *Conn {
	w := h.world
	c := &Conn{host: h, remote: addr, open: true, out: &flow{from: h.Addr, to: addr}}
	p := &Conn{host: w.hosts[addr], remote: h.Addr, peer: c, out: &flow{from: addr, to: h.Addr}}
	c.peer = p
	h.trackConn(c)
	w.transmit(c.out, func() {
		t := p.host
		if t == nil || t.proc == nil {
			w.transmit(p.out, func() { c.notifyClosed("Connection refused") })
			return
		}
		p.open, p.accepted = true, true
		t.trackConn(p)
		t.run(func() { t.proc.Accept(p) })
		w.transmit(p.out, func() {
			c.accepted = true
			c.runIfOpen(func() { h.proc.Connected(c) })
		})
	})
	return c
}

// Local returns the address of this end.
func (c *Conn) Local() string { return c.host.Addr }

// Remote returns the address of the other end.
func (c *Conn) Remote() string { return c.remote }

// Send sends a message.
func (c *Conn) Send(msg any) {
	if !c.open {
		return
	}
	p, w := c.peer, c.host.world
	w.transmit(c.out, func() {
		if !p.open { // the other side has closed: it answers with a reset
			w.transmit(p.out, func() { c.notifyClosed("Connection reset by peer") })
			return
		}
		p.runIfOpen(func() { p.host.proc.Receive(p, msg) })
	})
}

// Close closes the connection.
func (c *Conn) Close() {
	if !c.open {
		return
	}
	c.open = false
	p := c.peer
	c.host.world.transmit(c.out, func() { p.notifyClosed("Server closed the connection") })
}

// notifyClosed tells the process that a connection is gone.
func (c *Conn) notifyClosed(why string) {
	if !c.open {
		return
	}
	c.runIfOpen(func() {
		if c.open {
			c.open = false
			c.host.proc.Closed(c, why)
		}
	})
}

// runIfOpen runs f in the process, unless the connection is closed by then.
func (c *Conn) runIfOpen(f func()) {
	c.host.run(func() {
		if c.open {
			f()
		}
	})
}

// trackConn remembers a connection, so that Crash can close it, and forgets closed ones.
func (h *Host) trackConn(c *Conn) {
	open := h.conns[:0]
	for _, o := range h.conns {
		if o.open {
			open = append(open, o)
		}
	}
	h.conns = append(open, c)
}
