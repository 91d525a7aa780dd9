package script

import (
	"strings"

	lua "github.com/yuin/gopher-lua"
)

func (e *Engine) tableFunctions() map[string]lua.LGFunction {
	return map[string]lua.LGFunction{
		"concat": e.tableConcat, "foreach": e.forEach, "foreachi": e.forEachIndex, "getn": e.tableLength, "insert": e.tableInsert,
		"maxn": e.maxIndex, "remove": e.tableRemove, "setn": setLength, "sort": e.tableSort,
	}
}

func (e *Engine) tableConcat(L *lua.LState) int {
	t := e.backingTable(checkTable(L, 1))
	separator := optionalString(L, 2, "")
	from, to := optionalInt(L, 3, 1), lastIndexArg(L, 4, t)
	var b strings.Builder
	for i := from; i <= to; i++ {
		v := t.RawGet(lua.LNumber(i))
		text, ok := toString(v)
		if !ok {
			raiseError(L, "invalid value ("+v.Type().String()+") at index "+formatNumber(float64(i))+" in table for 'concat'")
		}
		b.WriteString(text)
		if i < to {
			b.WriteString(separator)
		}
		e.checkStringLen(L, b.Len())
	}
	L.Push(lua.LString(b.String()))
	return 1
}

// callVisitor calls the function in the second argument. It reports whether the function has returned something, which ends the loop.
func (e *Engine) callVisitor(L *lua.LState, k, v lua.LValue) bool {
	L.Push(L.Get(2))
	L.Push(k)
	L.Push(v)
	e.callWithDepthLimit(L, 2, 1)
	if L.Get(-1) != lua.LNil {
		return true
	}
	L.Pop(1)
	return false
}

func (e *Engine) forEach(L *lua.LState) int {
	t := e.backingTable(checkTable(L, 1))
	checkFunction(L, 2)
	for k, v := t.Next(lua.LNil); k != lua.LNil; k, v = t.Next(k) {
		if e.callVisitor(L, k, v) {
			return 1
		}
	}
	return 0
}

func (e *Engine) forEachIndex(L *lua.LState) int {
	t := e.backingTable(checkTable(L, 1))
	checkFunction(L, 2)
	for i := 1; i <= t.Len(); i++ {
		if e.callVisitor(L, lua.LNumber(i), t.RawGetInt(i)) {
			return 1
		}
	}
	return 0
}

func (e *Engine) tableLength(L *lua.LState) int {
	L.Push(lua.LNumber(e.backingTable(checkTable(L, 1)).Len()))
	return 1
}

func (e *Engine) maxIndex(L *lua.LState) int {
	greatest := lua.LNumber(0)
	e.backingTable(checkTable(L, 1)).ForEach(func(k, _ lua.LValue) {
		if n, ok := k.(lua.LNumber); ok && n > greatest {
			greatest = n
		}
	})
	L.Push(greatest)
	return 1
}

func setLength(L *lua.LState) int {
	checkTable(L, 1)
	raiseError(L, "'setn' is obsolete")
	return 0
}

func (e *Engine) tableInsert(L *lua.LState) int {
	t := checkTable(L, 1)
	end := t.Len() + 1
	switch L.GetTop() {
	case 2:
		e.requireWritable(L, t).RawSetInt(end, L.Get(2))
	case 3:
		at := checkInt(L, 2)
		e.requireWritable(L, t)
		for i := max(end, at); i > at; i-- { // down to any negative number
			e.guard.step(L)
			t.RawSetInt(i, t.RawGet(lua.LNumber(i-1)))
		}
		t.RawSetInt(at, L.Get(3))
	default:
		raiseError(L, "wrong number of arguments to 'insert'")
	}
	return 0
}

func (e *Engine) tableRemove(L *lua.LState) int {
	t := checkTable(L, 1)
	end := t.Len()
	at := optionalInt(L, 2, end)
	if at < 1 || at > end {
		return 0
	}
	e.requireWritable(L, t)
	L.Push(t.RawGetInt(at))
	t.Remove(at)
	return 1
}

