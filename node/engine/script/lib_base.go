package script

import (
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"

	"redislab/node/engine/script/syntax"
)

// openBase creates the functions that are global variables themselves.
func (e *Engine) openBase() {
	for name, function := range map[string]lua.LGFunction{
		"assert": assert, "collectgarbage": collectGarbage, "error": throwValue, "gcinfo": garbageInfo, "getmetatable": e.getMetatable,
		"ipairs": e.ipairs(), "load": e.load, "loadstring": e.loadString, "next": e.next, "pairs": e.pairs(), "pcall": e.protectedCall,
		"rawequal": rawEqual, "rawget": e.rawGet, "rawset": e.rawSet, "select": selectArguments, "setmetatable": e.setMetatable,
		"tonumber": toNumberFunction, "tostring": e.toString, "type": typeName, "unpack": e.unpack, "xpcall": e.protectedCallWithHandler,
		"__redis__err__handler": describeError,
	} {
		f := e.state.NewFunction(function)
		e.builtins[name] = f
		e.globals.RawSetString(name, f)
	}
}

func assert(L *lua.LState) int {
	if lua.LVIsFalse(checkAny(L, 1)) {
		raiseError(L, optionalString(L, 2, "assertion failed!"))
	}
	return L.GetTop()
}

// heapKilobytes returns the memory of the whole process, because gopher-lua does not count that of a single machine.
func heapKilobytes() lua.LNumber {
	return lua.LNumber(new(resourceGuard).readMetric(heapBytesMetric)) / 1024
}

func garbageInfo(L *lua.LState) int {
	L.Push(lua.LNumber(int(heapKilobytes())))
	return 1
}

func collectGarbage(L *lua.LState) int {
	option := optionalString(L, 1, "collect")
	switch option {
	case "count":
		L.Push(heapKilobytes())
	case "collect", "stop", "restart", "setpause", "setstepmul":
		L.Push(lua.LNumber(0))
	case "step":
		L.Push(lua.LBool(optionalInt(L, 2, 0) > 0))
	default:
		argError(L, 1, "invalid option '"+option+"'")
	}
	return 1
}

func throwValue(L *lua.LState) int {
	level := optionalInt(L, 2, 1)
	v := L.Get(1)
	if text, ok := toString(v); ok && level > 0 {
		v = lua.LString(callerPosition(L, level) + text)
	}
	L.Error(v, 0)
	return 0
}

func (e *Engine) getMetatable(L *lua.LState) int {
	switch v := checkAny(L, 1).(type) {
	case *lua.LTable:
		if inside := e.backingTable(v); inside != v {
			L.Push(e.readOnlyMetatable(inside.Metatable))
		} else {
			L.Push(L.GetMetatable(v))
		}
	case lua.LString:
		L.Push(e.stringMetatable)
	case *lua.LUserData:
		L.Push(L.GetMetatable(v))
	default:
		L.Push(lua.LNil) // they have one only for error messages
	}
	return 1
}

// readOnlyMetatable returns the metatable of a table that scripts cannot change, in a form that they cannot change either.
func (e *Engine) readOnlyMetatable(meta lua.LValue) lua.LValue {
	if t, ok := meta.(*lua.LTable); ok {
		for outside, inside := range e.backingTables { // locked tables are kept: a second call returns the same one
			if inside == t {
				return outside
			}
		}
		return e.makeReadOnly(t)
	}
	return meta
}

func (e *Engine) setMetatable(L *lua.LState) int {
	t := checkTable(L, 1)
	meta := L.Get(2)
	if L.GetTop() < 2 || meta != lua.LNil && meta.Type() != lua.LTTable {
		argError(L, 2, "nil or table expected")
	}
	if metamethod(t, "__metatable") != lua.LNil {
		raiseError(L, "cannot change a protected metatable")
	}
	e.requireWritable(L, t).Metatable = meta
	L.SetTop(1)
	return 1
}

func (e *Engine) ipairs() lua.LGFunction {
	step := e.state.NewFunction(func(L *lua.LState) int {
		i := checkInt(L, 2) + 1
		v := e.backingTable(checkTable(L, 1)).RawGetInt(i)
		if v == lua.LNil {
			return 0
		}
		L.Push(lua.LNumber(i))
		L.Push(v)
		return 2
	})
	return func(L *lua.LState) int {
		t := checkTable(L, 1)
		L.Push(step)
		L.Push(t)
		L.Push(lua.LNumber(0))
		return 3
	}
}

