package netfault

import (
	"net"
	"slices"
	"sync"
	"syscall"
	"time"

	"redislab/lab/base/clock"
)

// unackedTimeout is how long Linux sends bytes again before it gives up the connection.
const unackedTimeout = 924600 * time.Millisecond

// clientSockets does for clients in memory what their kernel would do when a link breaks: it keeps the bytes that have
// arrived, and gives up a connection whose probes or writes get no answer. A fabric on loopback TCP has such clients
// too, through a Shortcut.
type clientSockets struct {
	mu     sync.Mutex // taken after the fabric's lock, and before a flow's
	byConn map[*memConn]*clientSocket
}

// clientSocket is the state of a connection's keepalive. Probes aren't sent, but computed when a link changes, so a
// healthy connection needs no timer.
type clientSocket struct {
	conn      *memConn
	keepAlive net.KeepAliveConfig
	timer     clock.Timer // fires when the last probe has gone unanswered; nil for none

	heardAt    time.Time // when the peer last sent or acknowledged something
	updatedAt  time.Time
	wasSilent  bool // since updatedAt
	wasHolding bool // the silence held back bytes, in either direction
}

func (all *clientSockets) add(c *memConn, keepAlive net.KeepAliveConfig) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.byConn == nil {
		all.byConn = map[*memConn]*clientSocket{}
	}
	now := c.fabric.clock.Now()
	s := &clientSocket{conn: c, keepAlive: keepAlive, heardAt: now, updatedAt: now}
	all.byConn[c] = s
	c.out.expectAcks(c.in.link, func() { all.ifOpen(c, all.giveUp) })
	all.update(s)
}

// remove stops the timers of a connection, if it is a client's.
func (all *clientSockets) remove(c *memConn) { all.ifOpen(c, all.forget) }

// removeAll stops the timers of all connections.
func (all *clientSockets) removeAll() {
	all.mu.Lock()
	defer all.mu.Unlock()
	for _, s := range all.byConn {
		all.forget(s)
	}
}

// ifOpen calls do with the lock held, unless the connection has ended.
func (all *clientSockets) ifOpen(c *memConn, do func(*clientSocket)) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if s, ok := all.byConn[c]; ok {
		do(s)
	}
}

// around calls changeLinks. Before that it records what the old links have carried, and afterwards it sets the timers.
func (all *clientSockets) around(changeLinks func()) {
	all.mu.Lock()
	defer all.mu.Unlock()
	for _, s := range all.byConn {
		all.update(s)
	}
	changeLinks()
	for _, s := range all.byConn {
		all.update(s)
	}
}

// markEarlyResets marks the connections to a node that Linux wouldn't reset yet if the node had power again.
func (all *clientSockets) markEarlyResets(nodeID string) {
	all.mu.Lock()
	defer all.mu.Unlock()
	for c := range all.byConn {
		if c.in.link.from == nodeID && c.noteEarlyReset != nil {
			_, isUnacked := c.out.checkAcks()
			c.isResetEarly.Store(!isUnacked)
		}
	}
}

// update brings a socket up to date, and gives it up if its probes have run out.
func (all *clientSockets) update(s *clientSocket) {
	c := s.conn
	now, isSilent := c.fabric.clock.Now(), c.in.link.isSilent() || c.out.link.isSilent()
	receivedAt, isUnderWay := c.in.markReceived()
	ackedAt, isUnacked := c.out.checkAcks()
	s.hear(receivedAt)
	s.hear(ackedAt)
	if s.wasHolding && !isSilent {
		s.hear(now)
	}
	if !s.wasSilent {
		s.answerProbes(now)
	}
	s.updatedAt, s.wasSilent, s.wasHolding = now, isSilent, isSilent && (isUnderWay || isUnacked)

	s.stopTimer()
	if !s.keepAlive.Enable || isUnacked { // TCP sends no probe while it waits for the acknowledgement of a write
		return
	}
	left := s.probeAt(s.keepAlive.Count).Sub(now)
	awaitsAnswer := !s.probeAt(0).After(now)
	switch {
	case left <= 0:
		all.giveUp(s)
	case isSilent || awaitsAnswer:
		s.timer = c.fabric.clock.AfterFunc(left, func() { all.ifOpen(c, all.update) })
	}
}

// giveUp ends a connection with a timeout. The peer never gets the bytes that are still under way.
func (all *clientSockets) giveUp(s *clientSocket) {
	all.forget(s)
	s.conn.in.failAfterReceived(syscall.ETIMEDOUT) // first, so that a write that fails finds the reason
	s.conn.out.replaceByReset()
}

