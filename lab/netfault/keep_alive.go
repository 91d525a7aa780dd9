package netfault

import (
	"net"
	"syscall"
	"time"
)

// unackedTimeout is how long Linux sends bytes again before it gives up the connection.
const unackedTimeout = 924600 * time.Millisecond

// keepAlive makes a connection in memory notice that a node has lost power, as a kernel's probes would.
func (m *memNetwork) keepAlive(c *memConn, config net.KeepAliveConfig) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.keepAlives[c] = config
}

func (m *memNetwork) endKeepAlive(c *memConn) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.keepAlives, c)
}

// failKeepAlives starts the time after which the connections to a node without power give up.
func (m *memNetwork) failKeepAlives(nodeID string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for c, config := range m.keepAlives {
		if c.in.link.from == nodeID {
			delete(m.keepAlives, c)
			c.timeOutUnanswered(config)
		}
	}
}

// timeOutUnanswered ends the connection when its probes have gone unanswered. TCP sends no probe while it waits for
// the acknowledgement of a write, and then takes far longer.
func (c *memConn) timeOutUnanswered(config net.KeepAliveConfig) {
	clock, lastSent := c.fabric.clock, c.out.lastActivity()
	idle := max(0, min(clock.Now().Sub(lastSent), clock.Now().Sub(c.in.lastActivity())))
	probing := config.Idle - idle%config.Idle + time.Duration(config.Count)*config.Interval
	giveUp := func() {
		if c.fabric.IsPoweredOff(c.in.link.from) {
			c.in.failNow(syscall.ETIMEDOUT)
			c.out.refuseWrites()
		}
	}
	clock.AfterFunc(probing, func() {
		if sent := c.out.lastActivity(); sent.After(lastSent) {
			clock.AfterFunc(unackedTimeout-clock.Now().Sub(sent), giveUp)
		} else {
			giveUp()
		}
	})
}

func (q *flow) lastActivity() time.Time {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.lastDueAt
}

// failNow gives the reader an error of its own kernel, which needn't cross the link.
func (q *flow) failNow(err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.readErr = err
	q.changed.Broadcast()
}

// refuseWrites makes writes fail, without a word to the reader.
func (q *flow) refuseWrites() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.isWriterClosed = true
	q.changed.Broadcast()
}
