package adopt

import (
	"bytes"
	"context"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/internal/runtime/simtime"
)

// sentinelChoice follows go-redis through one turn, in which it may ask all sentinels at once and choose the first.
type sentinelChoice struct {
	hasAnswer atomic.Bool
	once      sync.Once
	finished  chan struct{}
}

// finish records that the client has subscribed, or has failed to. Before an answer, that is its old subscription.
func (c *sentinelChoice) finish() {
	if c.hasAnswer.Load() {
		c.once.Do(func() { close(c.finished) })
	}
}

// DialSentinel must make each connection of a client to a sentinel. Of the sentinels that answer in the same instant,
// an adopted client chooses the one with the lowest rank, so that runs repeat. Ranks begin at 0.
func (cs *Clients) DialSentinel(ctx context.Context, rank int, dial DialFunc) (net.Conn, error) {
	f := cs.callersFinder()
	if f != nil && simtime.CallingDialer() == simtime.HoldsMutex {
		f.choice.Load().finish() // the subscriber starts after the choice
	}
	conn, err := dial(context.WithValue(ctx, clientsKey{}, cs))
	if f == nil || err != nil {
		return conn, err
	}
	return keepCheckable(&sentinelConn{Conn: conn, finder: f, rank: rank}, conn), nil
}

// sentinelConn holds back what a sentinel sends, for as long as the reader would wait for a lock with it.
type sentinelConn struct {
	net.Conn
	finder   *masterFinder
	rank     int
	linesDue atomic.Int32 // until the master's address is complete
}

// masterAddrLines is the number of lines in an array of a host and a port.
const masterAddrLines = 5

// announcementTime is how long an announcement keeps the turn. Time passes only after go-redis has acted on it.
const announcementTime = time.Nanosecond

func (c *sentinelConn) Write(p []byte) (int, error) {
	c.linesDue.Store(0)
	asksForMaster := bytes.Contains(p, []byte("\nget-master-addr-by-name\r"))
	if asksForMaster && c.finder.tag.IsOnCaller() && simtime.AsksAllSentinels() {
		c.linesDue.Store(masterAddrLines)
	}
	choice := c.finder.choice.Load()
	n, err := c.Conn.Write(p)
	if err == nil && bytes.Contains(p, []byte("\nsubscribe\r")) {
		choice.finish()
	}
	return n, err
}

func (c *sentinelConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if err := c.holdBack(p[:n]); err != nil {
		_ = c.Close() // the lab is closing
		return 0, err
	}
	return n, err
}

func (c *sentinelConn) holdBack(received []byte) error {
	if bytes.Contains(received, []byte("message\r\n$14\r\n+switch-master\r")) {
		end, err := c.finder.takeTurn(context.Background())
		if err == nil {
			c.finder.pace.noteAnnouncement()
			time.AfterFunc(announcementTime, end)
		}
		return err
	}
	lines := int32(bytes.Count(received, []byte("\n")))
	namesMaster := c.linesDue.Load() > 0 && c.linesDue.Add(-lines) == 0
	if !namesMaster {
		return nil
	}
	choice := c.finder.choice.Load()
	select {
	case <-choice.finished:
	case <-time.After(time.Duration(c.rank) * time.Nanosecond):
	}
	if !choice.hasAnswer.Swap(true) {
		return nil
	}
	select {
	case <-choice.finished:
		return nil
	case <-c.finder.network.Closed:
		return lifetime.ErrClosed
	}
}
