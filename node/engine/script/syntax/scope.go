package syntax

import (
	"fmt"
	"strings"
)

// Limits of Lua 5.1.
const (
	maxDepth        = 200
	maxLocals       = 200
	maxUpvalues     = 60
	maxChainLength  = 10_000  // operators of one level: the compiler nests as deeply as there are operators
	maxChainedTotal = 100_000 // … of all long rows together, because one row may begin with another
)

// functionState is what the parser knows about a function while it parses the body.
type functionState struct {
	outer     *functionState
	line      int // where it is defined, 0 for the whole text
	vararg    bool
	loopDepth int
	locals    []localVariable
	upvalues  map[string]bool
}

type localVariable struct{ name, unique string }

// declareLocal makes a local variable visible from now on. It returns the variable's name for the compiler.
func (p *parser) declareLocal(name string) string {
	own := p.reserveLocal(name)
	p.activateLocals(own)
	return own
}

// reserveLocal counts a variable that is not visible yet, and returns its name for the compiler. show makes it visible.
func (p *parser) reserveLocal(name string) string {
	p.nameCount++
	if len(p.fn.locals)+1 > maxLocals {
		p.failTooMany(maxLocals, "local variables")
	}
	return fmt.Sprintf("%s%s%d", name, UniqueNameSeparator, p.nameCount)
}

func (p *parser) activateLocals(names ...string) {
	for _, own := range names {
		p.fn.locals = append(p.fn.locals, localVariable{own[:strings.Index(own, UniqueNameSeparator)], own})
		if p.options.WantScopes {
			p.chunk.Scopes[own] = Scope{First: p.line}
		}
	}
}

// closeScope ends the scope of all variables except the first ones.
func (p *parser) closeScope(first int) {
	if p.options.WantScopes {
		for _, v := range p.fn.locals[first:] {
			p.chunk.Scopes[v.unique] = Scope{p.chunk.Scopes[v.unique].First, p.lastLine}
		}
	}
	p.fn.locals = p.fn.locals[:first]
}

func (p *parser) failTooMany(limit int, what string) {
	where := "main function"
	if p.fn.line != 0 {
		where = fmt.Sprintf("function at line %d", p.fn.line)
	}
	p.fail(fmt.Sprintf("%s has more than %d %s", where, limit, what), "")
}

// resolveVariable returns a variable's name for the compiler, and its name in error messages.
func (p *parser) resolveVariable(name string) (own, what string) {
	for fn := p.fn; fn != nil; fn = fn.outer {
		for i := len(fn.locals) - 1; i >= 0; i-- {
			if fn.locals[i].name != name {
				continue
			}
			if fn == p.fn {
				return fn.locals[i].unique, "local '" + name + "'"
			}
			p.captureUpvalue(fn, fn.locals[i].unique)
			return fn.locals[i].unique, "upvalue '" + name + "'"
		}
	}
	return "", "global '" + name + "'"
}

// captureUpvalue adds a variable to the upvalues of the current function, and of all functions between it and the variable's owner.
func (p *parser) captureUpvalue(owner *functionState, own string) {
	for fn := p.fn; fn != owner; fn = fn.outer {
		if fn.upvalues[own] {
			return
		}
		if fn.upvalues == nil {
			fn.upvalues = map[string]bool{}
		}
		fn.upvalues[own] = true
		if len(fn.upvalues) > maxUpvalues {
			p.failTooMany(maxUpvalues, "upvalues")
		}
	}
}
