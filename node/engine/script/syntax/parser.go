package syntax

import (
	"fmt"

	"github.com/yuin/gopher-lua/ast"
)

// parser follows the grammar of the Lua 5.1 reference manual, with one method per rule. It makes its checks in the same order as Lua's own
// parser, because the order decides which of two errors is reported, and near which token.
type parser struct {
	lexer
	options Options
	chunk   *Chunk

	t              token
	lookaheadToken *token
	lastLine       int // line of the token before t

	fn               *functionState
	depth            int
	chainedOperators int // operators in long rows
	nameCount        int
	manyLiterals     bool // the text has so many literals that they need special treatment
	literalCount     int
	mixedParamUse    bool // a table of Options.Params is used both as a whole and by its elements
}

func (p *parser) advance() {
	p.lastLine = p.line
	if p.lookaheadToken != nil {
		p.t, p.lookaheadToken = *p.lookaheadToken, nil
		return
	}
	p.t = p.lexer.next()
}

func (p *parser) lookahead() tokenKind {
	if p.lookaheadToken == nil {
		t := p.lexer.next()
		p.lookaheadToken = &t
	}
	return p.lookaheadToken.kind
}

func (p *parser) syntaxError(message string) { p.fail(message, p.t.String()) }

func (p *parser) expect(k tokenKind) {
	if p.t.kind != k {
		p.syntaxError("'" + k.String() + "' expected")
	}
}

func (p *parser) expectAndAdvance(k tokenKind) {
	p.expect(k)
	p.advance()
}

func (p *parser) accept(k tokenKind) bool {
	if p.t.kind != k {
		return false
	}
	p.advance()
	return true
}

func (p *parser) takeName() string {
	p.expect(tokName)
	name := p.t.str
	p.advance()
	return name
}

// expectClosing parses the token that ends what begin has opened at a line.
func (p *parser) expectClosing(end, begin tokenKind, line int) {
	if p.t.kind != end && line != p.line {
		p.syntaxError(fmt.Sprintf("'%s' expected (to close '%s' at line %d)", end, begin, line))
	}
	p.expectAndAdvance(end)
}

func (p *parser) enter() {
	if p.depth++; p.depth > maxDepth {
		p.fail("chunk has too many syntax levels", "")
	}
}

func (p *parser) leave() { p.depth-- }

// countChainedOperator must be called for each operator of one level, with its number. A text that nests too deeply would exhaust the process's stack, which
// would end the process.
func (p *parser) countChainedOperator(number int) {
	if number > maxDepth {
		p.chainedOperators++
	}
	if number > maxChainLength || p.chainedOperators > maxChainedTotal {
		p.fail("chunk has too many syntax levels", "")
	}
}

func (p *parser) main() []ast.Stmt {
	p.fn = &functionState{vararg: true}
	p.advance()
	stmts := p.statements()
	p.expect(tokEOF)
	return stmts
}

func (p *parser) atBlockEnd() bool {
	switch p.t.kind {
	case tokElse, tokElseif, tokEnd, tokUntil, tokEOF:
		return true
	}
	return false
}

func (p *parser) statements() (stmts []ast.Stmt) {
	p.enter()
	for last := false; !last && !p.atBlockEnd(); {
		var stmt ast.Stmt
		stmt, last = p.statement()
		stmts = append(stmts, stmt)
		p.accept(';')
	}
	p.leave()
	return stmts
}

// block parses statements, and ends the scope of their variables after them.
func (p *parser) block() []ast.Stmt {
	visible := len(p.fn.locals)
	stmts := p.statements()
	p.closeScope(visible)
	return stmts
}

