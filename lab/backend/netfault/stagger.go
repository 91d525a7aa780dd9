package netfault

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"time"

	"redislab/lab/view/rule"
)

// Stagger makes a network in memory repeatable in simulated time. Go runs the goroutines of one instant in an order that depends on the
// machine. So each link gets instants of its own for its dials and bytes, less than a tenth of a millisecond later, and its own losses.
// Call Stagger before the first dial.
func (f *Fabric) Stagger() { f.memory.staggerSeed = f.rand.Uint64() | 1 }

const staggerPeriod = 100 * time.Microsecond

// beat stands for the instants at which something arrives. The zero value means any instant.
type beat uint64

// beatOf returns the beat of one use of a link.
func (f *Fabric) beatOf(l *link, use string) beat {
	if f.memory == nil || f.memory.staggerSeed == 0 || l.from == LabEnd || l.to == LabEnd {
		return 0
	}
	sum := sha256.Sum256(fmt.Append(nil, f.memory.staggerSeed, l.linkKey, use))
	return beat(binary.BigEndian.Uint64(sum[:]))
}

// PostponeDial reports whether a dial to a node's cluster bus would only wait for its beat. If so, it calls start just before that
// instant, and a dial that begins then ends at the same time as one that begins now. All nodes of a cluster start at one instant, so
// otherwise each link would have a goroutine at once: 40 MB of stacks for 100 nodes.
func (n Net) PostponeDial(address string, start func()) bool {
	f := n.fabric
	if f.memory == nil || f.memory.staggerSeed == 0 {
		return false
	}
	to := f.ownerOf(address)
	if to.nodeID == "" || f.classOf(to, n.nodeID) != rule.Bus {
		return false
	}
	there, back, now := f.link(n.nodeID, to.nodeID, rule.Bus), f.link(to.nodeID, n.nodeID, rule.Bus), f.clock.Now()
	wait := f.beatOf(there, "dial").after(now).Sub(now) - time.Nanosecond
	if wait <= 0 || !there.isHealthy.Load() || !back.isHealthy.Load() {
		return false
	}
	f.clock.AfterFunc(wait, start)
	return true
}

// after returns the next instant after t.
func (b beat) after(t time.Time) time.Time {
	if b == 0 {
		return t
	}
	return t.Add(staggerPeriod - (time.Duration(t.UnixNano())+time.Duration(b%beat(staggerPeriod)))%staggerPeriod)
}

// chance returns the source of the losses of what is sent now. Unlike the shared one, it doesn't depend on who has drawn before.
func (b beat) chance(now time.Time, shared func() float64) func() float64 {
	if b == 0 {
		return shared
	}
	return rand.New(rand.NewPCG(uint64(b), uint64(now.UnixMilli()))).Float64
}
