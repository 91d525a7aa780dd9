package script

import lua "github.com/yuin/gopher-lua"

// Redis can make tables read-only, and does so with everything that scripts share. Here, a read-only table is an empty one. Its content is
// found through its metatable, which also rejects all changes. The functions of the base library know about this.

const readOnlyText = "Attempt to modify a readonly table"

// makeReadOnly returns the read-only form of a table.
func (e *Engine) makeReadOnly(inside *lua.LTable) *lua.LTable {
	meta := e.state.CreateTable(0, 2)
	meta.RawSetString("__index", inside)
	meta.RawSetString("__newindex", e.state.NewFunction(func(L *lua.LState) int {
		raiseError(L, readOnlyText)
		return 0
	}))
	outside := &lua.LTable{Metatable: meta}
	e.backingTables[outside] = inside
	return outside
}

// backingTable returns the table that holds the content of t, which is t itself if t is not locked.
func (e *Engine) backingTable(t *lua.LTable) *lua.LTable {
	if t.Metatable == lua.LNil {
		return t
	}
	if inside := e.backingTables[t]; inside != nil {
		return inside
	}
	return t
}

// requireWritable returns t if it may be changed, and raises an error if not. The error has no position, because a function of a library would
// make the change.
func (e *Engine) requireWritable(L *lua.LState, t *lua.LTable) *lua.LTable {
	if t.Metatable != lua.LNil && e.backingTables[t] != nil {
		L.Error(lua.LString(readOnlyText), 0)
	}
	return t
}

// undefinedGlobal is called for global variables that do not exist. It raises an error.
func undefinedGlobal(L *lua.LState) int {
	raiseError(L, "Script attempted to access nonexistent global variable '"+cutAtNUL(lua.LVAsString(L.Get(2)))+"'")
	return 0
}
