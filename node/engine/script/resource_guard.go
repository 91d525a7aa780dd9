package script

import (
	"context"
	"errors"
	"runtime"
	"runtime/metrics"
	"time"

	lua "github.com/yuin/gopher-lua"
)

// resourceGuard ends scripts that would run forever or use all memory. It is the context of the machine, which calls Done before each instruction.
// Now and then Done also checks the time.
type resourceGuard struct {
	onBusy                func() error // called every millisecond or so; an error ends the script
	clock                 func() time.Duration
	maxMemoryGrowth       int64
	checkEveryInstruction bool // check the clock before each instruction, because a single one can take much

	instructionCount uint
	librarySteps     uint // like instructionCount, for functions of the libraries
	work             workMeter
	lastCheckAt      time.Duration
	baselineBytes    int64             // bytes of the process when the script began
	gcThreshold      int64             // … at which the garbage is collected, to see how much is left
	sample           [1]metrics.Sample // a local variable would be allocated each time
	err              error
	stopped          chan struct{} // closed when the script must end; nil until then
}

const (
	instructionsPerCheck = 1 << 5 // between two checks of the clock
	guardCheckInterval   = time.Millisecond
)

// errOutOfMemory is the error that Lua raises when C's allocation function fails.
var errOutOfMemory = errors.New("not enough memory")

func (g *resourceGuard) begin(busy func() error) {
	g.onBusy = busy
	g.instructionCount, g.err, g.stopped = 0, nil, nil
	g.lastCheckAt = 0
	g.work.restart(g.librarySteps)
	g.baselineBytes, g.gcThreshold = 0, 0
	if g.checkEveryInstruction {
		g.lastCheckAt, g.baselineBytes = g.clock(), g.readMetric(heapBytesMetric)
		g.gcThreshold = g.baselineBytes + g.maxMemoryGrowth
	}
}

// Done implements context.Context.
func (g *resourceGuard) Done() <-chan struct{} {
	if g.instructionCount++; g.checkEveryInstruction || g.instructionCount%instructionsPerCheck == 0 {
		g.checkTime()
	}
	return g.stopped
}

// Err implements context.Context.
func (g *resourceGuard) Err() error { return g.err }

// Deadline implements context.Context.
func (g *resourceGuard) Deadline() (deadline time.Time, ok bool) { return time.Time{}, false }

// Value implements context.Context.
func (g *resourceGuard) Value(any) any { return nil }

var _ context.Context = (*resourceGuard)(nil)

// step must be called by functions of the libraries for each step of a loop that may be long, so that the script can be ended there as
// well.
func (g *resourceGuard) step(L *lua.LState) {
	const between = 1 << 10 // steps between two checks of the clock
	if g.librarySteps++; g.librarySteps%between != 0 {
		return
	}
	g.checkTime()
	if g.err != nil {
		L.Error(lua.LString(g.err.Error()), 0)
	}
}

// checkTime checks the time. Everything that may take long must call it often.
func (g *resourceGuard) checkTime() {
	now := g.clock()
	if g.lastCheckAt == 0 {
		g.lastCheckAt = now
	}
	steps := g.instructionCount + g.librarySteps
	switch {
	case g.err != nil:
		return
	case now-g.lastCheckAt >= guardCheckInterval:
		g.work.restart(steps)
	case g.work.isDue(steps):
		g.work.endSlice(steps)
	default:
		return
	}
	err := g.checkMemory()
	if err == nil {
		err = g.onBusy()
	}
	g.lastCheckAt = g.clock()
	if err != nil {
		g.abort(err)
	}
}

// abort ends the script before its next instruction.
func (g *resourceGuard) abort(err error) {
	g.err = err
	g.stopped = make(chan struct{})
	close(g.stopped)
}

// checkMemory returns an error if the script has taken too much memory. It collects the garbage before it decides that.
func (g *resourceGuard) checkMemory() error {
	if g.maxMemoryGrowth == 0 {
		return nil
	}
	used := g.readMetric(heapBytesMetric)
	if g.baselineBytes == 0 {
		g.baselineBytes, g.gcThreshold = used, used+g.maxMemoryGrowth
	}
	if used < g.gcThreshold {
		return nil
	}
	runtime.GC()
	if used = g.readMetric(heapBytesMetric); used-g.baselineBytes > g.maxMemoryGrowth {
		return errOutOfMemory
	}
	g.gcThreshold = used + g.maxMemoryGrowth
	return nil
}

// Metrics of the whole process.
const (
	heapBytesMetric      = "/memory/classes/heap/objects:bytes"
	allocatedBytesMetric = "/gc/heap/allocs:bytes"
)

func (g *resourceGuard) readMetric(name string) int64 {
	g.sample[0].Name = name
	metrics.Read(g.sample[:])
	return int64(g.sample[0].Value.Uint64())
}
