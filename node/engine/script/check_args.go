package script

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"

	"redislab/node/engine/script/syntax"
)

// How functions treat their arguments, as in Lua's auxiliary library: numbers are accepted for strings and strings for numbers, and errors
// have the same texts.

// raiseError raises an error with the position from which the running function was called.
func raiseError(L *lua.LState, text string) { L.Error(lua.LString(callerPosition(L, 1)+text), 0) }

// callerPosition returns the position of the function at a level of the call stack, or "" if it is a function of a library.
func callerPosition(L *lua.LState, level int) string {
	frame, ok := L.GetStack(level)
	if !ok {
		return ""
	}
	if _, err := L.GetInfo("Sl", frame, nil); err != nil || frame.Source == "" || frame.CurrentLine <= 0 {
		return ""
	}
	return fmt.Sprintf("%s:%d: ", frame.Source, frame.CurrentLine)
}

// operandName returns the caller's name for operand i of what it does. Operand 0 of a call is the function.
func operandName(L *lua.LState, i int) string {
	frame, ok := L.GetStack(0)
	if !ok {
		return ""
	}
	if _, err := L.GetInfo("n", frame, nil); err != nil || strings.HasPrefix(frame.Name, "(") {
		return ""
	}
	return syntax.OperandName(frame.Name, i)
}

func argError(L *lua.LState, n int, text string) {
	kind, name, _ := strings.Cut(operandName(L, 0), " ")
	name = strings.Trim(name, "'")
	switch {
	case name == "":
		name = "?"
	case kind == "method":
		if n--; n == 0 {
			raiseError(L, fmt.Sprintf("calling '%s' on bad self (%s)", name, text))
		}
	}
	raiseError(L, fmt.Sprintf("bad argument #%d to '%s' (%s)", n, name, text))
}

func typeError(L *lua.LState, n int, expected string) {
	got := "no value"
	if n <= L.GetTop() {
		got = L.Get(n).Type().String()
	}
	argError(L, n, expected+" expected, got "+got)
}

func checkAny(L *lua.LState, n int) lua.LValue {
	if n > L.GetTop() {
		argError(L, n, "value expected")
	}
	return L.Get(n)
}

func checkTable(L *lua.LState, n int) *lua.LTable {
	t, ok := L.Get(n).(*lua.LTable)
	if !ok {
		typeError(L, n, "table")
	}
	return t
}

func checkFunction(L *lua.LState, n int) *lua.LFunction {
	f, ok := L.Get(n).(*lua.LFunction)
	if !ok {
		typeError(L, n, "function")
	}
	return f
}

func checkString(L *lua.LState, n int) string {
	switch v := L.Get(n).(type) {
	case lua.LString:
		return string(v)
	case lua.LNumber:
		return formatNumber(float64(v))
	}
	typeError(L, n, "string")
	return ""
}

func checkNumber(L *lua.LState, n int) float64 {
	v, ok := toNumber(L.Get(n))
	if !ok {
		typeError(L, n, "number")
	}
	return v
}

// checkInt returns an argument as C's int.
func checkInt(L *lua.LState, n int) int { return int(int32(toCLong(checkNumber(L, n)))) }

// checkLong returns an argument as C's long, for sizes and positions.
func checkLong(L *lua.LState, n int) int { return int(toCLong(checkNumber(L, n))) }

func optionalInt(L *lua.LState, n, def int) int {
	if L.Get(n) == lua.LNil {
		return def
	}
	return checkInt(L, n)
}

// lastIndexArg is optionalInt with the length of t as the default.
func lastIndexArg(L *lua.LState, n int, t *lua.LTable) int {
	if L.Get(n) == lua.LNil {
		return t.Len()
	}
	return checkInt(L, n)
}

func optionalLong(L *lua.LState, n, def int) int {
	if L.Get(n) == lua.LNil {
		return def
	}
	return checkLong(L, n)
}

func optionalString(L *lua.LState, n int, def string) string {
	if L.Get(n) == lua.LNil {
		return def
	}
	return checkString(L, n)
}

func toNumber(v lua.LValue) (float64, bool) {
	switch v := v.(type) {
	case lua.LNumber:
		return float64(v), true
	case lua.LString:
		return syntax.ParseNumber(string(v))
	}
	return 0, false
}

// toString returns a string or number as text.
func toString(v lua.LValue) (string, bool) {
	switch v := v.(type) {
	case lua.LString:
		return string(v), true
	case lua.LNumber:
		return formatNumber(float64(v)), true
	}
	return "", false
}

// formatNumber formats a number as C's "%.14g" does.
func formatNumber(f float64) string {
	if f == math.Trunc(f) && f > -1e14 && f < 1e14 && (f != 0 || !math.Signbit(f)) {
		return strconv.FormatInt(int64(f), 10)
	}
	return string(appendNumber(nil, f, 14))
}

// appendNumber appends a number as C's "%.*g" does.
func appendNumber(dst []byte, f float64, precision int) []byte {
	switch {
	case math.IsInf(f, 1):
		return append(dst, "inf"...)
	case math.IsInf(f, -1):
		return append(dst, "-inf"...)
	case f != f && math.Signbit(f):
		return append(dst, "-nan"...)
	case f != f:
		return append(dst, "nan"...)
	}
	return strconv.AppendFloat(dst, f, 'g', precision, 64)
}

// toCLong converts a number to a long integer as C does, with one result for all numbers that do not fit.
func toCLong(f float64) int64 {
	if f >= -1<<63 && f < 1<<63 {
		return int64(f)
	}
	return math.MinInt64
}

// cutAtNUL returns a text up to its first zero byte, where it would end in C.
func cutAtNUL(s string) string {
	before, _, _ := strings.Cut(s, "\x00")
	return before
}

func oneLine(s string) string { return strings.NewReplacer("\r", " ", "\n", " ").Replace(s) }
