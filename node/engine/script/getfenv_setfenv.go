package script

import lua "github.com/yuin/gopher-lua"

// openEnvironments creates getfenv, setfenv and newproxy of Lua 5.1, and the table "os", in the versions that have them.
func (e *Engine) openEnvironments() {
	if e.version.Offers(osClockSince) {
		e.newReadOnlyLibrary("os", map[string]lua.LGFunction{"clock": e.osClock}, nil)
	}
	if !e.hasGetfenv() {
		return
	}
	shared := e.state.Env
	for name, function := range map[string]lua.LGFunction{
		"getfenv": func(L *lua.LState) int { return getEnvironment(L, shared) }, "setfenv": setEnvironment, "newproxy": newProxy,
	} {
		e.globals.RawSetString(name, e.state.NewFunction(function))
	}
}

// osClock implements os.clock.
func (e *Engine) osClock(L *lua.LState) int {
	L.Push(lua.LNumber(e.cpuTime().Microseconds()) / 1e6)
	return 1
}

// functionAt returns the first argument if it is a function. Otherwise that argument counts callers, and level is its value.
func functionAt(L *lua.LState, level func() int) *lua.LFunction {
	if f, ok := L.Get(1).(*lua.LFunction); ok {
		return f
	}
	at := level()
	if at < 0 {
		argError(L, 1, "level must be non-negative")
	}
	frame, ok := L.GetStack(at)
	if !ok {
		argError(L, 1, "invalid level")
	}
	v, _ := L.GetInfo("f", frame, nil) // fails only for other letters
	return v.(*lua.LFunction)
}

func getEnvironment(L *lua.LState, shared *lua.LTable) int {
	if f := functionAt(L, func() int { return optionalInt(L, 1, 1) }); f.IsG {
		L.Push(shared)
	} else {
		L.Push(f.Env)
	}
	return 1
}

// setEnvironment implements setfenv. Unlike Redis, it refuses level 0, which would replace the global variables for the scripts of all
// other users.
func setEnvironment(L *lua.LState) int {
	t := checkTable(L, 2)
	f := functionAt(L, func() int { return checkInt(L, 1) })
	if f.IsG {
		raiseError(L, "'setfenv' cannot change environment of given object")
	}
	f.Env = t
	L.Push(f)
	return 1
}

// proxy is the value of the user data that newproxy creates.
type proxy struct{}

func newProxy(L *lua.LState) int {
	made := &lua.LUserData{Value: proxy{}, Metatable: lua.LNil}
	switch like, _ := L.Get(1).(*lua.LUserData); {
	case lua.LVIsFalse(L.Get(1)):
	case L.Get(1) == lua.LTrue:
		made.Metatable = L.NewTable()
	case like != nil && like.Metatable != lua.LNil:
		made.Metatable = like.Metatable
	default:
		argError(L, 1, "boolean or proxy expected")
	}
	L.Push(made)
	return 1
}
