package syntax

import (
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"
	"github.com/yuin/gopher-lua/ast"
)

// For each constant, the compiler searches all constants of the function. A script with 20 000 of them, which is how some programs pass
// their data, would keep it busy for seconds. In such a script, all literals are therefore the same constant for the compiler, and FinishDebugInfo
// puts the right ones in their places.

const (
	literalPrefix = "\x00\x1bliteral "

	// manyLiteralsThreshold is the number of literals above which a script is parsed like this.
	manyLiteralsThreshold = 1000
	// fillerConstantCount is the number of constants before the one for literals. Only constants after the first 256 are always loaded by an
	// instruction of their own, which can be changed.
	fillerConstantCount = 300
)

// literal returns the node for a string or number that is used as it is.
func (p *parser) literal(value lua.LValue, plain ast.Expr) ast.Expr {
	if p.literalCount++; !p.manyLiterals {
		return plain
	}
	p.chunk.literals = append(p.chunk.literals, value)
	p.chunk.operandNames = append(p.chunk.operandNames, literalPrefix+strconv.Itoa(len(p.chunk.literals)-1))
	node := &ast.StringExpr{Value: literalPrefix}
	node.SetLine(packLine(plain.Line(), len(p.chunk.operandNames)-1))
	return node
}

// opaqueExpr returns an expression whose value is only passed on, so that the compiler need not know that it is a number.
func (p *parser) opaqueExpr(node ast.Expr) ast.Expr {
	if number, ok := node.(*ast.NumberExpr); ok {
		if value, err := strconv.ParseFloat(number.Value, 64); err == nil {
			return p.literal(lua.LNumber(value), node)
		}
	}
	return node
}

// withFillers puts the fillers before the statements of a function, where they are never executed.
func (p *parser) withFillers(stmts []ast.Stmt) []ast.Stmt {
	if !p.manyLiterals {
		return stmts
	}
	table := &ast.TableExpr{}
	for i := range fillerConstantCount {
		table.Fields = append(table.Fields, &ast.Field{Value: &ast.StringExpr{Value: literalPrefix + strconv.Itoa(i)}})
	}
	never := &ast.IfStmt{Condition: &ast.FalseExpr{}, Then: []ast.Stmt{&ast.LocalAssignStmt{Names: []string{"(none)"}, Exprs: []ast.Expr{table}}}}
	return append([]ast.Stmt{never}, stmts...)
}

// placeLiterals corrects the instructions that load a literal.
func (c *Chunk) placeLiterals(proto *lua.FunctionProto) error {
	const bits = 18 // bits of an instruction for the number of a constant
	known := map[lua.LValue]int{}
	for pc, position := range proto.DbgSourcePositions {
		number, found := strings.CutPrefix(c.operandNames[position>>lineBits], literalPrefix)
		if !found || int(proto.Code[pc]>>26) != lua.OP_LOADK {
			continue
		}
		i, _ := strconv.Atoi(number)
		at, have := known[c.literals[i]]
		if !have {
			at = len(proto.Constants)
			known[c.literals[i]] = at
			proto.Constants = append(proto.Constants, c.literals[i])
		}
		if at >= 1<<bits {
			return &Error{"constant table overflow"}
		}
		proto.Code[pc] = proto.Code[pc]&^(1<<bits-1) | uint32(at)
	}
	return nil
}
