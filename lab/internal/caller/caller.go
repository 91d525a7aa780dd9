// Package caller finds the line of a test that called the lab.
package caller

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"runtime"
	"strings"
)

// CalledLabMethod returns the method of package lab that a program has called, and where.
func CalledLabMethod() (method string, at runtime.Frame) {
	calls := make([]uintptr, 32)
	frames := runtime.CallersFrames(calls[:runtime.Callers(2, calls)])
	for {
		f, more := frames.Next()
		isSweepDialer := strings.HasPrefix(f.Function, "redislab/lab/sweep.(*Case).")
		if !strings.HasPrefix(f.Function, "redislab/lab.") && !isSweepDialer {
			return method, f
		}
		method = f.Function[strings.LastIndexByte(f.Function, '.')+1:]
		if !more {
			return method, runtime.Frame{}
		}
	}
}

// FormatPosition returns a frame's line, as "file.go:12: ".
func FormatPosition(f runtime.Frame) string {
	if f.File == "" {
		return ""
	}
	return fmt.Sprintf("%s:%d: ", filepath.Base(f.File), f.Line)
}

// IgnoresResult reports whether the call of the method at a frame is a statement of its own. It returns false if there is no source.
func IgnoresResult(at runtime.Frame, method string) bool {
	name := at.File
	if !filepath.IsAbs(name) { // built with -trimpath; a test runs in the folder of its package
		name = filepath.Base(name)
	}
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, name, nil, parser.SkipObjectResolution)
	if err != nil {
		return false
	}
	isTheCall := func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok || positions.Position(call.Lparen).Line != at.Line {
			return false
		}
		selector, ok := call.Fun.(*ast.SelectorExpr)
		return ok && selector.Sel.Name == method
	}
	calls, ignored := 0, 0
	for n := range ast.Preorder(file) {
		if statement, ok := n.(*ast.ExprStmt); ok && isTheCall(ast.Unparen(statement.X)) {
			ignored++
		} else if isTheCall(n) {
			calls++
		}
	}
	return calls > 0 && ignored == calls // a frame has no column to tell the calls of one line apart
}
