// Package meter counts what a fault meets while it is in force. The fabric, the disks, the name service and the table
// of answers each keep a Meter for each of their faults, and the lab's record of faults reads it.
package meter

import "sync/atomic"

// Meter is safe for concurrent use. A nil Meter counts nothing.
type Meter struct {
	count    atomic.Int64
	hasEnded atomic.Bool
}

// At returns a Meter that has counted n already.
func At(n int) *Meter {
	m := new(Meter)
	m.Add(n)
	return m
}

// Add counts n more.
func (m *Meter) Add(n int) {
	if m != nil {
		m.count.Add(int64(n))
	}
}

// End records that the fault is no longer in force.
func (m *Meter) End() { m.hasEnded.Store(true) }

// Read returns how much the fault has met, and whether End has yet to be called.
func (m *Meter) Read() (count int, isInForce bool) { return int(m.count.Load()), !m.hasEnded.Load() }

// Reader is a Meter's method Read.
type Reader = func() (count int, isInForce bool)
