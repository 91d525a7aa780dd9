package netfault

import (
	"net"
	"sync"
	"syscall"
	"time"
)

// unackedTimeout is how long Linux sends bytes again before it gives up the connection.
const unackedTimeout = 924600 * time.Millisecond

// keepAlives makes connections in memory notice that a node has lost power, as a kernel's probes would. A fabric on
// loopback TCP has such connections too, through a Shortcut.
type keepAlives struct {
	mu      sync.Mutex
	configs map[*memConn]net.KeepAliveConfig
}

func (k *keepAlives) add(c *memConn, config net.KeepAliveConfig) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.configs == nil {
		k.configs = map[*memConn]net.KeepAliveConfig{}
	}
	k.configs[c] = config
}

func (k *keepAlives) remove(c *memConn) {
	k.mu.Lock()
	defer k.mu.Unlock()
	delete(k.configs, c)
}

// fail starts the time after which the connections to a node without power give up.
func (k *keepAlives) fail(nodeID string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for c, config := range k.configs {
		if c.in.link.from == nodeID {
			delete(k.configs, c)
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
