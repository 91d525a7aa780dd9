package script

import lua "github.com/yuin/gopher-lua"

// openCoroutines provides the coroutines of gopher-lua. The guard watches those that scripts create like the scripts themselves.
func (e *Engine) openCoroutines() {
	L := e.state
	scratch := L.CreateTable(0, 1)
	real := L.G.Global
	L.G.Global = scratch
	lua.OpenCoroutine(L)
	L.SetTop(0)
	theirs := scratch.RawGetString("coroutine").(*lua.LTable)
	L.G.Global = real
	functions := map[string]lua.LGFunction{}
	theirs.ForEach(func(name, f lua.LValue) { functions[name.String()] = f.(*lua.LFunction).GFunction })

	create := functions["create"]
	functions["create"] = func(L *lua.LState) int {
		checkLuaFunction(L)
		create(L)
		e.guardCoroutine(L.Get(-1).(*lua.LState))
		return 1
	}
	theirResume := functions["resume"]
	resume := func(L *lua.LState) int {
		depth := e.libraryCallDepth
		if depth > maxNestedCalls {
			L.Push(lua.LFalse)
			L.Push(lua.LString(stackOverflowText))
			return 2
		}
		e.libraryCallDepth++
		count := theirResume(L)
		e.libraryCallDepth = depth // this also leaves the calls that an error has ended
		return count
	}
	functions["resume"] = func(L *lua.LState) int {
		if _, ok := L.Get(1).(*lua.LState); !ok {
			argError(L, 1, "coroutine expected")
		}
		count := resume(L)
		fixResumeError(L, count)
		return count
	}
	functions["wrap"] = func(L *lua.LState) int {
		checkLuaFunction(L)
		create(L)
		thread := L.Get(-1).(*lua.LState)
		e.guardCoroutine(thread)
		L.Push(withUpvalues(L, func(L *lua.LState) int {
			L.Insert(thread, 1)
			count := resume(L)
			if failure := fixResumeError(L, count); failure != nil {
				if text, ok := toString(failure); ok {
					raiseError(L, text)
				}
				L.Error(failure, 0)
			}
			return count - 1
		}, thread))
		return 1
	}
	yield := functions["yield"]
	functions["yield"] = func(L *lua.LState) int {
		if L.Parent == nil || yieldsAcrossLibraryCall(L) {
			L.Error(lua.LString("attempt to yield across metamethod/C-call boundary"), 0)
		}
		return yield(L)
	}
	e.newReadOnlyLibrary("coroutine", functions, nil)
}

// fixResumeError gives an error that resume has returned its text in Lua 5.1, and returns the error. It returns nil if there was none.
func fixResumeError(L *lua.LState, count int) lua.LValue {
	if L.Get(-count) != lua.LFalse {
		return nil
	}
	failure := errorValue(&lua.ApiError{Object: L.Get(1 - count)})
	L.Replace(1-count, failure)
	return failure
}

// yieldsAcrossLibraryCall reports whether the coroutine would have to yield through a function of a library, such as pcall.
func yieldsAcrossLibraryCall(L *lua.LState) bool {
	for level := 1; ; level++ {
		frame, ok := L.GetStack(level)
		if !ok {
			return false
		}
		if _, err := L.GetInfo("S", frame, nil); err != nil || frame.Source == "" {
			return true
		}
	}
}

func checkLuaFunction(L *lua.LState) {
	if f, ok := L.Get(1).(*lua.LFunction); !ok || f.IsG {
		argError(L, 1, "Lua function expected")
	}
}

func (e *Engine) guardCoroutine(thread *lua.LState) {
	if watching := e.state.Context(); watching != nil {
		thread.SetContext(watching)
	}
}