func (all *clientSockets) forget(s *clientSocket) {
	delete(all.byConn, s.conn)
	s.stopTimer()
	s.conn.out.ignoreAcks()
}

func (s *clientSocket) stopTimer() {
	if s.timer != nil {
		s.timer.Stop()
		s.timer = nil
	}
}

func (s *clientSocket) hear(at time.Time) {
	if at.After(s.heardAt) {
		s.heardAt = at
	}
}

// probeAt returns when a probe is due if the peer stays silent. The first has the number 0.
func (s *clientSocket) probeAt(number int) time.Time {
	return s.heardAt.Add(s.keepAlive.Idle + time.Duration(number)*s.keepAlive.Interval)
}

// answerProbes records the answers to the probes since the last update. The links must have worked all that time.
func (s *clientSocket) answerProbes(now time.Time) {
	if !s.keepAlive.Enable {
		return
	}
	for number := range s.keepAlive.Count {
		at := s.probeAt(number)
		if !at.Before(s.updatedAt) && !at.After(now) {
			sinceLastProbe := now.Sub(at) % s.keepAlive.Idle
			s.heardAt = now.Add(-sinceLastProbe)
			return
		}
	}
}

// markReceived keeps the chunks that have arrived readable, whatever happens to the link. It returns when the latest
// one arrived, and whether more are under way.
func (q *flow) markReceived() (receivedAt time.Time, isUnderWay bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	now := q.clock.Now()
	effect, _ := q.link.state()
	if len(q.chunks) > 0 && !effect.Cut {
		q.reschedule(effect)
	}
	for i := q.countReceived(); i < len(q.chunks); i++ {
		c := &q.chunks[i]
		if effect.Cut || c.dueAt.After(now) {
			return q.receivedAt, true
		}
		c.isReceived, q.receivedAt = true, c.dueAt
	}
	return q.receivedAt, false
}

// countReceived returns how many chunks markReceived has marked. They are the first ones.
func (q *flow) countReceived() int {
	n := slices.IndexFunc(q.chunks, func(c chunk) bool { return !c.isReceived })
	if n < 0 {
		return len(q.chunks)
	}
	return n
}

// failAfterReceived gives the reader an error of its own kernel, which needn't cross the link.
func (q *flow) failAfterReceived(err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.chunks = slices.Insert(q.chunks, q.countReceived(), chunk{endErr: err, isReceived: true})
	q.changed.Broadcast()
}

// ackWait is how a client's flow waits for the peer to acknowledge its bytes.
type ackWait struct {
	back      *link // carries the acknowledgements and resets
	onTimeout func()
	timer     clock.Timer // nil while everything is acknowledged
}

// expectAcks makes the flow call onTimeout when its bytes have had no acknowledgement for unackedTimeout.
func (q *flow) expectAcks(back *link, onTimeout func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.acks = &ackWait{back: back, onTimeout: onTimeout}
}

// ignoreAcks undoes expectAcks.
func (q *flow) ignoreAcks() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.acks.stop()
	q.acks = nil
}

// getsNoAcks reports whether the flow expects acknowledgements, and can't get any now.
func (q *flow) getsNoAcks() bool {
	return q.acks != nil && (q.link.isSilent() || q.acks.back.isSilent())
}

// checkAcks adapts the wait for acknowledgements to the links. It reports whether bytes wait for one in vain, and
// otherwise returns when the latest came.
func (q *flow) checkAcks() (ackedAt time.Time, isUnacked bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	isUnderWay := q.lastDueAt.After(q.clock.Now()) || q.isWriteWaiting
	if !q.getsNoAcks() {
		q.acks.stop()
		if q.writeErr != nil && !q.dropsNextWrite {
			q.isWriterClosed = true // the peer's reset has come, and no later fault hides it
		}
		q.changed.Broadcast()
	} else if isUnderWay {
		q.acks.start(q.clock)
	}
	isUnacked = q.acks.timer != nil
	if isUnacked || isUnderWay {
		return time.Time{}, isUnacked
	}
	return q.lastDueAt, false
}

func (w *ackWait) start(c clock.Clock) {
	if w.timer == nil {
		w.timer = c.AfterFunc(unackedTimeout, w.onTimeout)
	}
}

func (w *ackWait) stop() {
	if w.timer != nil {
		w.timer.Stop()
		w.timer = nil
	}
}