func (e *Engine) next(L *lua.LState) int {
	t := e.backingTable(checkTable(L, 1))
	k := L.Get(2)
	k, v := t.Next(k)
	if k == lua.LNil {
		L.Push(k)
		return 1
	}
	L.Push(k)
	L.Push(v)
	return 2
}

func (e *Engine) pairs() lua.LGFunction {
	step := e.state.NewFunction(e.next)
	return func(L *lua.LState) int {
		t := checkTable(L, 1)
		L.Push(step)
		L.Push(t)
		L.Push(lua.LNil)
		return 3
	}
}

// protectedCall implements pcall. It returns errors of redis.call as texts, because programs expect that since before Redis 7.
func (e *Engine) protectedCall(L *lua.LState) int {
	if L.GetTop() == 0 {
		L.Push(lua.LFalse)
		L.Push(lua.LString("attempt to call a boolean value")) // Redis tries to call the place for the result
		return 2
	}
	err := e.pcall(L, L.GetTop()-1, lua.MultRet)
	if err == nil {
		L.Insert(lua.LTrue, 1)
		return L.GetTop()
	}
	v := errorValue(err)
	if t, ok := v.(*lua.LTable); ok {
		if text, ok := toString(t.RawGetString("err")); ok {
			v = lua.LString(text)
		}
	}
	L.SetTop(0)
	L.Push(lua.LFalse)
	L.Push(v)
	return 2
}

func (e *Engine) protectedCallWithHandler(L *lua.LState) int {
	checkAny(L, 2)
	handler := L.Get(2)
	L.SetTop(1)
	err := e.pcall(L, 0, lua.MultRet)
	if err == nil {
		L.Insert(lua.LTrue, 1)
		return L.GetTop()
	}
	L.SetTop(0)
	L.Push(lua.LFalse)
	L.Push(handler)
	L.Push(errorValue(err))
	if e.pcallWithLimit(maxNestedHandlers, L, 1, 1) != nil {
		L.SetTop(1)
		L.Push(lua.LString("error in error handling"))
	}
	return 2
}

// describeError is the function that Redis calls for errors that end a script. Scripts can see it.
func describeError(L *lua.LState) int {
	v := L.Get(1)
	if v.Type() != lua.LTTable {
		v = singleFieldTable("err", lua.LString("ERR "+defaultToString(v)))
	}
	L.Push(v)
	return 1
}

func rawEqual(L *lua.LState) int {
	L.Push(lua.LBool(L.RawEqual(checkAny(L, 1), checkAny(L, 2))))
	return 1
}

func (e *Engine) rawGet(L *lua.LState) int {
	t := e.backingTable(checkTable(L, 1))
	L.Push(t.RawGet(checkAny(L, 2)))
	return 1
}

func (e *Engine) rawSet(L *lua.LState) int {
	t := checkTable(L, 1)
	checkAny(L, 2)
	checkAny(L, 3)
	L.RawSet(e.requireWritable(L, t), L.Get(2), L.Get(3))
	L.SetTop(1)
	return 1
}

func selectArguments(L *lua.LState) int {
	top := L.GetTop()
	if L.Get(1) == lua.LString("#") {
		L.Push(lua.LNumber(top - 1))
		return 1
	}
	i := checkInt(L, 1)
	if i < 0 {
		i += top
	} else if i > top {
		i = top
	}
	if i < 1 {
		argError(L, 1, "index out of range")
	}
	return top - i
}

func toNumberFunction(L *lua.LState) int {
	base := optionalInt(L, 2, 10)
	if base == 10 {
		if n, ok := toNumber(checkAny(L, 1)); ok {
			L.Push(lua.LNumber(n))
		} else {
			L.Push(lua.LNil)
		}
		return 1
	}
	text := checkString(L, 1)
	if base < 2 || base > 36 {
		argError(L, 2, "base out of range")
	}
	L.Push(lua.LNil)
	if n, ok := parseUnsigned(text, base); ok {
		L.Push(lua.LNumber(n))
	}
	return 1
}

// parseUnsigned parses a number as C's strtoul does, which accepts a sign and applies it to the resulting bits.
func parseUnsigned(text string, base int) (uint64, bool) {
	text = strings.Trim(text, " \t\n\v\f\r")
	digits := strings.TrimLeft(text, "+-")
	if len(text)-len(digits) > 1 {
		return 0, false
	}
	if base == 16 && len(digits) > 2 && digits[0] == '0' && digits[1]|0x20 == 'x' {
		digits = digits[2:]
	}
	n, err := strconv.ParseUint(digits, base, 64)
	if err != nil && n == 0 {
		return 0, false
	}
	if text[0] == '-' {
		n = -n
	}
	return n, true
}

