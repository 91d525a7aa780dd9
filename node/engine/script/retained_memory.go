package script

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	lua "github.com/yuin/gopher-lua"
)

// ErrNoRoom is the error for a script or library that leaves more memory behind than Config.HasRoom allows. Errors that wrap it are whole
// replies, with their code.
var ErrNoRoom = errors.New("OOM Lua keeps more memory than this node has room for")

// memoryState is what an Engine knows about the memory that Lua keeps between calls. Measuring takes as long as a garbage collection, so it
// happens only when somebody asks, or when scripts have allocated enough to matter.
type memoryState struct {
	hasRoom   func() bool
	libraries *Functions

	retainedBytes int64         // bytes, when they were last measured
	valuesVisited int64         // how many values that visited
	measuredAt    time.Duration // when, on the guard's clock
	stale         bool          // something has run since

	lastApprovedBytes   int64 // kept, when hasRoom was last called
	allocatedSinceCheck int64 // since then, by the whole process while Lua ran; Lua can't have grown by more
}

const (
	alwaysAllowedBytes       = 1 << 20              // bytes that Lua may keep on a node that is full
	memoryCheckStepBytes     = 512 << 10            // bytes to allocate between two checks
	allowedGrowthPerValue    = 64                   // … and more for each value, so that checks take a small share of the time
	maxValuesForCheapMeasure = 20_000               // values that can be measured at any time
	measureDelayPerValue     = 2 * time.Microsecond // between two measurements of more values
)

// RetainedBytes returns the bytes that Lua keeps between calls, as last measured: the machine, compiled code, and all values that they lead to.
func (e *Engine) RetainedBytes() int64 { return e.memory.retainedBytes }

// MeasureIfDue updates RetainedBytes, unless there is much to measure and it was measured a moment ago. No script may be running.
func (e *Engine) MeasureIfDue() {
	m := &e.memory
	due := m.valuesVisited < maxValuesForCheapMeasure || e.guard.clock()-m.measuredAt > time.Duration(m.valuesVisited)*measureDelayPerValue
	if m.stale && due || !m.libraries.measured {
		e.measure(m.libraries)
	}
}

// measure updates RetainedBytes. loading is the set to which libraries are being added.
func (e *Engine) measure(loading *Functions) {
	dropOldRegisters(e.state)
	for _, name := range paramTables {
		e.globals.RawSetString(name, lua.LNil)
	}
	count := memoryMeter{seen: map[uintptr]struct{}{}}
	count.add(e.state)
	for _, s := range e.bySHA {
		count.add(s.function)
	}
	m := &e.memory
	for _, set := range []*Functions{m.libraries, loading} {
		for _, l := range set.libraries {
			for _, f := range l.Functions {
				count.add(f)
			}
		}
	}
	m.retainedBytes, m.valuesVisited, m.measuredAt, m.stale, m.libraries.measured = count.bytes, count.valuesVisited, e.guard.clock(), false, true
	m.lastApprovedBytes = min(m.lastApprovedBytes, m.retainedBytes)
}

// beginLuaWork must be called before Lua compiles or runs something. It returns the argument for outgrown.
func (e *Engine) beginLuaWork() (began int64) {
	if e.memory.stale = true; e.memory.hasRoom == nil {
		return 0
	}
	return e.guard.readMetric(allocatedBytesMetric)
}

// exceedsMemoryLimit reports whether Lua has grown beyond the room that there is. The caller must then drop what it keeps, and call remeasure.
func (e *Engine) exceedsMemoryLimit(began int64, loading *Functions) bool {
	m := &e.memory
	if m.hasRoom == nil {
		return false
	}
	if m.allocatedSinceCheck += e.guard.readMetric(allocatedBytesMetric) - began; m.allocatedSinceCheck < memoryCheckStepBytes+min(m.retainedBytes/2, m.valuesVisited*allowedGrowthPerValue) {
		return false
	}
	e.measure(loading)
	grown := m.retainedBytes > max(m.lastApprovedBytes, alwaysAllowedBytes)
	m.lastApprovedBytes, m.allocatedSinceCheck = m.retainedBytes, 0
	return !m.hasRoom() && grown
}

// remeasure updates RetainedBytes after memory was dropped, and tells Config.HasRoom.
func (e *Engine) remeasure() {
	e.measure(e.memory.libraries)
	e.memory.hasRoom()
}

// resetState drops everything that Lua keeps, as a restart of the node would. It returns the error for the client.
func (e *Engine) resetState() error {
	defer e.remeasure()
	e.Reset()
	if !e.forLibraries {
		return fmt.Errorf("%w. All cached scripts were flushed.", ErrNoRoom)
	}
	set := e.memory.libraries
	old := set.Libraries()
	*set = Functions{}
	for _, l := range old {
		again := &Library{Name: l.Name, Code: l.Code}
		if err := e.addLibrary(set, again, strings.IndexByte(l.Code, '\n'), math.MaxInt64); err != nil { // it has been quick enough once
			e.host.Log(3, "Library "+l.Name+" could not be loaded again: "+err.Error())
		}
	}
	return fmt.Errorf("%w. All libraries were loaded again, which resets their variables.", ErrNoRoom)
}
