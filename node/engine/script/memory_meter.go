package script

import (
	"context"
	"reflect"
	"strings"
	"unsafe"

	lua "github.com/yuin/gopher-lua"
)

// memoryMeter adds up the memory that can be reached from Lua values. Go cannot tell the memory of one machine among many, and gopher-lua keeps
// much in private fields, such as deleted keys and the registers of coroutines. So meter follows all fields by reflection.
type memoryMeter struct {
	bytes, valuesVisited int64
	seen                 map[uintptr]struct{}
	worklist             []reflect.Value // instead of recursion, because a script can make a very long chain of tables
}

const (
	minSharedStringLen = 64  // bytes from which a string counts only once, however often it is used
	numberBlockSize    = 256 // gopher-lua allocates numbers in blocks of this many bytes, and one number keeps its whole block
	minMapSlots        = 16  // of a map: reflection can't see its capacity, and gopher-lua begins with 8 or 64
)

// add counts everything that root leads to and that was not counted before.
func (m *memoryMeter) add(root any) {
	m.visit(reflect.ValueOf(root))
	for len(m.worklist) > 0 {
		next := m.worklist[len(m.worklist)-1]
		m.worklist = m.worklist[:len(m.worklist)-1]
		m.visit(next)
	}
}

// markSeen reports whether an address is new.
func (m *memoryMeter) markSeen(address uintptr) bool {
	before := len(m.seen)
	m.seen[address] = struct{}{}
	return len(m.seen) > before
}

// visit counts what v refers to. The caller has counted v itself.
func (m *memoryMeter) visit(v reflect.Value) {
	m.valuesVisited++
	switch v.Kind() {
	case reflect.String:
		if s := v.String(); len(s) < minSharedStringLen || m.markSeen(uintptr(unsafe.Pointer(unsafe.StringData(s)))) {
			m.bytes += int64(len(s))
		}
	case reflect.Pointer:
		m.visitPointer(v)
	case reflect.Interface:
		m.visitInterface(v)
	case reflect.Struct:
		for i := range v.NumField() {
			m.visit(v.Field(i))
		}
	case reflect.Slice:
		m.bytes += int64(v.Cap()) * int64(v.Type().Elem().Size())
		if v.Len() < v.Cap() {
			v = v.Slice(0, v.Cap()) // removed items may still be there
		}
		fallthrough
	case reflect.Array:
		if v.Type().Elem().Kind() > reflect.Complex128 { // not numbers
			for i := range v.Len() {
				m.visit(v.Index(i))
			}
		}
	case reflect.Map:
		m.visitMap(v)
	}
}

func (m *memoryMeter) visitPointer(v reflect.Value) {
	if v.IsNil() {
		return
	}
	switch t := v.Type().Elem(); {
	case t.Name() == "callFrame" || !m.markSeen(v.Pointer()): // frames count with their stack; an old one may belong to another machine by now
	case t.Name() == "autoGrowingCallFrameStack":
		dropOldFrames(v.Elem())
		fallthrough
	default:
		m.bytes += int64(t.Size())
		m.worklist = append(m.worklist, v.Elem())
	}
}

func (m *memoryMeter) visitInterface(v reflect.Value) {
	if v.IsNil() || v.Type() == reflect.TypeFor[context.Context]() { // a context leads out of Lua
		return
	}
	value := v.Elem()
	if value.Kind() == reflect.Float64 && v.CanAddr() {
		if address := (*[2]uintptr)(v.Addr().UnsafePointer())[1]; m.markSeen(address &^ (numberBlockSize - 1)) {
			m.bytes += numberBlockSize
		}
		return
	}
	if value.Kind() != reflect.Pointer {
		m.bytes += int64(value.Type().Size())
	}
	m.visit(value)
}

// visitMap leaves out the keys, which a table also has in a list.
func (m *memoryMeter) visitMap(v reflect.Value) {
	if v.IsNil() {
		return
	}
	t := v.Type()
	m.bytes += int64(max(v.Len(), minMapSlots)) * int64(t.Key().Size()+t.Elem().Size()+1) * 3 / 2 // a third of the slots is free
	if t.Elem().Kind() != reflect.Int {
		for entry := v.MapRange(); entry.Next(); {
			m.visit(entry.Value())
		}
	}
}

// dropOldFrames clears the frames of calls that have returned. They would keep their functions and upvalues alive. Machines also share a
// pool of frames, so they may refer to the values of another machine, which may be running.
func dropOldFrames(stack reflect.Value) {
	frames := stack.FieldByName("segments").Index(int(stack.FieldByName("segIdx").Uint())).Elem().FieldByName("array")
	for i := int(stack.FieldByName("segSp").Uint()); i < frames.Len(); i++ {
		reflect.NewAt(frames.Type().Elem(), frames.Index(i).Addr().UnsafePointer()).Elem().SetZero()
	}
}

// dropOldRegisters clears what earlier scripts have left in the registers. No script may be running.
func dropOldRegisters(L *lua.LState) {
	L.SetTop(reflect.ValueOf(L).Elem().FieldByName("reg").Elem().FieldByName("array").Len())
	L.SetTop(0)
}

// copySubstring returns a part of a text as a string of its own. A slice would keep the whole text alive, and meter could not see that.
func copySubstring(part string) lua.LString { return lua.LString(strings.Clone(part)) }

// withUpvalues returns a function that shows meter the values that its Go closure keeps.
func withUpvalues(L *lua.LState, f lua.LGFunction, values ...lua.LValue) *lua.LFunction {
	made := L.NewFunction(f)
	made.Env = L.CreateTable(len(values), 0) // a Go function has no other use for it, and scripts can't reach it
	for _, v := range values {
		made.Env.Append(v)
	}
	return made
}
