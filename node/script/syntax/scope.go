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

// function is what the parser knows about a function while it parses the body.
type function struct {
	outer    *function
	line     int // where it is defined, 0 for the whole text
	vararg   bool
	loops    int
	locals   []local
	upvalues map[string]bool
}

type local struct{ name, unique string }

// declare makes a local variable visible from now on. It returns the variable's name for the compiler.
func (p *parser) declare(name string) string {
	own := p.reserveLocal(name)
	p.activateLocals(own)
	return own
}

// reserveLocal counts a variable that is not visible yet, and returns its name for the compiler. show makes it visible.
func (p *parser) reserveLocal(name string) string {
	p.nameCount++
	if len(p.fn.locals)+1 > maxLocals {
		p.tooMany(maxLocals, "local variables")
	}
	return fmt.Sprintf("%s%s%d", name, Unique, p.nameCount)
}

func (p *parser) activateLocals(names ...string) {
	for _, own := range names {
		p.fn.locals = append(p.fn.locals, local{own[:strings.Index(own, Unique)], own})
		if p.options.Scopes {
			p.chunk.Scopes[own] = Scope{First: p.line}
		}
	}
}

// closeScope ends the scope of all variables except the first ones.
func (p *parser) closeScope(first int) {
	if p.options.Scopes {
		for _, v := range p.fn.locals[first:] {
			p.chunk.Scopes[v.unique] = Scope{p.chunk.Scopes[v.unique].First, p.last}
		}
	}
	p.fn.locals = p.fn.locals[:first]
}

func (p *parser) tooMany(limit int, what string) {
	where := "main function"
	if p.fn.line != 0 {
		where = fmt.Sprintf("function at line %d", p.fn.line)
	}
	p.fail(fmt.Sprintf("%s has more than %d %s", where, limit, what), "")
}

// resolve returns a variable's name for the compiler, and its name in error messages.
func (p *parser) resolve(name string) (own, what string) {
	for fn := p.fn; fn != nil; fn = fn.outer {
		for i := len(fn.locals) - 1; i >= 0; i-- {
			if fn.locals[i].name != name {
				continue
			}
			if fn == p.fn {
				return fn.locals[i].unique, "local '" + name + "'"
			}
			p.capture(fn, fn.locals[i].unique)
			return fn.locals[i].unique, "upvalue '" + name + "'"
		}
	}
	return "", "global '" + name + "'"
}

// capture adds a variable to the upvalues of the current function, and of all functions between it and the variable's owner.
func (p *parser) capture(owner *function, own string) {
	for fn := p.fn; fn != owner; fn = fn.outer {
		if fn.upvalues[own] {
			return
		}
		if fn.upvalues == nil {
			fn.upvalues = map[string]bool{}
		}
		fn.upvalues[own] = true
		if len(fn.upvalues) > maxUpvalues {
			p.tooMany(maxUpvalues, "upvalues")
		}
	}
}