func (p *parser) statement() (stmt ast.Stmt, last bool) {
	line := p.line
	switch p.t.kind {
	case tokIf:
		stmt = p.ifStatement(line)
	case tokWhile:
		stmt = p.whileStatement(line)
	case tokDo:
		p.advance()
		stmt = &ast.DoBlockStmt{Stmts: p.block()}
		p.expectClosing(tokEnd, tokDo, line)
	case tokFor:
		stmt = p.forStatement(line)
	case tokRepeat:
		stmt = p.repeatStatement(line)
	case tokFunction:
		stmt = p.functionStatement(line)
	case tokLocal:
		p.advance()
		if p.accept(tokFunction) {
			stmt = p.localFunction(line)
		} else {
			stmt = p.localStatement()
		}
	case tokReturn:
		stmt, last = p.returnStatement(), true
	case tokBreak:
		p.advance()
		if p.fn.loopDepth == 0 {
			p.syntaxError("no loop to break")
		}
		stmt, last = &ast.BreakStmt{}, true
	default:
		return p.expressionStatement(line), false
	}
	if stmt.Line() == 0 {
		stmt.SetLine(line)
	}
	if stmt.LastLine() == 0 {
		stmt.SetLastLine(p.lastLine)
	}
	return stmt, last
}

func (p *parser) ifStatement(line int) ast.Stmt {
	first := &ast.IfStmt{}
	first.Condition, first.Then = p.ifBranch()
	first.SetLine(p.lastLine) // line of the jump over what follows
	for last, count := first, 0; ; count++ {
		p.countChainedOperator(count)
		switch p.t.kind {
		case tokElseif:
			next := &ast.IfStmt{}
			next.Condition, next.Then = p.ifBranch()
			next.SetLine(p.lastLine)
			last.Else = []ast.Stmt{next}
			last = next
			continue
		case tokElse:
			p.advance()
			last.Else = p.block()
		}
		p.expectClosing(tokEnd, tokIf, line)
		return first
	}
}

func (p *parser) ifBranch() (ast.Expr, []ast.Stmt) {
	p.advance()
	condition := p.expression()
	p.expectAndAdvance(tokThen)
	return condition.node, p.block()
}

// loopBody parses the statements that a loop repeats.
func (p *parser) loopBody() []ast.Stmt {
	p.chunk.HasLoops = true
	p.fn.loopDepth++
	stmts := p.block()
	p.fn.loopDepth--
	return stmts
}

func (p *parser) whileStatement(line int) ast.Stmt {
	p.advance()
	condition := p.expression()
	p.expectAndAdvance(tokDo)
	stmt := &ast.WhileStmt{Condition: condition.node, Stmts: p.loopBody()}
	stmt.SetLastLine(p.lastLine) // line of the jump back
	p.expectClosing(tokEnd, tokWhile, line)
	return stmt
}

func (p *parser) repeatStatement(line int) ast.Stmt {
	p.advance()
	visible := len(p.fn.locals)
	p.chunk.HasLoops = true
	p.fn.loopDepth++
	stmts := p.statements()
	p.expectClosing(tokUntil, tokRepeat, line)
	condition := p.expression() // the variables of the body are visible in it
	p.fn.loopDepth--
	p.closeScope(visible)
	return &ast.RepeatStmt{Condition: condition.node, Stmts: stmts}
}

func (p *parser) forStatement(line int) (stmt ast.Stmt) {
	p.advance()
	visible := len(p.fn.locals)
	name := p.takeName()
	switch p.t.kind {
	case '=':
		stmt = p.numericFor(name)
	case ',', tokIn:
		stmt = p.genericFor(name)
	default:
		p.syntaxError("'=' or 'in' expected")
	}
	p.expectClosing(tokEnd, tokFor, line)
	p.closeScope(visible)
	return stmt
}

func (p *parser) numericFor(name string) ast.Stmt {
	p.advance()
	stmt := &ast.NumberForStmt{Init: p.loopBound(ForInit)}
	p.expectAndAdvance(',')
	stmt.Limit = p.loopBound(ForLimit)
	if p.accept(',') {
		stmt.Step = p.loopBound(ForStep)
	}
	p.expectAndAdvance(tokDo)
	p.declareLoopState()
	stmt.Name = p.declareLocal(name)
	stmt.Stmts = p.loopBody()
	return stmt
}

