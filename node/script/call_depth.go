package script

import lua "github.com/yuin/gopher-lua"

// Functions of the libraries that call functions of the script, such as pcall, use the stack of the process. Lua 5.1 limits how deeply
// these calls can nest.
const maxNestedCalls = 198

// An error handler may still run when nothing else may.
const maxNestedHandlers = maxNestedCalls + 25

const stackOverflowText = "C stack overflow"

// call is LState.Call for functions of the libraries, with a limit on nested calls.
func (e *Engine) call(L *lua.LState, arguments, results int) {
	if e.depth >= maxNestedCalls {
		L.Error(lua.LString(stackOverflowText), 0)
	}
	e.depth++
	L.Call(arguments, results)
	e.depth--
}

// callOperator is call for the functions that stand for operators. Its errors have the position of the operator.
func (e *Engine) callOperator(L *lua.LState, arguments int) {
	if e.depth >= maxNestedCalls {
		fail(L, stackOverflowText)
	}
	e.call(L, arguments, 1)
}

// pcall is LState.PCall for functions of the libraries.
func (e *Engine) pcall(L *lua.LState, arguments, results int) *lua.ApiError {
	return e.pcallWithLimit(maxNestedCalls, L, arguments, results)
}

func (e *Engine) pcallWithLimit(limit int, L *lua.LState, arguments, results int) *lua.ApiError {
	if e.depth >= limit {
		L.Pop(arguments + 1)
		return &lua.ApiError{Type: lua.ApiErrorRun, Object: lua.LString(stackOverflowText)}
	}
	depth := e.depth
	e.depth++
	err := L.PCall(arguments, results, nil)
	e.depth = depth // also of the calls that an error has ended
	if err != nil {
		return err.(*lua.ApiError)
	}
	return nil
}