// tableSort sorts in the same steps as Lua, because programs can see the order of equal elements, and what happens with inconsistent
// functions.
func (e *Engine) tableSort(L *lua.LState) int {
	t := checkTable(L, 1)
	count := t.Len()
	s := tableSorter{e: e, L: L, t: t}
	if L.Get(2) != lua.LNil {
		s.less = checkFunction(L, 2)
	}
	if count > 1 {
		e.requireWritable(L, t)
	}
	s.sort(1, count)
	return 0
}

type tableSorter struct {
	e    *Engine
	L    *lua.LState
	t    *lua.LTable
	less *lua.LFunction
}

func (s *tableSorter) at(i int) lua.LValue { return s.t.RawGet(lua.LNumber(i)) }

func (s *tableSorter) isLess(a, b lua.LValue) bool {
	s.e.guard.step(s.L) // some orders take the square of the length
	if s.less == nil {
		return lessThan(s.L, a, b)
	}
	s.L.Push(s.less)
	s.L.Push(a)
	s.L.Push(b)
	s.e.callWithDepthLimit(s.L, 2, 1)
	result := lua.LVAsBool(s.L.Get(-1))
	s.L.Pop(1)
	return result
}

func (s *tableSorter) swap(i, j int) {
	a, b := s.at(i), s.at(j)
	s.t.RawSetInt(i, b)
	s.t.RawSetInt(j, a)
}

// swapIfUnordered swaps two elements if they are in the wrong order.
func (s *tableSorter) swapIfUnordered(low, high int) {
	if s.isLess(s.at(high), s.at(low)) {
		s.swap(low, high)
	}
}

func (s *tableSorter) sort(low, high int) {
	for low < high {
		s.swapIfUnordered(low, high)
		if high-low == 1 {
			return
		}
		middle := (low + high) / 2
		if s.isLess(s.at(middle), s.at(low)) {
			s.swap(middle, low)
		} else {
			s.swapIfUnordered(middle, high)
		}
		if high-low == 2 {
			return
		}
		pivot := s.at(middle)
		s.swap(middle, high-1)
		border := s.partition(low, high, pivot)
		s.swap(high-1, border)
		if border-low < high-border { // recurse into the smaller part, so that the calls do not nest deeply
			s.sort(low, border-1)
			low = border + 1
		} else {
			s.sort(border+1, high)
			high = border - 1
		}
	}
}

// partition moves the elements that are less than the pivot to the left of the others, and returns the border.
func (s *tableSorter) partition(low, high int, pivot lua.LValue) int {
	i, j := low, high-1
	for {
		for i++; s.isLess(s.at(i), pivot); i++ {
			if i > high {
				raiseError(s.L, "invalid order function for sorting")
			}
		}
		for j--; s.isLess(pivot, s.at(j)); j-- {
			if j < low {
				raiseError(s.L, "invalid order function for sorting")
			}
		}
		if j < i {
			return i
		}
		s.swap(i, j)
	}
}

// lessThan is the operator "<" for functions of a library. Its errors have no position.
func lessThan(L *lua.LState, a, b lua.LValue) bool {
	kind := a.Type()
	switch {
	case kind != b.Type():
		L.Error(lua.LString("attempt to compare "+kind.String()+" with "+b.Type().String()), 0)
	case kind != lua.LTNumber && kind != lua.LTString && metamethod(a, "__lt") == lua.LNil:
		L.Error(lua.LString("attempt to compare two "+kind.String()+" values"), 0)
	}
	return L.LessThan(a, b)
}

// joinTables appends the items of all other tables to the first one.
func joinTables(L *lua.LState) int {
	first := checkTable(L, 1)
	length := first.Len()
	for i := 2; i <= L.GetTop(); i++ {
		own, part := length, checkTable(L, i)
		for k, v := part.Next(lua.LNil); k != lua.LNil; k, v = part.Next(k) {
			if n, ok := k.(lua.LNumber); ok {
				first.RawSetInt(own+int(n), v)
				length = max(length, own+int(n))
			} else {
				first.RawSet(k, v)
			}
		}
	}
	L.SetTop(1)
	return 1
}
