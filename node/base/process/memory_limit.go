package process

import (
	"context"
	"math"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// ContainerMemory returns the memory limit of the process's cgroup (v1 or v2) in bytes, which is how containers and systemd limit memory.
// It returns 0 if there is no limit, or if the limit can't be read.
func ContainerMemory() int64 {
	limit, err := memlimit.FromCgroup()
	if err != nil || limit > math.MaxInt64 {
		return 0
	}
	return int64(limit)
}

// A container's limit also covers what Go does not count: the program's code, the kernel's buffers and a health check's process. An
// eighth of the limit is left for these, within the bounds below, but never more than half.
const (
	memoryReserveDivisor = 8
	minReserve           = 12 << 20
	maxReserve           = 256 << 20
)

// withoutReserve returns how much of a container's limit Go may use.
func withoutReserve(container int64) int64 {
	return container - min(max(container/memoryReserveDivisor, minReserve), maxReserve, container/2)
}

// However near the limit is, there is room for this much garbage between two collections: a share of the live heap, or minHeadroom bytes
// if that is more. With less room, the collector would run all the time and free nothing.
const (
	headroomDivisor = 16
	minHeadroom     = 2 << 20
)

// limitRoundingStep is what the limit is rounded to, because each change stops the world for a moment.
const limitRoundingStep = 256 << 10

// limitPollInterval is how often the container's limit is read, because `docker update` and Kubernetes change it while the process runs.
const limitPollInterval = 2 * time.Second

// Limit keeps the garbage collector within the memory that the process may use. Like GC, it changes settings of the whole process.
type Limit struct {
	containerLimit func() int64 // returns the container's limit, 0 for none; nil if GOMEMLIMIT decides
	bytes          int64        // what Go may use, 0 for no limit
}

// FindLimit returns the limit that GOMEMLIMIT sets, or else the one that follows from the container's. GOMEMLIMIT=off means no limit.
func FindLimit() Limit { return findLimit(os.Getenv("GOMEMLIMIT") != "", ContainerMemory) }

func findLimit(chosen bool, container func() int64) Limit {
	if bytes := debug.SetMemoryLimit(-1); bytes != math.MaxInt64 {
		return Limit{bytes: bytes}
	}
	if chosen {
		return Limit{}
	}
	return Limit{containerLimit: container, bytes: withoutReserve(container())}
}

// Bytes returns how much memory Go was allowed to use when the limit was found, 0 for no limit.
func (l Limit) Bytes() int64 { return l.bytes }

// Keep applies the limit until ctx ends. While the live heap is near the limit or above it, Keep raises the limit just enough for the
// collector to pause between collections. That holds for GOMEMLIMIT too.
//
// Keep acts after each collection and not on a timer, because a fast client fills a small container between two ticks of the cron.
func (l Limit) Keep(ctx context.Context) {
	ticker := time.NewTicker(limitPollInterval)
	defer ticker.Stop()
	l.enforce(ctx, ticker.C)
}

func (l Limit) enforce(ctx context.Context, ticks <-chan time.Time) {
	set := debug.SetMemoryLimit(-1)
	defer debug.SetMemoryLimit(set)
	for collected := nextCollection(); ; {
		if want := l.limitForCurrentHeap(); want != set {
			debug.SetMemoryLimit(want)
			set = want
		}
		select {
		case <-ctx.Done():
			return
		case <-collected:
			collected = nextCollection()
		case <-ticks:
			if l.containerLimit != nil {
				l.bytes = withoutReserve(l.containerLimit())
			}
		}
	}
}

// limitForCurrentHeap returns the value for debug.SetMemoryLimit that suits the heap as it is.
func (l Limit) limitForCurrentHeap() int64 {
	if l.bytes == 0 {
		return math.MaxInt64
	}
	s := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"},
		{Name: "/memory/classes/heap/free:bytes"}, {Name: "/memory/classes/heap/objects:bytes"},
	}
	metrics.Read(s)
	value := func(i int) int64 { return int64(s[i].Value.Uint64()) }
	return l.forLiveHeap(value(0), value(1)-value(2)-value(3)-value(4))
}

// forLiveHeap returns the limit for a live heap. overhead is the memory that holds no objects and that no collection frees: stacks, the
// runtime's tables and the gaps between objects.
func (l Limit) forLiveHeap(live, overhead int64) int64 {
	goal := live + max(live/headroomDivisor, minHeadroom)
	lower := overhead + goal + max(goal/32, 1<<20) // the runtime aims 3 % below its limit, and at least 1 MB
	upper := l.bytes
	if l.containerLimit != nil {
		// Go's limit is soft and the container's is not. Garbage gets half of what is free, so that the other half absorbs what is
		// allocated during a collection.
		upper = (live + overhead + l.bytes) / 2
	}
	return (max(lower, upper) + limitRoundingStep - 1) / limitRoundingStep * limitRoundingStep
}

// nextCollection returns a channel that is closed after the next garbage collection.
func nextCollection() <-chan struct{} {
	done := make(chan struct{})
	runtime.AddCleanup(new(*byte), func(c chan struct{}) { close(c) }, done) // an object without pointers might share its block with others
	return done
}
