package script

import lua "github.com/yuin/gopher-lua"

// Functions of the libraries that call functions of the script, such as pcall, use the stack of the process. Lua 5.1 limits how deeply
// these calls can nest.
const maxNestedCalls = 198

// An error handler may still run when nothing else may.
const maxNestedHandlers = maxNestedCalls + 25

const stackOverflowText = "C stack overflow"

// callWithDepthLimit is LState.Call for functions of the libraries, with a limit on nested calls.
func (e *Engine) callWithDepthLimit(L *lua.LState, arguments, results int) {
	if e.libraryCallDepth >= maxNestedCalls {
		L.Error(lua.LString(stackOverflowText), 0)
	}
	e.libraryCallDepth++
	L.Call(arguments, results)
	e.libraryCallDepth--
}

// callOperator is callWithDepthLimit for the functions that stand for operators. Its errors have the position of the operator.
func (e *Engine) callOperator(L *lua.LState, arguments int) {
	if e.libraryCallDepth >= maxNestedCalls {
		raiseError(L, stackOverflowText)
	}
	e.callWithDepthLimit(L, arguments, 1)
}

// pcall is LState.PCall for functions of the libraries.
func (e *Engine) pcall(L *lua.LState, arguments, results int) *lua.ApiError {
	return e.pcallWithLimit(maxNestedCalls, L, arguments, results)
}

func (e *Engine) pcallWithLimit(limit int, L *lua.LState, arguments, results int) *lua.ApiError {
	if e.libraryCallDepth >= limit {
		L.Pop(arguments + 1)
		return &lua.ApiError{Type: lua.ApiErrorRun, Object: lua.LString(stackOverflowText)}
	}
	depth := e.libraryCallDepth
	e.libraryCallDepth++
	err := L.PCall(arguments, results, nil)
	e.libraryCallDepth = depth // also of the calls that an error has ended
	if err != nil {
		return err.(*lua.ApiError)
	}
	return nil
}
