package netfault

import (
	"slices"
	"time"

	"redislab/lab/view/rule"
)

// burstTime is how much unused time a link can make up for. So small messages need no timer, and a late timer costs no bandwidth.
const burstTime = 5 * time.Millisecond

// segmentSize returns how many bytes arrive together at a bandwidth.
func segmentSize(bandwidth int64) int { return int(min(max(bandwidth/20, 1), maxBytesInFlight/4)) }

// occupy uses the link's bandwidth for size bytes, after those that were sent before. It returns how long it takes until they have left.
func (l *link) occupy(now time.Time, size int64) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.effect.Bandwidth == 0 {
		return 0
	}
	if idleSince := now.Add(-burstTime); l.busyUntil.Before(idleSince) {
		l.busyUntil = idleSince
	}
	l.busyUntil = l.busyUntil.Add(time.Duration(float64(size) / float64(l.effect.Bandwidth) * float64(time.Second)))
	return max(0, l.busyUntil.Sub(now))
}

// SetBandwidth limits each healthy link between a node and another node to a number of bytes per second, in each direction. That is not a
// fault: Heal leaves it, and Rules doesn't list it.
func (f *Fabric) SetBandwidth(id string, perSecond int64) error {
	r := rule.Rule{Kind: rule.Bandwidth, From: id, To: rule.AnyNode, Bandwidth: perSecond}
	if err := r.Validate(); err != nil {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.machineRules = append(slices.DeleteFunc(f.machineRules, r.Replaces), r)
	f.updateLinks()
	return nil
}

func (l *link) uplink() (bandwidth int64, toNode bool) {
	effect, _ := l.state()
	return effect.Bandwidth, l.class == rule.Replication
}

// Uplink reports whether the other end is a node that keeps data, and returns the bandwidth of the link to it; 0 for no limit.
func (c *memConn) Uplink() (bandwidth int64, toNode bool) { return c.out.link.uplink() }

// Occupy uses the link as if size bytes were sent, and returns how long they take. A node that stands for a large data set calls it.
func (c *memConn) Occupy(size int64) time.Duration {
	return c.out.link.occupy(c.fabric.clock.Now(), size)
}

// Uplink is like that of a memConn.
func (c *conn) Uplink() (bandwidth int64, toNode bool) { return c.linkBack().uplink() }

// Occupy is like that of a memConn.
func (c *conn) Occupy(size int64) time.Duration {
	return c.linkBack().occupy(c.fabric.clock.Now(), size)
}

// linkBack returns the link that outgoing bytes take, whichever end handles it.
func (c *conn) linkBack() *link { return c.fabric.link(c.inLink.to, c.inLink.from, c.inLink.class) }
