package caller

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"runtime"
	"slices"
)

// Use says what a caller does with an error.
type Use int

// The uses.
const (
	Kept    Use = iota // checked, passed on or assigned to _
	Ignored            // the call is a statement of its own
	Lost               // in a go or defer statement, or in a statement that calls a function value
	Unknown            // the source is absent
)

// IsDiscarded reports whether nobody gets the error, as far as the source shows.
func (u Use) IsDiscarded() bool { return u == Ignored || u == Lost }

// Statement reads the caller's source. It returns the position of the call, and what becomes of its error.
func (c Call) Statement() (at string, use Use) {
	if c.isGo {
		return c.Position(), Lost
	}
	here := parseAt(c.at)
	if use, ok := here.useOf(c.Method); ok {
		return c.Position(), use
	}
	// A deferred call comes from the end of its function. After t.Fatal or a panic, it comes from the runtime.
	deferring := slices.Values([]runtime.Frame{c.at})
	if c.IsFromPackage("runtime") {
		deferring = c.frames
	}
	for frame := range deferring {
		if isInside(frame) {
			continue
		}
		if line := parseAt(frame).deferOf(c.Method); line > 0 {
			return position(frame.File, line), Lost
		}
	}
	if here.isAbsent {
		return c.Position(), Unknown
	}
	if calls, ignored := here.count(func(*ast.CallExpr) bool { return true }); calls == 1 && ignored == 1 {
		return c.Position(), Lost
	}
	return c.Position(), Kept
}

// Statements remembers where calls stand, so that a call in a loop has its source read only once.
// Its zero value is empty. It is not safe for concurrent use.
type Statements struct{ positions map[site]string }

// site is all that [Call.Statement] depends on.
type site struct {
	stack [maxFrames]uintptr
	file  string
	line  int
}

// Position returns the first result of [Call.Statement].
func (s *Statements) Position(c Call) string {
	key := site{file: c.at.File, line: c.at.Line}
	copy(key.stack[:], c.callers)
	at, ok := s.positions[key]
	if ok {
		return at
	}
	if s.positions == nil {
		s.positions = map[site]string{}
	}
	at, _ = c.Statement()
	s.positions[key] = at
	return at
}

// sourceLine is a line of a parsed file.
type sourceLine struct {
	file      *ast.File // empty if there is no source
	positions *token.FileSet
	number    int
	isAbsent  bool
}

func parseAt(frame runtime.Frame) sourceLine {
	name := frame.File
	if !filepath.IsAbs(name) { // built with -trimpath; a test runs in the folder of its package
		name = filepath.Base(name)
	}
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, name, nil, parser.SkipObjectResolution)
	if err != nil {
		file = &ast.File{Name: ast.NewIdent("")}
	}
	return sourceLine{file, positions, frame.Line, err != nil}
}

func (s sourceLine) lineOf(p token.Pos) int { return s.positions.Position(p).Line }

func callsMethod(call *ast.CallExpr, method string) bool {
	selector, ok := call.Fun.(*ast.SelectorExpr)
	return ok && selector.Sel.Name == method
}

// useOf reports false if the line doesn't call the method, or defers it.
func (s sourceLine) useOf(method string) (use Use, ok bool) {
	calls, ignored := s.count(func(call *ast.CallExpr) bool { return callsMethod(call, method) })
	if calls == 0 || s.deferOf(method) == s.number {
		return Kept, false
	}
	if ignored == calls { // a frame has no column to tell the calls of one line apart
		return Ignored, true
	}
	return Kept, true
}

// count returns how many of the line's calls match, and how many of those are statements of their own.
func (s sourceLine) count(matches func(*ast.CallExpr) bool) (calls, ignored int) {
	isMatch := func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		return ok && s.lineOf(call.Lparen) == s.number && matches(call)
	}
	for n := range ast.Preorder(s.file) {
		if statement, ok := n.(*ast.ExprStmt); ok && isMatch(ast.Unparen(statement.X)) {
			ignored++
		} else if isMatch(n) {
			calls++
		}
	}
	return calls, ignored
}

// deferOf returns the last line up to this one on which a surrounding function defers the method, or 0.
func (s sourceLine) deferOf(method string) (line int) {
	ast.Inspect(s.file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl, *ast.FuncLit:
			return s.lineOf(n.Pos()) <= s.number && s.number <= s.lineOf(n.End())
		case *ast.DeferStmt:
			if callsMethod(n.Call, method) && s.lineOf(n.Pos()) <= s.number {
				line = s.lineOf(n.Pos())
			}
		}
		return true
	})
	return line
}
