package caller

import (
	"go/ast"
	"runtime"
	"slices"
	"strings"
)

// unwinders begin the names of the functions that run deferred calls and clean-ups on behalf of a test.
var unwinders = []string{"runtime.Goexit", "runtime.gopanic", "testing.(*common).Cleanup"}

// IsDeferred reports whether a user's call comes from a defer statement or a test's clean-up, also through other
// functions. Without the source, any call may.
func (c Call) IsDeferred() bool {
	for frame := range c.frames {
		isUnwinder := func(prefix string) bool { return strings.HasPrefix(frame.Function, prefix) }
		if slices.ContainsFunc(unwinders, isUnwinder) {
			return true
		}
		if strings.HasPrefix(frame.Function, "testing.") {
			break
		}
		if !isUsers(frame) || strings.HasPrefix(frame.Function, "runtime.") {
			continue
		}
		line := parseAt(frame)
		if line.isAbsent || line.runsDeferredCalls() {
			return true
		}
	}
	return false
}

// runsDeferredCalls reports whether a function with a defer statement returns on this line, without a call of its own.
func (s sourceLine) runsDeferredCalls() (runs bool) {
	for n := range ast.Preorder(s.file) {
		body, ok := n.(*ast.BlockStmt)
		if ok && s.lineOf(body.Pos()) <= s.number && s.number <= s.lineOf(body.End()) {
			runs = runs || s.returnsAfterDefer(body)
		}
	}
	return runs
}

func (s sourceLine) returnsAfterDefer(body *ast.BlockStmt) bool {
	defers, returns, calls := false, s.lineOf(body.End()) == s.number, false
	ast.Inspect(body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit:
			return false
		case *ast.DeferStmt:
			defers = defers || s.lineOf(n.Pos()) <= s.number
			return false
		case *ast.ReturnStmt:
			returns = returns || s.lineOf(n.Pos()) == s.number
		case *ast.CallExpr:
			calls = calls || s.lineOf(n.Lparen) == s.number
		}
		return true
	})
	return defers && returns && !calls
}

// isUsers reports whether a frame is in a test, or outside of Redis Lab.
func isUsers(frame runtime.Frame) bool {
	return !IsOurs(frame.Function) || strings.HasSuffix(frame.File, "_test.go")
}

// IsFromUser reports whether the caller is a test, or outside of Redis Lab.
func (c Call) IsFromUser() bool { return isUsers(c.at) }
