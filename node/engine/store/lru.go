package store

import "math/rand/v2"

// The 24 bits in each object are as in Redis's evict.c: either the time of the last use in seconds (LRU), or sixteen bits of minutes and an
// eight bit logarithmic counter (LFU).

const (
	lruMask           = 1<<24 - 1
	initialLFUCounter = 5
)

func (ks *Keyspace) lruClock() uint32   { return uint32(ks.Now/1000) & lruMask }
func (ks *Keyspace) lfuMinutes() uint32 { return uint32(ks.Now/60000) & 0xffff }

func (ks *Keyspace) initialLRU() uint32 {
	if ks.Policy.LFU {
		return ks.lfuMinutes()<<8 | initialLFUCounter
	}
	return ks.lruClock()
}

// touch marks an object as used now.
func (ks *Keyspace) touch(o *Object) {
	if ks.NoTouch {
		return
	}
	if !ks.Policy.LFU {
		o.setLRU(ks.lruClock())
		return
	}
	o.setLRU(ks.lfuMinutes()<<8 | uint32(ks.incrementLFU(ks.decayedLFUCounter(o))))
}

// decayedLFUCounter returns the LFU counter, less one for each decay period since the last access.
func (ks *Keyspace) decayedLFUCounter(o *Object) uint8 {
	counter := uint8(o.lru())
	if ks.Policy.LFUDecayTime <= 0 {
		return counter
	}
	elapsed := (ks.lfuMinutes() - o.lru()>>8) & 0xffff
	periods := elapsed / uint32(ks.Policy.LFUDecayTime)
	if periods > uint32(counter) {
		return 0
	}
	return counter - uint8(periods)
}

func (ks *Keyspace) incrementLFU(counter uint8) uint8 {
	if counter == 255 {
		return counter
	}
	base := max(float64(counter)-initialLFUCounter, 0)
	if randFloat(ks.Rand) < 1/(base*float64(ks.Policy.LFULogFactor)+1) {
		counter++
	}
	return counter
}

func randFloat(r *rand.Rand) float64 {
	if r == nil {
		return 1
	}
	return r.Float64()
}

// Idle returns the number of seconds since the object was last used (LRU policies).
func (ks *Keyspace) Idle(o *Object) int64 {
	return int64((ks.lruClock() - o.lru()) & lruMask)
}

// Freq returns the logarithmic access counter after decay (LFU policies).
func (ks *Keyspace) Freq(o *Object) int { return int(ks.decayedLFUCounter(o)) }

// SetIdle makes the object look idle for the given number of seconds, for RESTORE IDLETIME and RDB files.
func (ks *Keyspace) SetIdle(o *Object, seconds int64) {
	if ks.Policy.LFU {
		return
	}
	now := int64(ks.lruClock())
	if seconds > now { // before the clock last wrapped: as old as the clock can express
		o.setLRU(uint32((now + lruMask/2) % lruMask))
		return
	}
	o.setLRU(uint32(now - seconds))
}

// SetFreq sets the access counter, for RESTORE FREQ and RDB files.
func (ks *Keyspace) SetFreq(o *Object, freq uint8) {
	if ks.Policy.LFU {
		o.setLRU(ks.lfuMinutes()<<8 | uint32(freq))
	}
}
