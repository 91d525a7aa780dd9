package syntax

import (
	"slices"
	"strconv"

	lua "github.com/yuin/gopher-lua"
	"github.com/yuin/gopher-lua/ast"
)

// fieldSuffix parses ".name", or ":name" in the name of a function.
func (p *parser) fieldSuffix(e operand) operand {
	object := p.asValue(e)
	p.advance()
	name := p.takeName()
	node := &ast.AttrGetExpr{Object: object.node, Key: p.stringConstant(name)}
	node.SetLine(packLine(p.lastLine, p.recordOperandNames(object.description)))
	result := operand{node: node, description: "field '" + name + "'", assignable: true}
	if e.globalName != "" {
		result.globalName = e.globalName + "." + name
	}
	return result
}

// maxParamIndex is the greatest index for which a script gets a table's element instead of the table.
const maxParamIndex = 4

// indexSuffix parses "[expression]".
func (p *parser) indexSuffix(e operand) operand {
	p.advance()
	key := p.expression()
	p.expectAndAdvance(']')
	if element := p.paramElement(e, key); element.node != nil {
		return element
	}
	object := p.asValue(e)
	what := "field '?'"
	if name, ok := key.node.(*ast.StringExpr); ok && name.Value != literalPrefix {
		what = "field '" + name.Value + "'"
	}
	node := &ast.AttrGetExpr{Object: object.node, Key: key.node}
	node.SetLine(packLine(p.lastLine, p.recordOperandNames(object.description)))
	return operand{node: node, description: what, assignable: true}
}

// paramElement returns the operand for KEYS[1] and the like, if the script gets that as an argument.
func (p *parser) paramElement(e, key operand) operand {
	number, ok := key.node.(*ast.NumberExpr)
	if !ok || p.options.WholeParamTables || !slices.Contains(p.options.Params, e.globalName) {
		return operand{}
	}
	index, _ := strconv.ParseFloat(number.Value, 64)
	if index != float64(int(index)) || index < 1 || index > maxParamIndex {
		return operand{}
	}
	node := &ast.IdentExpr{Value: p.paramVariable(Param{e.globalName, int(index)})}
	node.SetLine(p.lastLine)
	return operand{node: node, description: "field '?'", assignable: true, isParamElement: true}
}

// assignTarget returns the expression of an operand that gets a value.
func (p *parser) assignTarget(e operand) ast.Expr {
	if e.isParamElement {
		p.mixedParamUse = true // the table must exist to be changed
	}
	if node, ok := e.node.(*ast.IdentExpr); ok && e.globalName != "" {
		node.Value = e.globalName
	}
	return e.node
}

// callSuffix parses the arguments of a function, or of a receiver's method.
func (p *parser) callSuffix(callee, receiver operand, method string) operand {
	line := p.line
	node := &ast.FuncCallExpr{Receiver: receiver.node, Method: method}
	result := operand{node: node, isCall: true}
	if method == "" {
		callee = p.asValue(callee)
		node.Func = callee.node
		if callee.globalName != "" {
			if word := p.options.BuiltinName(callee.globalName, Value); word != "" {
				node.Func, result.builtinName = p.stringConstant(word), callee.globalName
			}
		}
	}
	node.Args = p.arguments(line)
	node.SetLine(packLine(line, p.recordOperandNames(callee.description, receiver.description)))
	return result
}

func (p *parser) arguments(line int) (list []ast.Expr) {
	switch p.t.kind {
	case '(':
		if line != p.lastLine {
			p.syntaxError("ambiguous syntax (function call x new statement)")
		}
		p.advance()
		if p.t.kind != ')' {
			list = p.expressionList()
		}
		p.expectClosing(')', '(', line)
	case '{':
		list = []ast.Expr{p.tableConstructor()}
	case tokString:
		node := &ast.StringExpr{Value: p.t.str}
		node.SetLine(line)
		list = []ast.Expr{p.literal(lua.LString(p.t.str), node)}
		p.advance()
	default:
		p.syntaxError("function arguments expected")
	}
	return list
}

// maxTableItems is how many items without a key the compiler can put into one table.
const maxTableItems = 25_000

func (p *parser) tableConstructor() ast.Expr {
	line := p.line
	p.expectAndAdvance('{')
	node := &ast.TableExpr{}
	node.SetLine(line)
	var parts []ast.Expr // of a longer table, which are joined
	for items := 0; p.t.kind != '}'; {
		if items == maxTableItems {
			singleValue(node.Fields[len(node.Fields)-1].Value)
			parts, items = append(parts, node), 0
			node = &ast.TableExpr{}
			node.SetLine(p.line)
		}
		field := p.tableField()
		if node.Fields = append(node.Fields, field); field.Key == nil {
			items++
		}
		if !p.accept(',') && !p.accept(';') {
			break
		}
	}
	p.expectClosing('}', '{', line)
	if parts == nil {
		return node
	}
	join := &ast.FuncCallExpr{Func: p.stringConstant(p.options.BuiltinName(Join, Value)), Args: append(parts, node), AdjustRet: true}
	join.SetLine(line)
	return join
}

func (p *parser) tableField() *ast.Field {
	field := &ast.Field{}
	switch {
	case p.t.kind == tokName && p.lookahead() == '=':
		name := p.takeName()
		field.Key = p.literal(lua.LString(name), p.stringConstant(name))
		p.advance()
	case p.t.kind == '[':
		p.advance()
		field.Key = p.expression().node
		p.expectAndAdvance(']')
		p.expectAndAdvance('=')
	}
	field.Value = p.opaqueExpr(p.expression().node)
	return field
}

// functionBody parses a function from its parameters to "end". A method has one more parameter, self.
func (p *parser) functionBody(method bool, line int) ast.Expr {
	p.chunk.HasLoops = true // it may call itself
	p.fn = &functionState{outer: p.fn, line: line}
	node := &ast.FunctionExpr{ParList: &ast.ParList{Names: []string{}}}
	if method {
		node.ParList.Names = append(node.ParList.Names, p.declareLocal("self"))
	}
	p.expectAndAdvance('(')
	p.parameters(node.ParList)
	p.expectAndAdvance(')')
	node.Stmts = p.withFillers(p.statements())
	node.SetLine(line)
	node.SetLastLine(p.line)
	p.expectClosing(tokEnd, tokFunction, line)
	p.fn = p.fn.outer
	return node
}

func (p *parser) parameters(list *ast.ParList) {
	if p.t.kind == ')' {
		return
	}
	for more := true; more; more = !list.HasVargs && p.accept(',') {
		switch p.t.kind {
		case tokName:
			list.Names = append(list.Names, p.declareLocal(p.takeName()))
		case tokDots:
			p.advance()
			list.HasVargs = true
			p.fn.vararg = true
			p.fn.locals = append(p.fn.locals, localVariable{"arg", "arg"}) // the compiler declares it
		default:
			p.syntaxError("<name> or '...' expected")
		}
	}
}
