package netfault

import (
	"net"
	"sync"

	"redislab/lab/base/clock"
	"redislab/lab/view/rule"
)

// inbox follows the bytes that one end of a connection is to read, and holds a fast clock from when they are sent until the reader comes
// back for more. So a message takes no more of the lab's time than at speed 1.
//
// Only the links on which nodes vote have inboxes: the amount of data that clients write must not slow the clock. A nil inbox does nothing.
type inbox struct {
	clock *clock.Controlled
	link  *link

	mu        sync.Mutex
	unread    int
	isReading bool       // the reader waits in Read; that of a paused node doesn't
	hold      clock.Hold // stays when the clock has given up on it, so a reader that is stuck delays the clock only once
}

// newInbox returns an inbox for bytes that come over a link, or nil if they need none.
func (f *Fabric) newInbox(l *link) *inbox {
	c, ok := f.clock.(*clock.Controlled)
	if !ok || l.class != rule.Sentinel && l.class != rule.Bus {
		return nil
	}
	return &inbox{clock: c, link: l}
}

// route is the addresses of a TCP connection, as one end sees them.
type route struct{ local, remote string }

func routeOf(local, remote net.Addr) route { return route{local.String(), remote.String()} }

// pair gives a new end of a TCP connection between nodes what it shares with the other end: the inboxes, and the
// taps' state. Either end may come first.
func (f *Fabric) pair(c *conn) *conn {
	if c.inLink.class == rule.Client {
		return c
	}
	c.inbox = f.newInbox(c.inLink)
	c.outbox = f.newInbox(f.link(c.inLink.to, c.inLink.from, c.inLink.class))
	f.mu.Lock()
	defer f.mu.Unlock()
	back := routeOf(c.RemoteAddr(), c.LocalAddr())
	if other := f.unpaired[back]; other != nil {
		delete(f.unpaired, back)
		c.inbox, c.outbox, c.inStream = other.outbox, other.inbox, other.inStream.opposite()
	} else {
		f.unpaired[routeOf(c.LocalAddr(), c.RemoteAddr())] = c
	}
	return c
}

// expect is called before n bytes are sent.
func (b *inbox) expect(n int) {
	if b == nil {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.unread += n
	if b.isReading {
		b.holdIfUnread()
	}
}

// beginRead says that the reader has handled what it has read so far.
func (b *inbox) beginRead() {
	if b == nil {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.isReading = true
	if !b.holdIfUnread() {
		b.release()
	}
}

// endRead says that the reader has got n bytes.
func (b *inbox) endRead(n int) {
	if b == nil {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.isReading, b.unread = false, max(b.unread-n, 0)
}

// close says that the reader is gone.
func (b *inbox) close() {
	if b == nil {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.isReading, b.unread = false, 0
	b.release()
}

// holdIfUnread holds the clock if bytes are about to arrive, and reports whether they are. Over a faulty link they need time to pass.
func (b *inbox) holdIfUnread() bool {
	if b.unread == 0 || !b.link.isHealthy.Load() {
		return false
	}
	if b.hold == (clock.Hold{}) {
		b.hold = b.clock.Hold()
	}
	return true
}

func (b *inbox) release() {
	b.hold.Release()
	b.hold = clock.Hold{}
}
