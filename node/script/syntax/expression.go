package syntax

import (
	"slices"
	"strconv"

	lua "github.com/yuin/gopher-lua"
	"github.com/yuin/gopher-lua/ast"
)

// operand is an expression, with what the code around it must know.
type operand struct {
	node        ast.Expr
	description string // its name in error messages, "" if it has none
	global      string // the global variable that it is
	builtin     string // the function that it calls, if that is always the same
	assignable  bool
	call        bool
	isConcat    bool // it is a call of Concat that can take more operands
	element     bool // it is an element of a table of Options.Params
}

func (p *parser) expressions() (list []ast.Expr) {
	for more := true; more; more = p.accept(',') {
		list = append(list, p.opaque(p.expression().node))
	}
	return list
}

func (p *parser) expression() operand { return p.binary(0) }

// priorities say how strongly an operator binds what is to its left and to its right.
var priorities = map[kind][2]int{
	'+': {6, 6}, '-': {6, 6}, '*': {7, 7}, '/': {7, 7}, '%': {7, 7}, '^': {10, 9}, tokConcat: {5, 4},
	tokNotEqual: {3, 3}, tokEqual: {3, 3}, '<': {3, 3}, tokLessEqual: {3, 3}, '>': {3, 3}, tokGreaterEqual: {3, 3},
	tokAnd: {2, 2}, tokOr: {1, 1},
}

const unaryPriority = 8

func (p *parser) binary(limit int) operand {
	p.enter()
	left := p.unary()
	for count := 0; ; count++ {
		operator := p.t.kind
		priority, ok := priorities[operator]
		if !ok || priority[0] <= limit {
			break
		}
		p.countChained(count)
		p.advance()
		left = p.combine(operator, left, p.binary(priority[1]))
	}
	p.leave()
	return left
}

func (p *parser) combine(operator kind, left, right operand) operand {
	var node ast.Expr
	switch operator {
	case tokConcat:
		return p.concat(left, right)
	case tokAnd, tokOr:
		node = &ast.LogicalOpExpr{Operator: operator.String(), Lhs: left.node, Rhs: right.node}
	case tokEqual, tokNotEqual, '<', tokLessEqual, '>', tokGreaterEqual:
		node = &ast.RelationalOpExpr{Operator: operator.String(), Lhs: left.node, Rhs: right.node}
	default:
		node = &ast.ArithmeticOpExpr{Operator: operator.String(), Lhs: left.node, Rhs: right.node}
	}
	node.SetLine(packLine(p.last, p.recordOperandNames(left.description, right.description)))
	return operand{node: node}
}

// concat turns a..b..c into one call of Concat.
func (p *parser) concat(left, right operand) operand {
	if !right.isConcat {
		call := &ast.FuncCallExpr{Func: p.constant(p.options.Fixed(Concat, Value)), Args: []ast.Expr{singleValue(right.node)}, AdjustRet: true}
		call.SetLine(packLine(p.last, p.recordOperandNames("", right.description)))
		right = operand{node: call, isConcat: true}
	}
	call := right.node.(*ast.FuncCallExpr)
	call.Args = slices.Insert(call.Args, 0, singleValue(left.node))
	names := []string{"", left.description}
	old := p.chunk.operandNames[call.Line()>>lineBits]
	for i := 1; i < len(call.Args); i++ {
		names = append(names, Operand(old, i))
	}
	call.SetLine(packLine(p.last, p.recordOperandNames(names...)))
	return right
}

// singleValue makes an expression yield exactly one value.
func singleValue(node ast.Expr) ast.Expr {
	switch e := node.(type) {
	case *ast.FuncCallExpr:
		e.AdjustRet = true
	case *ast.Comma3Expr:
		e.AdjustRet = true
	}
	return node
}

func (p *parser) unary() operand {
	operator := p.t.kind
	if operator != tokNot && operator != '-' && operator != '#' {
		return p.simple()
	}
	p.advance()
	inner := p.binary(unaryPriority)
	var node ast.Expr
	switch operator {
	case tokNot:
		node = &ast.UnaryNotOpExpr{Expr: inner.node}
	case '-':
		if _, ok := inner.node.(*ast.NumberExpr); !ok {
			node = &ast.FuncCallExpr{Func: p.constant(p.options.Fixed(Negate, Value)), Args: []ast.Expr{singleValue(inner.node)}, AdjustRet: true}
			node.SetLine(packLine(p.last, p.recordOperandNames("", inner.description)))
			return operand{node: node}
		}
		node = &ast.UnaryMinusOpExpr{Expr: inner.node}
	default:
		node = &ast.UnaryLenOpExpr{Expr: inner.node}
	}
	node.SetLine(packLine(p.last, p.recordOperandNames(inner.description)))
	return operand{node: node}
}