func (e *Engine) toString(L *lua.LState) int {
	v := checkAny(L, 1)
	if convert := metamethod(v, "__tostring"); convert != lua.LNil {
		L.Push(convert)
		L.Push(v)
		e.callWithDepthLimit(L, 1, 1)
		return 1
	}
	L.Push(lua.LString(defaultToString(v)))
	return 1
}

// defaultToString returns what tostring returns for values without __tostring.
func defaultToString(v lua.LValue) string {
	if text, ok := toString(v); ok {
		return text
	}
	if u, ok := v.(*lua.LUserData); ok && u.Value == nil {
		return "userdata: (nil)" // cjson.null is a null pointer
	}
	return v.String()
}

func typeName(L *lua.LState) int {
	L.Push(lua.LString(checkAny(L, 1).Type().String()))
	return 1
}

// maxUnpackResults is how many values a function can return.
const maxUnpackResults = 7_999

func (e *Engine) unpack(L *lua.LState) int {
	t := e.backingTable(checkTable(L, 1))
	from, to := optionalInt(L, 2, 1), lastIndexArg(L, 3, t)
	if from > to {
		return 0
	}
	if to-from >= maxUnpackResults {
		raiseError(L, "too many results to unpack")
	}
	for i := from; i <= to; i++ {
		L.Push(t.RawGet(lua.LNumber(i)))
	}
	return to - from + 1
}

func (e *Engine) loadString(L *lua.LState) int {
	text := checkString(L, 1)
	return e.compileText(L, text, optionalString(L, 2, text))
}

// load implements Lua's load, which gets a text piece by piece from a function.
func (e *Engine) load(L *lua.LState) int {
	read := checkFunction(L, 1)
	name := optionalString(L, 2, "=(load)")
	var text strings.Builder
	for {
		L.Push(read)
		if err := e.pcall(L, 0, 1); err != nil {
			L.Push(lua.LNil)
			L.Push(errorValue(err))
			return 2
		}
		piece := L.Get(-1)
		L.Pop(1)
		s, ok := toString(piece)
		switch {
		case piece == lua.LNil || ok && s == "":
			return e.compileText(L, text.String(), name)
		case !ok:
			L.Push(lua.LNil)
			L.Push(lua.LString("reader function must return a string"))
			return 2
		}
		e.checkStringLen(L, text.Len()+len(s))
		text.WriteString(s)
		if strings.HasPrefix(text.String(), bytecodeSignature) {
			return e.compileText(L, text.String(), name) // it rejects the text; the rest may never end
		}
	}
}

// bytecodeSignature is how a compiled function begins.
const bytecodeSignature = "\x1b"

// compileMemoryFactor is roughly how many times its own length a text needs while it is compiled. Nothing can end the script during that time.
const compileMemoryFactor = 64

// compileText compiles a text. It returns the function, or nil and what is wrong with the text.
func (e *Engine) compileText(L *lua.LState, text, source string) int {
	e.checkStringLen(L, compileMemoryFactor*len(text))
	name := strings.Clone(shortSource(source))
	_, proto, err := e.prepare(text, syntax.Options{Name: name})
	if err != nil {
		L.Push(lua.LNil)
		L.Push(lua.LString(err.Error()))
		return 2
	}
	if e.sourceByName == nil {
		e.sourceByName = map[string]string{}
	}
	e.sourceByName[name] = cutAtNUL(source)
	L.Push(L.NewFunctionFromProto(proto))
	return 1
}

// shortSource returns the name of a text in error messages: a name after @ or =, or else its first line.
func shortSource(source string) string {
	const most = 60
	source = cutAtNUL(source)
	switch {
	case strings.HasPrefix(source, "="):
		return source[1:min(len(source), most)]
	case strings.HasPrefix(source, "@"):
		if source = source[1:]; len(source) > most-8 {
			source = "..." + source[len(source)-most+8:]
		}
		return source
	}
	const room = most - len(` [string "..."] `) - 1
	line, _, more := strings.Cut(strings.ReplaceAll(source, "\r", "\n"), "\n")
	if len(line) > room {
		line, more = line[:room], true
	}
	if more {
		line += "..."
	}
	return `[string "` + line + `"]`
}
