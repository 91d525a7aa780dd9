package script

import (
	"strings"

	lua "github.com/yuin/gopher-lua"

	"redislab/node/engine/script/syntax"
)

func (e *Engine) openLibraries() {
	e.globals = e.state.CreateTable(0, 64)
	meta := e.state.CreateTable(0, 1)
	meta.RawSetString("__index", e.state.NewFunction(undefinedGlobal))
	e.globals.Metatable = meta
	e.state.Env = e.makeReadOnly(e.globals)
	e.globals.RawSetString("_G", e.state.Env)
	e.globals.RawSetString("_VERSION", lua.LString("Lua 5.1"))

	e.openBase()
	e.openTypeMetatables(e.newReadOnlyLibrary("string", e.stringFunctions(), nil))
	e.stringMetatable = e.makeReadOnly(singleFieldTable("__index", e.globals.RawGetString("string")))
	e.newReadOnlyLibrary("table", e.tableFunctions(), nil)
	e.openMath()
	e.openCoroutines()
	e.openBits()
	e.openStruct()
	e.openMsgpack()
	e.openJSON()
	e.openRedis()
	e.openEnvironments()
	if e.forLibraries {
		e.globals.RawSetString("__redis__err__handler", lua.LNil) // only EVAL has it
		e.openLoadGlobals()
	} else if e.version.Behaves(serverHandlerSince) {
		e.globals.RawSetString("__server__err__handler", e.globals.RawGetString("__redis__err__handler"))
	}
	e.builtins[syntax.Concat] = e.state.NewFunction(e.concat)
	e.builtins[syntax.Join] = e.state.NewFunction(joinTables)
	e.builtins[syntax.Negate] = e.state.NewFunction(e.negate)
	e.builtins[syntax.Dots] = e.state.NewFunction(func(*lua.LState) int { return 0 })
	for _, which := range []string{syntax.ForInit, syntax.ForLimit, syntax.ForStep} {
		e.builtins[which] = e.state.NewFunction(func(L *lua.LState) int { return loopBound(L, which) })
	}
}

// newReadOnlyLibrary creates a global table that scripts cannot change. A name with a space is not a field. It stands for a form of the function
// before the space that is meant for a certain use: see builtinName.
func (e *Engine) newReadOnlyLibrary(name string, functions map[string]lua.LGFunction, values map[string]lua.LValue) *lua.LTable {
	t := e.state.CreateTable(0, len(functions)+len(values))
	for field, function := range functions {
		f := e.state.NewFunction(function)
		e.builtins[name+"."+field] = f
		if !strings.Contains(field, " ") {
			t.RawSetString(field, f)
		}
	}
	for field, v := range values {
		t.RawSetString(field, v)
	}
	e.globals.RawSetString(name, e.makeReadOnly(t))
	return t
}