func (p *parser) simple() operand {
	var node ast.Expr
	switch p.t.kind {
	case tokNumber:
		node = &ast.NumberExpr{Value: strconv.FormatFloat(p.t.num, 'e', -1, 64)}
	case tokString:
		node = &ast.StringExpr{Value: p.t.str}
	case tokNil:
		node = &ast.NilExpr{}
	case tokTrue:
		node = &ast.TrueExpr{}
	case tokFalse:
		node = &ast.FalseExpr{}
	case tokDots:
		if !p.fn.vararg {
			p.syntaxError("cannot use '...' outside a vararg function")
		}
		node = p.vararg()
	case '{':
		return operand{node: p.table()}
	case tokFunction:
		line := p.line
		p.advance()
		return operand{node: p.functionBody(false, line)}
	default:
		return p.suffixed()
	}
	node.SetLine(p.line)
	if p.t.kind == tokString {
		node = p.literal(lua.LString(p.t.str), node)
	}
	p.advance()
	return operand{node: node}
}

// vararg returns the expression for "...", which is empty in a script that takes Params.
func (p *parser) vararg() ast.Expr {
	if p.fn.outer == nil && p.options.Params != nil {
		return &ast.FuncCallExpr{Func: p.constant(p.options.Fixed(Dots, Value))}
	}
	return &ast.Comma3Expr{}
}

func (p *parser) constant(word string) ast.Expr {
	node := &ast.StringExpr{Value: word}
	node.SetLine(p.last)
	return node
}

func (p *parser) prefix() operand {
	switch p.t.kind {
	case '(':
		line := p.line
		p.advance()
		inner := p.expression()
		p.expectClosing(')', '(', line)
		return operand{node: singleValue(inner.node), description: inner.description}
	case tokName:
		name := p.t.str
		p.advance()
		return p.variable(name)
	}
	p.syntaxError("unexpected symbol")
	return operand{}
}

func (p *parser) variable(name string) operand {
	own, what := p.resolve(name)
	node := &ast.IdentExpr{Value: own}
	node.SetLine(p.last)
	if own != "" {
		return operand{node: node, description: what, assignable: true}
	}
	node.Value = name
	switch name {
	case "_G", "load", "loadstring", "getfenv", "setfenv":
		p.chunk.Globals, p.chunk.Loops = true, true
	}
	return operand{node: node, description: what, assignable: true, global: name}
}

// read returns an operand whose value is used as it is. A table of Options.Params becomes an argument.
func (p *parser) read(e operand) operand {
	if node, ok := e.node.(*ast.IdentExpr); ok && !p.options.OwnGlobals && slices.Contains(p.options.Params, e.global) {
		node.Value = p.param(Param{Table: e.global})
	}
	return e
}

// param returns the name of the variable for an argument of the script, and adds the argument to Chunk.Params.
func (p *parser) param(wanted Param) string {
	for _, have := range p.chunk.Params {
		if have.Table == wanted.Table && (have.Index == 0) != (wanted.Index == 0) {
			p.mixedParamUse = true
		}
	}
	if !slices.Contains(p.chunk.Params, wanted) {
		p.chunk.Params = append(p.chunk.Params, wanted)
	}
	return wanted.Local()
}

// suffixed parses a name or an expression in parentheses, and all fields, methods and calls that follow it.
func (p *parser) suffixed() operand {
	e := p.prefix()
	for count := 0; ; count++ {
		p.countChained(count)
		switch p.t.kind {
		case '.':
			e = p.field(e)
		case '[':
			e = p.index(e)
		case ':':
			p.advance()
			name := p.takeName()
			e = p.call(operand{description: "method '" + name + "'"}, p.read(e), name)
		case '(', '{', tokString:
			e = p.call(e, operand{}, "")
		default:
			return p.read(e)
		}
	}
}
