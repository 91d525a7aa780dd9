package script

import (
	"fmt"
	"slices"
	"strings"

	lua "github.com/yuin/gopher-lua"

	"redislab/node/script/syntax"
)

// scriptName is the name of a script's text in error messages.
const scriptName = "user_script"

// compile compiles the text of a script.
func (e *Engine) compile(s *Script, text string) error {
	chunk, proto, err := e.prepare(text, syntax.Options{Name: scriptName, Params: paramTables})
	if err != nil {
		return fmt.Errorf("Error compiling script (new function): %w", err)
	}
	s.function = e.state.NewFunctionFromProto(proto.FunctionPrototypes[0])
	s.params, s.loops, s.globals = chunk.Params, chunk.Loops, chunk.Globals
	return nil
}

func (e *Engine) prepare(text string, o syntax.Options) (chunk *syntax.Chunk, proto *lua.FunctionProto, err error) {
	defer func() {
		if wrong := recover(); wrong != nil { // the compiler is not ours: a script that it can't handle must not end the node
			err = fmt.Errorf("%s: function or expression too complex (%v)", o.Name, wrong)
		}
	}()
	o.Fixed = e.fixedWord
	if e.hasEnvironments() && strings.Contains(text, "setfenv") {
		o.Fixed, o.OwnGlobals = e.fixedOperator, true
	}
	if e.debugger != nil {
		o = e.debuggable(o)
	}
	chunk, err = syntax.Parse(text, o)
	if err != nil {
		return nil, nil, err
	}
	proto, err = lua.Compile(chunk.Stmts, o.Name)
	if err != nil {
		return nil, nil, fmt.Errorf("%s:%d: function or expression too complex", o.Name, err.(*lua.CompileError).Line&(1<<32-1))
	}
	if err = chunk.Finish(proto); err != nil {
		return nil, nil, err
	}
	e.bind(proto)
	if e.debugger != nil {
		e.debugger.learn(chunk, proto)
	}
	return chunk, proto, nil
}

// fixedMark is how the constants begin that stand for functions of the libraries.
const fixedMark = "\x00\x1bfixed "

// If a script ignores a command's reply, or returns it as its own, the reply need not be converted to Lua values.
var commandUses = map[syntax.Use]string{syntax.Unused: " unused", syntax.Result: " result"}

// fixedOperators are the fixed words that do not stand for a global variable.
var fixedOperators = []string{
	syntax.Concat, syntax.Negate, syntax.Dots, syntax.Join, syntax.ForInit, syntax.ForLimit, syntax.ForStep,
}

// fixedWord implements syntax.Options.Fixed. Scripts cannot change global variables, so these names always have the same meaning.
func (e *Engine) fixedWord(name string, use syntax.Use) string {
	if e.loading != nil {
		return e.fixedOperator(name, use) // other names have a meaning only after the library was loaded
	}
	if function, found := strings.CutPrefix(name, "server."); found && e.speaks.Offers(withServer) {
		name = "redis." + function
	}
	if e.fixed[name+commandUses[use]] != nil {
		name += commandUses[use]
	} else if e.fixed[name] == nil {
		return ""
	}
	return fixedMark + name
}

// fixedOperator is fixedWord for a text in which no global variable has a fixed meaning.
func (e *Engine) fixedOperator(name string, _ syntax.Use) string {
	if !slices.Contains(fixedOperators, name) {
		return ""
	}
	return fixedMark + name
}

// bind replaces the words by the functions that they stand for.
func (e *Engine) bind(proto *lua.FunctionProto) {
	for i, constant := range proto.Constants {
		if word, ok := constant.(lua.LString); ok {
			if name, ok := strings.CutPrefix(string(word), fixedMark); ok && e.fixed[name] != nil {
				proto.Constants[i] = e.fixed[name]
			}
		}
	}
	for _, child := range proto.FunctionPrototypes {
		e.bind(child)
	}
}
