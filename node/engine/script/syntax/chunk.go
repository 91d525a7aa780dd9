package syntax

import (
	"fmt"
	"strings"

	lua "github.com/yuin/gopher-lua"
	"github.com/yuin/gopher-lua/ast"
)

// Options say how a text is parsed.
type Options struct {
	// Name is the name of the text in error messages.
	Name string

	// BuiltinName returns a word for the function that a global name ("tostring", "redis.call") always stands for, or "" if that may change. The
	// words become constants of the compiled functions, where the caller must replace them by the functions.
	BuiltinName func(name string, use ResultUse) string

	// Params are the names of global tables. A script gets what it needs of them as arguments: see Chunk.Params.
	Params []string
	// WholeParamTables forbids passing the elements of Params one by one.
	WholeParamTables bool
	// MayReplaceGlobals says that functions may get other global variables. The tables of Params are then looked up like all others.
	MayReplaceGlobals bool
	// WantScopes asks for Chunk.Scopes.
	WantScopes bool
}

// ResultUse says what happens to the result of a function.
type ResultUse int

const (
	Value  ResultUse = iota // used by the script
	Unused                  // dropped
	Result                  // returned as the result of the whole script
)

// Options.BuiltinName is asked with these names for functions that replace operations of gopher-lua's machine.
const (
	Concat   = ".."                  // the operator
	Negate   = "-"                   // the operator with one operand
	Dots     = "..."                 // the arguments of a script that takes Params: there are none
	Join     = "{}"                  // joins several tables into one, for long ones
	ForInit  = "'for' initial value" // these three convert the bounds of a loop to numbers, if they are strings
	ForLimit = "'for' limit"
	ForStep  = "'for' step"
)

// Chunk is a parsed text.
type Chunk struct {
	Stmts []ast.Stmt

	// Params are what the script uses of Options.Params: elements, or whole tables. If Options.Params is set, Stmts is a single function
	// that takes them as arguments.
	Params []Param
	// HasLoops reports whether the script may run for any length of time.
	HasLoops bool
	// UsesGlobals reports whether the script can get at the table of globals.
	UsesGlobals bool
	// Scopes are the scopes of local variables, by the name that the compiler has for them: their own, UniqueNameSeparator and a number. Variables that
	// are visible in a whole function have no last line.
	Scopes map[string]Scope

	operandNames []string
	literals     []lua.LValue
}

// Param is an argument of a script: element Index of a table, or the whole table if Index is 0.
type Param struct {
	Table string
	Index int
}

// Scope is the range of lines in which a variable is visible.
type Scope struct{ First, Last int }

// Parse parses a text. The error is an *Error.
func Parse(text string, o Options) (chunk *Chunk, err error) { return parse(text, o, false) }

func parse(text string, o Options, many bool) (chunk *Chunk, err error) {
	defer func() {
		if panicValue := recover(); panicValue != nil {
			e, ok := panicValue.(*Error)
			if !ok {
				panic(panicValue)
			}
			chunk, err = nil, e
		}
	}()
	p := &parser{lexer: lexer{name: o.Name, text: text, line: 1}, options: o, manyLiterals: many, chunk: &Chunk{operandNames: []string{""}}}
	p.chunk.UsesGlobals = o.MayReplaceGlobals
	if o.WantScopes {
		p.chunk.Scopes = map[string]Scope{}
	}
	stmts := p.withFillers(p.main())
	if p.mixedParamUse || p.chunk.UsesGlobals && !o.WholeParamTables && o.Params != nil {
		o.WholeParamTables = true // all users of a table must see the same one
		return parse(text, o, many)
	}
	if p.literalCount > manyLiteralsThreshold && !many {
		return parse(text, o, true)
	}
	p.chunk.Stmts = stmts
	if o.Params != nil {
		p.chunk.Stmts = []ast.Stmt{&ast.ReturnStmt{Exprs: []ast.Expr{p.wrapInFunction(stmts)}}}
	}
	return p.chunk, nil
}

// wrapInFunction turns the whole script into a function with its parameters.
func (p *parser) wrapInFunction(stmts []ast.Stmt) ast.Expr {
	fn := &ast.FunctionExpr{ParList: &ast.ParList{}, Stmts: stmts}
	for _, param := range p.chunk.Params {
		fn.ParList.Names = append(fn.ParList.Names, param.LocalName())
	}
	fn.SetLastLine(p.line)
	return fn
}

// LocalName returns the name of the variable that holds the argument.
func (p Param) LocalName() string {
	return fmt.Sprintf("%s%s%d", p.Table, UniqueNameSeparator, p.Index)
}

// UniqueNameSeparator separates the name of a local variable from the number that distinguishes it from others of the same name. Without the number, the
// compiler would take `local f = function() return f() end` for a function that calls itself.
const UniqueNameSeparator = "~"

// The compiler keeps the line of each instruction. The bits above the line hold the number of a note, which names the operands for error
// messages.
const lineBits = 32

func packLine(line, note int) int { return line | note<<lineBits }

// FinishDebugInfo removes the notes from the lines, and stores them in the debug information, from which OperandName reads them.
func (c *Chunk) FinishDebugInfo(proto *lua.FunctionProto) error {
	proto.LineDefined &= 1<<lineBits - 1
	proto.LastLineDefined &= 1<<lineBits - 1
	if c.literals != nil {
		if err := c.placeLiterals(proto); err != nil {
			return err
		}
	}
	calls := proto.DbgCalls[:0]
	for pc, position := range proto.DbgSourcePositions {
		proto.DbgSourcePositions[pc] = position & (1<<lineBits - 1)
		if note := position >> lineBits; note != 0 && !strings.HasPrefix(c.operandNames[note], literalPrefix) {
			calls = append(calls, lua.DbgCall{Name: c.operandNames[note], Pc: pc})
		}
	}
	proto.DbgCalls = calls
	for _, child := range proto.FunctionPrototypes {
		if err := c.FinishDebugInfo(child); err != nil {
			return err
		}
	}
	return nil
}

const noteSeparator = "\x1f"

// recordOperandNames stores the names of an expression's operands: "local 'x'", or "" for those without a name. It returns the number of the note.
func (p *parser) recordOperandNames(operands ...string) int {
	text := strings.Join(operands, noteSeparator)
	if strings.Trim(text, noteSeparator) == "" {
		return 0
	}
	p.chunk.operandNames = append(p.chunk.operandNames, text)
	return len(p.chunk.operandNames) - 1
}

// OperandName returns the name of operand i of an instruction. note is the name in the debug information.
func OperandName(note string, i int) string {
	for ; i > 0; i-- {
		_, note, _ = strings.Cut(note, noteSeparator)
	}
	note, _, _ = strings.Cut(note, noteSeparator)
	return note
}
