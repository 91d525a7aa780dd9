package process

import (
	"runtime/debug"
	"runtime/metrics"
)

// Garbage collection trades memory for processor time. A node's live data is one big heap that rarely dies, so Go's
// default of "as much garbage as data" would double its memory. Instead, small heaps get a fixed headroom in bytes
// and large ones a quarter of their size.
const (
	gcHeadroom   = 96 << 20
	gcMinPercent = 25
	gcMaxPercent = 400
)

// gcReleaseThreshold is how many bytes must have become free for Tune to return them to the system immediately. The runtime alone would
// take minutes.
const gcReleaseThreshold = 64 << 20

// gcLeftoverFactor is how many times the garbage between two collections the heap must hold before Tune takes it for something that was
// left behind.
const gcLeftoverFactor = 2

// Near maxmemory the headroom is smaller, because maxmemory is how much memory people have for the node. It is then a
// sixteenth of the data, or the garbage of the last few seconds (gcTightTicks ticks of the cron) if that is more:
// with less, collecting would take too much time.
const (
	gcTightDivisor = 16
	gcTightTicks   = 32
)

// GC adapts the garbage collector to the data that a node holds. Only a node that has the process to itself may use it, because the settings are
// those of the whole process. The zero value is ready.
type GC struct {
	gcPercent int
	peakUsed  int64 // the highest use since memory was last returned to the system

	allocated, used int64 // bytes allocated ever, and bytes in use, at the last call of Tune
	recentGarbage   int64 // bytes of garbage made in the last calls

	unusedHeapBytes    int64 // bytes in the heap that are not in use by the node, mostly garbage
	minUnusedHeapBytes int64 // the lowest value of objects since memory was last returned
}

// Tune is called every 100 ms. used is how many bytes the node holds, and limit is maxmemory, 0 for none. Tune reports whether the caller should
// return memory to the system (debug.FreeOSMemory), which takes long.
func (g *GC) Tune(used, limit int64) (free bool) {
	percent := gcMaxPercent
	if used > 0 {
		percent = int(min(max(gcHeadroom*100/used, gcMinPercent), gcMaxPercent))
	}
	g.measureGarbage(used)
	if limit > 0 && used > 0 {
		room := max(limit-used, 0) + max(used/gcTightDivisor, g.recentGarbage)
		percent = int(min(int64(percent), room*100/used))
	}
	if old := g.gcPercent; percent > old+max(old/8, 1) || percent < old-max(old/8, 1) { // each change stops the world for a moment
		g.gcPercent = percent
		debug.SetGCPercent(percent)
	}
	g.peakUsed = max(g.peakUsed, used)
	if g.peakUsed-used <= max(gcReleaseThreshold, used/4) && !g.hasExcessGarbage() {
		return false
	}
	g.peakUsed = used
	return true
}

// hasExcessGarbage reports whether the heap holds far more than the data and the usual garbage, which is mostly what a
// script left.
func (g *GC) hasExcessGarbage() bool {
	garbage := max(gcHeadroom, g.used/100*int64(g.gcPercent))
	if g.minUnusedHeapBytes = min(g.minUnusedHeapBytes, g.unusedHeapBytes); g.unusedHeapBytes < g.minUnusedHeapBytes+g.minUnusedHeapBytes/2+gcLeftoverFactor*garbage {
		return false
	}
	g.minUnusedHeapBytes = g.unusedHeapBytes // so that the next tick does not report it again
	return true
}

// measureGarbage measures the garbage: what was allocated and is no longer in use.
func (g *GC) measureGarbage(used int64) {
	sample := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}, {Name: "/memory/classes/heap/objects:bytes"}}
	metrics.Read(sample)
	allocated := int64(sample[0].Value.Uint64())
	g.unusedHeapBytes = max(int64(sample[1].Value.Uint64())-used, 0)
	g.recentGarbage += max(allocated-g.allocated-max(used-g.used, 0), 0) - g.recentGarbage/gcTightTicks
	g.allocated, g.used = allocated, used
}
