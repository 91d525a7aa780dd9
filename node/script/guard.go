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
	busy    func() error // called every millisecond or so; an error ends the script
	clock   func() time.Duration
	memory  int64
	careful bool // check the clock before each instruction, because a single one can take much

	count   uint
	steps   uint // like count, for functions of the libraries
	looked  time.Duration
	base    int64             // bytes of the process when the script began
	limit   int64             // … at which the garbage is collected, to see how much is left
	sample  [1]metrics.Sample // a local variable would be allocated each time
	wrong   error
	stopped chan struct{} // closed when the script must end; nil until then
}

const (
	instructions = 1 << 5 // between two checks of the clock
	interval     = time.Millisecond
)

// errMemory is the error that Lua raises when C's allocation function fails.
var errMemory = errors.New("not enough memory")

func (g *guard) begin(busy func() error) {
	g.busy = busy
	g.count, g.wrong, g.stopped = 0, nil, nil
	g.looked = 0
	g.base, g.limit = 0, 0
	if g.careful {
		g.looked, g.base = g.clock(), g.metric(heapBytes)
		g.limit = g.base + g.memory
	}
}

// Done implements context.Context.
func (g *guard) Done() <-chan struct{} {
	if g.count++; g.careful || g.count%instructions == 0 {
		g.look()
	}
	return g.stopped
}

// Err implements context.Context.
func (g *guard) Err() error { return g.wrong }

// Deadline implements context.Context.
func (g *guard) Deadline() (deadline time.Time, ok bool) { return time.Time{}, false }

// Value implements context.Context.
func (g *guard) Value(any) any { return nil }

var _ context.Context = (*guard)(nil)

// stop returns why the script was ended, or nil if it was not.
func (g *guard) stop() error { return g.wrong }

// pass must be called by functions of the libraries for each step of a loop that may be long, so that the script can be ended there as
// well.
func (g *guard) pass(L *lua.LState) {
	const between = 1 << 10 // steps between two checks of the clock
	if g.steps++; g.steps%between != 0 {
		return
	}
	g.look()
	if g.wrong != nil {
		L.Error(lua.LString(g.wrong.Error()), 0)
	}
}

// look checks the time. Everything that may take long must call it often.
func (g *guard) look() {
	now := g.clock()
	if g.looked == 0 {
		g.looked = now
	}
	if now-g.looked < interval || g.wrong != nil {
		return
	}
	err := g.checkMemory()
	if err == nil {
		err = g.busy()
	}
	g.looked = g.clock()
	if err != nil {
		g.end(err)
	}
}

// end ends the script before its next instruction.
func (g *guard) end(err error) {
	g.wrong = err
	g.stopped = make(chan struct{})
	close(g.stopped)
}

// checkMemory returns an error if the script has taken too much memory. It collects the garbage before it decides that.
func (g *guard) checkMemory() error {
	if g.memory == 0 {
		return nil
	}
	used := g.metric(heapBytes)
	if g.base == 0 {
		g.base, g.limit = used, used+g.memory
	}
	if used < g.limit {
		return nil
	}
	runtime.GC()
	if used = g.metric(heapBytes); used-g.base > g.memory {
		return errMemory
	}
	g.limit = used + g.memory
	return nil
}

// Metrics of the whole process.
const (
	heapBytes      = "/memory/classes/heap/objects:bytes"
	allocatedBytes = "/gc/heap/allocs:bytes"
)

func (g *guard) metric(name string) int64 {
	g.sample[0].Name = name
	metrics.Read(g.sample[:])
	return int64(g.sample[0].Value.Uint64())
}
