package script

import (
	"context"
	"errors"
	"runtime"
	"runtime/metrics"
	"time"

	lua "github.com/yuin/gopher-lua"
)

// guard ends scripts that would run forever or use all memory. It is the context of the machine, which calls Done before each instruction.
// Now and then Done also checks the time.
type guard struct {
	busy                  func() error // called every millisecond or so; an error ends the script
	clock                 func() time.Duration
	memory                int64
	checkEveryInstruction bool // check the clock before each instruction, because a single one can take much

	count     uint
	steps     uint // like count, for functions of the libraries
	lastCheck time.Duration
	base      int64             // bytes of the process when the script began
	limit     int64             // … at which the garbage is collected, to see how much is left
	sample    [1]metrics.Sample // a local variable would be allocated each time
	err       error
	stopped   chan struct{} // closed when the script must end; nil until then
}

const (
	instructionsPerCheck = 1 << 5 // between two checks of the clock
	checkInterval        = time.Millisecond
)

// errMemory is the error that Lua raises when C's allocation function fails.
var errMemory = errors.New("not enough memory")

func (g *guard) begin(busy func() error) {
	g.busy = busy
	g.count, g.err, g.stopped = 0, nil, nil
	g.lastCheck = 0
	g.base, g.limit = 0, 0
	if g.checkEveryInstruction {
		g.lastCheck, g.base = g.clock(), g.metric(heapBytesMetric)
		g.limit = g.base + g.memory
	}
}

// Done implements context.Context.
func (g *guard) Done() <-chan struct{} {
	if g.count++; g.checkEveryInstruction || g.count%instructionsPerCheck == 0 {
		g.checkTime()
	}
	return g.stopped
}

// Err implements context.Context.
func (g *guard) Err() error { return g.err }

// Deadline implements context.Context.
func (g *guard) Deadline() (deadline time.Time, ok bool) { return time.Time{}, false }

// Value implements context.Context.
func (g *guard) Value(any) any { return nil }

var _ context.Context = (*guard)(nil)

// finish returns why the script was ended, or nil if it was not.
func (g *guard) finish() error { return g.err }

// step must be called by functions of the libraries for each step of a loop that may be long, so that the script can be ended there as
// well.
func (g *guard) step(L *lua.LState) {
	const between = 1 << 10 // steps between two checks of the clock
	if g.steps++; g.steps%between != 0 {
		return
	}
	g.checkTime()
	if g.err != nil {
		L.Error(lua.LString(g.err.Error()), 0)
	}
}

// checkTime checks the time. Everything that may take long must call it often.
func (g *guard) checkTime() {
	now := g.clock()
	if g.lastCheck == 0 {
		g.lastCheck = now
	}
	if now-g.lastCheck < checkInterval || g.err != nil {
		return
	}
	err := g.checkMemory()
	if err == nil {
		err = g.busy()
	}
	g.lastCheck = g.clock()
	if err != nil {
		g.abort(err)
	}
}

// abort ends the script before its next instruction.
func (g *guard) abort(err error) {
	g.err = err
	g.stopped = make(chan struct{})
	close(g.stopped)
}

// checkMemory returns an error if the script has taken too much memory. It collects the garbage before it decides that.
func (g *guard) checkMemory() error {
	if g.memory == 0 {
		return nil
	}
	used := g.metric(heapBytesMetric)
	if g.base == 0 {
		g.base, g.limit = used, used+g.memory
	}
	if used < g.limit {
		return nil
	}
	runtime.GC()
	if used = g.metric(heapBytesMetric); used-g.base > g.memory {
		return errMemory
	}
	g.limit = used + g.memory
	return nil
}

// Metrics of the whole process.
const (
	heapBytesMetric      = "/memory/classes/heap/objects:bytes"
	allocatedBytesMetric = "/gc/heap/allocs:bytes"
)

func (g *guard) metric(name string) int64 {
	g.sample[0].Name = name
	metrics.Read(g.sample[:])
	return int64(g.sample[0].Value.Uint64())
}
