package script

import (
	"math"
	"strings"
	"unsafe"

	lua "github.com/yuin/gopher-lua"
)

// Operators with operands that do not fit them. gopher-lua asks the metatable of an operand's type before it complains. So these metatables
// have the error texts of Lua 5.1, with the name of the operand, and convert strings to the numbers that they stand for.

var arithmeticOperators = map[string]func(a, b float64) float64{
	"__add": func(a, b float64) float64 { return a + b },
	"__sub": func(a, b float64) float64 { return a - b },
	"__mul": func(a, b float64) float64 { return a * b },
	"__div": func(a, b float64) float64 { return a / b },
	"__mod": modulo,
	"__pow": math.Pow,
}

func modulo(a, b float64) float64 { return a - math.Floor(a/b)*b }

// openTypeMetatables creates metatables for all types for which scripts cannot set one.
func (e *Engine) openTypeMetatables(stringFunctions *lua.LTable) {
	L := e.state
	function := lua.LValue(L.NewFunction(undefinedGlobal))
	for _, v := range []lua.LValue{lua.LNil, lua.LTrue, lua.LNumber(0), function, lua.LString("")} {
		meta := L.CreateTable(0, 16)
		for name, compute := range arithmeticOperators {
			meta.RawSetString(name, L.NewFunction(e.arithmetic(name, compute)))
		}
		for name, action := range map[string]string{"__index": "index", "__newindex": "index", "__call": "call", "__len": "get length of"} {
			meta.RawSetString(name, L.NewFunction(func(L *lua.LState) int { return raiseOperandTypeError(L, L.Get(1), action, 0) }))
		}
		compare := L.NewFunction(func(L *lua.LState) int {
			raiseError(L, "attempt to compare two "+L.Get(1).Type().String()+" values")
			return 0
		})
		meta.RawSetString("__lt", compare)
		meta.RawSetString("__le", compare)
		if v.Type() == lua.LTString {
			meta.RawSetString("__index", stringFunctions)
		}
		L.SetMetatable(v, meta)
	}
}

// raiseOperandTypeError raises the error for an operand of a type that does not allow an action.
func raiseOperandTypeError(L *lua.LState, v lua.LValue, action string, operand int) int {
	name := operandName(L, operand)
	if action == "index" && strings.HasPrefix(name, "method ") {
		name = operandName(L, 1) // the receiver: the method is looked up for a call
	}
	if name != "" {
		raiseError(L, "attempt to "+action+" "+name+" (a "+v.Type().String()+" value)")
	}
	raiseError(L, "attempt to "+action+" a "+v.Type().String()+" value")
	return 0
}

// arithmetic returns the function for an operator whose operands may be strings. If one operand is not a number, the other one's metatable
// may define the operator.
func (e *Engine) arithmetic(name string, compute func(a, b float64) float64) lua.LGFunction {
	return func(L *lua.LState) int {
		a, b := L.Get(1), L.Get(2)
		x, numberA := toNumber(a)
		y, numberB := toNumber(b)
		switch {
		case numberA && numberB:
			L.Push(lua.LNumber(compute(x, y)))
			return 1
		case metamethod(b, name) != lua.LNil:
			L.SetTop(2)
			L.Insert(metamethod(b, name), 1)
			e.callOperator(L, 2)
			return 1
		case numberA:
			return raiseOperandTypeError(L, b, "perform arithmetic on", 1)
		}
		return raiseOperandTypeError(L, a, "perform arithmetic on", 0)
	}
}

// metamethod returns what the metatable of a table or of user data has for an event. It ignores the metatables of openTypeMetatables.
func metamethod(v lua.LValue, event string) lua.LValue {
	var meta lua.LValue = lua.LNil
	switch v := v.(type) {
	case *lua.LTable:
		meta = v.Metatable
	case *lua.LUserData:
		meta = v.Metatable
	}
	if t, ok := meta.(*lua.LTable); ok {
		return t.RawGetString(event)
	}
	return lua.LNil
}

// negate implements the operator "-" with one operand.
func (e *Engine) negate(L *lua.LState) int {
	v, ok := toNumber(L.Get(1))
	if !ok {
		if handler := metamethod(L.Get(1), "__unm"); handler != lua.LNil {
			L.Insert(handler, 1)
			e.callOperator(L, 1)
			return 1
		}
		return raiseOperandTypeError(L, L.Get(1), "perform arithmetic on", 1)
	}
	L.Push(lua.LNumber(-v))
	return 1
}

// maxStringBytes is the longest string that scripts can make. It is also the limit for a command's argument. Redis has no such limit for strings.
const maxStringBytes = 512 << 20

// checkStringLen raises Lua's error for a failed allocation if a string would be too long.
func (e *Engine) checkStringLen(L *lua.LState, length int) {
	if length > e.maxStringLen {
		L.Error(lua.LString(errOutOfMemory.Error()), 0)
	}
}

// concat implements a..b..c.
func (e *Engine) concat(L *lua.LState) int {
	count := L.GetTop()
	if text, ok := e.tryConcat(L, count); ok {
		L.Push(lua.LString(text))
		return 1
	}
	right := L.Get(count)
	for i := count - 1; i > 0; i-- {
		left := L.Get(i)
		a, okA := toString(left)
		b, okB := toString(right)
		if okA && okB {
			right = lua.LString(a + b)
			continue
		}
		handler := metamethod(left, "__concat")
		if handler == lua.LNil {
			handler = metamethod(right, "__concat")
		}
		if handler == lua.LNil {
			if okA {
				return raiseOperandTypeError(L, right, "concatenate", i+1)
			}
			return raiseOperandTypeError(L, left, "concatenate", i)
		}
		L.Push(handler)
		L.Push(left)
		L.Push(right)
		e.callOperator(L, 2)
		right = L.Get(-1)
		L.Pop(1)
	}
	L.Push(right)
	return 1
}

// tryConcat joins the arguments if all of them are strings or numbers.
func (e *Engine) tryConcat(L *lua.LState, count int) (string, bool) {
	const number = 24 // bytes at most
	length := 0
	for i := 1; i <= count; i++ {
		switch v := L.Get(i).(type) {
		case lua.LString:
			length += len(v)
		case lua.LNumber:
			length += number
		default:
			return "", false
		}
	}
	e.checkStringLen(L, length)
	text := make([]byte, 0, length)
	for i := 1; i <= count; i++ {
		if s, ok := L.Get(i).(lua.LString); ok {
			text = append(text, s...)
		} else {
			text = append(text, formatNumber(float64(L.Get(i).(lua.LNumber)))...)
		}
	}
	return unsafe.String(unsafe.SliceData(text), len(text)), true
}

// loopBound converts a bound of a loop to a number.
func loopBound(L *lua.LState, which string) int {
	n, ok := toNumber(L.Get(1))
	if !ok {
		raiseError(L, which+" must be a number")
	}
	L.Push(lua.LNumber(n))
	return 1
}
