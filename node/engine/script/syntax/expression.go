package syntax

import (
	"slices"
	"strconv"

	lua "github.com/yuin/gopher-lua"
	"github.com/yuin/gopher-lua/ast"
)

// operand is an expression, with what the code around it must know.
type operand struct {
	node           ast.Expr
	description    string // its name in error messages, "" if it has none
	globalName     string // the global variable that it is
	builtinName    string // the function that it calls, if that is always the same
	assignable     bool
	isCall         bool
	isConcat       bool // it is a call of Concat that can take more operands
	isParamElement bool // it is an element of a table of Options.Params
}

func (p *parser) expressionList() (list []ast.Expr) {
	for more := true; more; more = p.accept(',') {
		list = append(list, p.opaqueExpr(p.expression().node))
	}
	return list
}

func (p *parser) expression() operand { return p.binaryExpr(0) }

// binaryPriorities say how strongly an operator binds what is to its left and to its right.
var binaryPriorities = map[tokenKind][2]int{
	'+': {6, 6}, '-': {6, 6}, '*': {7, 7}, '/': {7, 7}, '%': {7, 7}, '^': {10, 9}, tokConcat: {5, 4},
	tokNotEqual: {3, 3}, tokEqual: {3, 3}, '<': {3, 3}, tokLessEqual: {3, 3}, '>': {3, 3}, tokGreaterEqual: {3, 3},
	tokAnd: {2, 2}, tokOr: {1, 1},
}

const unaryPriority = 8

func (p *parser) binaryExpr(limit int) operand {
	p.enter()
	left := p.unaryExpr()
	for count := 0; ; count++ {
		operator := p.t.kind
		priority, ok := binaryPriorities[operator]
		if !ok || priority[0] <= limit {
			break
		}
		p.countChainedOperator(count)
		p.advance()
		left = p.combineOperands(operator, left, p.binaryExpr(priority[1]))
	}
	p.leave()
	return left
}

func (p *parser) combineOperands(operator tokenKind, left, right operand) operand {
	var node ast.Expr
	switch operator {
	case tokConcat:
		return p.concatCall(left, right)
	case tokAnd, tokOr:
		node = &ast.LogicalOpExpr{Operator: operator.String(), Lhs: left.node, Rhs: right.node}
	case tokEqual, tokNotEqual, '<', tokLessEqual, '>', tokGreaterEqual:
		node = &ast.RelationalOpExpr{Operator: operator.String(), Lhs: left.node, Rhs: right.node}
	default:
		node = &ast.ArithmeticOpExpr{Operator: operator.String(), Lhs: left.node, Rhs: right.node}
	}
	node.SetLine(packLine(p.lastLine, p.recordOperandNames(left.description, right.description)))
	return operand{node: node}
}

// concatCall turns a..b..c into one call of Concat.
func (p *parser) concatCall(left, right operand) operand {
	if !right.isConcat {
		call := &ast.FuncCallExpr{Func: p.stringConstant(p.options.BuiltinName(Concat, Value)), Args: []ast.Expr{singleValue(right.node)}, AdjustRet: true}
		call.SetLine(packLine(p.lastLine, p.recordOperandNames("", right.description)))
		right = operand{node: call, isConcat: true}
	}
	call := right.node.(*ast.FuncCallExpr)
	call.Args = slices.Insert(call.Args, 0, singleValue(left.node))
	names := []string{"", left.description}
	old := p.chunk.operandNames[call.Line()>>lineBits]
	for i := 1; i < len(call.Args); i++ {
		names = append(names, OperandName(old, i))
	}
	call.SetLine(packLine(p.lastLine, p.recordOperandNames(names...)))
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

func (p *parser) unaryExpr() operand {
	operator := p.t.kind
	if operator != tokNot && operator != '-' && operator != '#' {
		return p.simpleExpr()
	}
	p.advance()
	inner := p.binaryExpr(unaryPriority)
	var node ast.Expr
	switch operator {
	case tokNot:
		node = &ast.UnaryNotOpExpr{Expr: inner.node}
	case '-':
		if _, ok := inner.node.(*ast.NumberExpr); !ok {
			node = &ast.FuncCallExpr{Func: p.stringConstant(p.options.BuiltinName(Negate, Value)), Args: []ast.Expr{singleValue(inner.node)}, AdjustRet: true}
			node.SetLine(packLine(p.lastLine, p.recordOperandNames("", inner.description)))
			return operand{node: node}
		}
		node = &ast.UnaryMinusOpExpr{Expr: inner.node}
	default:
		node = &ast.UnaryLenOpExpr{Expr: inner.node}
	}
	node.SetLine(packLine(p.lastLine, p.recordOperandNames(inner.description)))
	return operand{node: node}
}

func (p *parser) simpleExpr() operand {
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
		return operand{node: p.tableConstructor()}
	case tokFunction:
		line := p.line
		p.advance()
		return operand{node: p.functionBody(false, line)}
	default:
		return p.suffixedExpr()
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
		return &ast.FuncCallExpr{Func: p.stringConstant(p.options.BuiltinName(Dots, Value))}
	}
	return &ast.Comma3Expr{}
}

func (p *parser) stringConstant(word string) ast.Expr {
	node := &ast.StringExpr{Value: word}
	node.SetLine(p.lastLine)
	return node
}

func (p *parser) prefixExpr() operand {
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
	own, what := p.resolveVariable(name)
	node := &ast.IdentExpr{Value: own}
	node.SetLine(p.lastLine)
	if own != "" {
		return operand{node: node, description: what, assignable: true}
	}
	node.Value = name
	switch name {
	case "_G", "load", "loadstring", "getfenv", "setfenv":
		p.chunk.UsesGlobals, p.chunk.HasLoops = true, true
	}
	return operand{node: node, description: what, assignable: true, globalName: name}
}

// asValue returns an operand whose value is used as it is. A table of Options.Params becomes an argument.
func (p *parser) asValue(e operand) operand {
	if node, ok := e.node.(*ast.IdentExpr); ok && !p.options.MayReplaceGlobals && slices.Contains(p.options.Params, e.globalName) {
		node.Value = p.paramVariable(Param{Table: e.globalName})
	}
	return e
}

// paramVariable returns the name of the variable for an argument of the script, and adds the argument to Chunk.Params.
func (p *parser) paramVariable(wanted Param) string {
	for _, have := range p.chunk.Params {
		if have.Table == wanted.Table && (have.Index == 0) != (wanted.Index == 0) {
			p.mixedParamUse = true
		}
	}
	if !slices.Contains(p.chunk.Params, wanted) {
		p.chunk.Params = append(p.chunk.Params, wanted)
	}
	return wanted.LocalName()
}

// suffixedExpr parses a name or an expression in parentheses, and all fields, methods and calls that follow it.
func (p *parser) suffixedExpr() operand {
	e := p.prefixExpr()
	for count := 0; ; count++ {
		p.countChainedOperator(count)
		switch p.t.kind {
		case '.':
			e = p.fieldSuffix(e)
		case '[':
			e = p.indexSuffix(e)
		case ':':
			p.advance()
			name := p.takeName()
			e = p.callSuffix(operand{description: "method '" + name + "'"}, p.asValue(e), name)
		case '(', '{', tokString:
			e = p.callSuffix(e, operand{}, "")
		default:
			return p.asValue(e)
		}
	}
}
