package script

import (
	"fmt"
	"slices"
	"strings"

	lua "github.com/yuin/gopher-lua"

	"redislab/node/engine/script/syntax"
)

// scriptChunkName is the name of a script's text in error messages.
const scriptChunkName = "user_script"

// compile compiles the text of a script.
func (e *Engine) compile(s *Script, text string) error {
	chunk, proto, err := e.prepare(text, syntax.Options{Name: scriptChunkName, Params: paramTables})
	if err != nil {
		return fmt.Errorf("Error compiling script (new function): %w", err)
	}
	s.function = e.state.NewFunctionFromProto(proto.FunctionPrototypes[0])
	s.params, s.hasLoops, s.usesGlobals = chunk.Params, chunk.HasLoops, chunk.UsesGlobals
	return nil
}

func (e *Engine) prepare(text string, o syntax.Options) (chunk *syntax.Chunk, proto *lua.FunctionProto, err error) {
	defer func() {
		if panicValue := recover(); panicValue != nil { // the compiler is not ours: a script that it can't handle must not end the node
			err = fmt.Errorf("%s: function or expression too complex (%v)", o.Name, panicValue)
		}
	}()
	o.BuiltinName = e.builtinName
	if e.hasGetfenv() && strings.Contains(text, "setfenv") {
		o.BuiltinName, o.MayReplaceGlobals = e.builtinOperatorName, true
	}
	if e.debugger != nil {
		o = e.debugParseOptions(o)
	}
	chunk, err = syntax.Parse(text, o)
	if err != nil {
		return nil, nil, err
	}
	proto, err = lua.Compile(chunk.Stmts, o.Name)
	if err != nil {
		return nil, nil, fmt.Errorf("%s:%d: function or expression too complex", o.Name, err.(*lua.CompileError).Line&(1<<32-1))
	}
	if err = chunk.FinishDebugInfo(proto); err != nil {
		return nil, nil, err
	}
	e.bindBuiltins(proto)
	if e.debugger != nil {
		e.debugger.indexFunctions(chunk, proto)
	}
	return chunk, proto, nil
}

// builtinConstantPrefix is how the constants begin that stand for functions of the libraries.
const builtinConstantPrefix = "\x00\x1bfixed "

// If a script ignores a command's reply, or returns it as its own, the reply need not be converted to Lua values.
var commandUses = map[syntax.ResultUse]string{syntax.Unused: " unused", syntax.Result: " result"}

// builtinOperators are the fixed words that do not stand for a global variable.
var builtinOperators = []string{
	syntax.Concat, syntax.Negate, syntax.Dots, syntax.Join, syntax.ForInit, syntax.ForLimit, syntax.ForStep,
}

// builtinName implements syntax.Options.Fixed. Scripts cannot change global variables, so these names always have the same meaning.
func (e *Engine) builtinName(name string, use syntax.ResultUse) string {
	if e.loadingLibrary != nil {
		return e.builtinOperatorName(name, use) // other names have a meaning only after the library was loaded
	}
	if function, found := strings.CutPrefix(name, "server."); found && e.version.Offers(serverAliasSince) {
		name = "redis." + function
	}
	if e.builtins[name+commandUses[use]] != nil {
		name += commandUses[use]
	} else if e.builtins[name] == nil {
		return ""
	}
	return builtinConstantPrefix + name
}

// builtinOperatorName is builtinName for a text in which no global variable has a fixed meaning.
func (e *Engine) builtinOperatorName(name string, _ syntax.ResultUse) string {
	if !slices.Contains(builtinOperators, name) {
		return ""
	}
	return builtinConstantPrefix + name
}

// bindBuiltins replaces the words by the functions that they stand for.
func (e *Engine) bindBuiltins(proto *lua.FunctionProto) {
	for i, constant := range proto.Constants {
		if word, ok := constant.(lua.LString); ok {
			if name, ok := strings.CutPrefix(string(word), builtinConstantPrefix); ok && e.builtins[name] != nil {
				proto.Constants[i] = e.builtins[name]
			}
		}
	}
	for _, child := range proto.FunctionPrototypes {
		e.bindBuiltins(child)
	}
}