// loopBound parses an expression that must be a number.
func (p *parser) loopBound(which string) ast.Expr {
	e := p.expression()
	switch e.node.(type) {
	case *ast.NumberExpr, *ast.UnaryLenOpExpr:
		return e.node
	}
	call := &ast.FuncCallExpr{Func: p.stringConstant(p.options.BuiltinName(which, Value)), Args: []ast.Expr{singleValue(e.node)}, AdjustRet: true}
	call.SetLine(p.lastLine)
	return call
}

func (p *parser) genericFor(name string) ast.Stmt {
	names := []string{name}
	for p.accept(',') {
		names = append(names, p.takeName())
	}
	p.expectAndAdvance(tokIn)
	stmt := &ast.GenericForStmt{Exprs: p.expressionList()}
	p.expectAndAdvance(tokDo)
	p.declareLoopState()
	for _, name := range names {
		stmt.Names = append(stmt.Names, p.declareLocal(name))
	}
	stmt.Stmts = p.loopBody()
	return stmt
}

// declareLoopState declares the three variables in which a loop keeps its state.
func (p *parser) declareLoopState() {
	for range 3 {
		p.declareLocal("(for)")
	}
}

func (p *parser) localFunction(line int) ast.Stmt {
	own := p.declareLocal(p.takeName())
	return &ast.LocalAssignStmt{Names: []string{own}, Exprs: []ast.Expr{p.functionBody(false, line)}}
}

func (p *parser) localStatement() ast.Stmt {
	stmt := &ast.LocalAssignStmt{}
	for more := true; more; more = p.accept(',') {
		stmt.Names = append(stmt.Names, p.reserveLocal(p.takeName()))
		if len(p.fn.locals)+len(stmt.Names) > maxLocals {
			p.failTooMany(maxLocals, "local variables")
		}
	}
	if p.accept('=') {
		stmt.Exprs = p.expressionList()
	}
	p.activateLocals(stmt.Names...)
	return stmt
}

func (p *parser) functionStatement(line int) ast.Stmt {
	p.advance()
	name := p.takeName()
	target := p.variable(name)
	for p.t.kind == '.' {
		target = p.fieldSuffix(target)
	}
	method := p.t.kind == ':'
	if method {
		target = p.fieldSuffix(target)
	}
	stmt := &ast.AssignStmt{Lhs: []ast.Expr{p.assignTarget(target)}}
	stmt.Rhs = []ast.Expr{p.functionBody(method, line)}
	return stmt
}

func (p *parser) returnStatement() ast.Stmt {
	p.advance()
	stmt := &ast.ReturnStmt{}
	if p.atBlockEnd() || p.t.kind == ';' {
		return stmt
	}
	first := p.expression()
	stmt.Exprs = []ast.Expr{first.node}
	for p.accept(',') {
		stmt.Exprs = append(stmt.Exprs, p.expression().node)
	}
	if len(stmt.Exprs) == 1 && p.fn.outer == nil {
		p.recordUse(first, Result)
	}
	return stmt
}

// recordUse records what happens to the result of an expression. If the expression calls a built-in function, the call then uses the variant of
// that function for this case.
func (p *parser) recordUse(e operand, use ResultUse) {
	if e.builtinName != "" {
		e.node.(*ast.FuncCallExpr).Func = p.stringConstant(p.options.BuiltinName(e.builtinName, use))
	}
}

func (p *parser) expressionStatement(line int) ast.Stmt {
	first := p.suffixedExpr()
	if first.isCall {
		p.recordUse(first, Unused)
		stmt := &ast.FuncCallStmt{Expr: first.node}
		stmt.SetLine(line)
		return stmt
	}
	stmt := &ast.AssignStmt{}
	for {
		if !first.assignable {
			p.syntaxError("syntax error")
		}
		stmt.Lhs = append(stmt.Lhs, p.assignTarget(first))
		if len(stmt.Lhs) > maxDepth {
			p.failTooMany(maxDepth, "variables in assignment")
		}
		if !p.accept(',') {
			break
		}
		first = p.suffixedExpr()
	}
	p.expectAndAdvance('=')
	stmt.Rhs = p.expressionList()
	stmt.SetLine(line)
	stmt.SetLastLine(p.lastLine)
	return stmt
}
