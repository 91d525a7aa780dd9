package script

import (
	"reflect"
	"slices"
	"strings"

	lua "github.com/yuin/gopher-lua"

	"redislab/node/engine/script/syntax"
)

// frame is a running function of the script.
type frame struct {
	*lua.Debug
	proto *lua.FunctionProto
	depth int64
	next  int // the instruction that is running or about to run
}

// frame returns a running function; level 0 is the innermost one. own is false if the function does not belong to the script. ok is false
// if there is no such level.
func (d *Debugger) frame(L *lua.LState, level int) (f frame, own, ok bool) {
	at, ok := L.GetStack(level)
	if !ok {
		return f, false, false
	}
	function, err := L.GetInfo("fSl", at, nil)
	if err != nil || at.Source != scriptChunkName {
		return f, false, true
	}
	inside := reflect.ValueOf(at).Elem().FieldByName("frame").Elem() // gopher-lua offers no other way to get this
	return frame{at, function.(*lua.LFunction).Proto, inside.FieldByName("Idx").Int(), int(inside.FieldByName("Pc").Int()) - 1}, true, true
}

// localVariable is a local variable with the range of instructions that can see it.
type localVariable struct {
	name       string
	start, end int
}

// indexFunctions prepares the functions of a compiled script for the debugger.
func (d *Debugger) indexFunctions(chunk *syntax.Chunk, proto *lua.FunctionProto) {
	d.variables[proto] = findVariables(chunk, proto)
	fixLineNumbers(proto)
	for _, child := range proto.FunctionPrototypes {
		d.indexFunctions(chunk, child)
	}
}

// findVariables works out where variables end, because gopher-lua does not remember it: with the lines of their block.
func findVariables(chunk *syntax.Chunk, proto *lua.FunctionProto) (list []localVariable) {
	for i, l := range proto.DbgLocals {
		name, _, _ := strings.Cut(l.Name, syntax.UniqueNameSeparator)
		if l.Name == (syntax.Param{Table: name}).LocalName() {
			name = "" // KEYS or ARGV, which are not variables of the script
		}
		v := localVariable{name, l.StartPc, len(proto.Code)}
		scope := chunk.Scopes[l.Name]
		if strings.HasPrefix(name, "(for ") { // it exists as long as the loop's own variables
			own := slices.IndexFunc(proto.DbgLocals[i:], func(l *lua.DbgLocalInfo) bool { return chunk.Scopes[l.Name].Last != 0 })
			l = proto.DbgLocals[i+own]
			v.start, scope = l.StartPc, syntax.Scope{Last: chunk.Scopes[l.Name].Last}
		}
		if v.start < len(proto.Code) && opcodeAt(proto, v.start) == lua.OP_CLOSURE && proto.Code[v.start]>>18&0xff == uint32(countVisibleVariables(list, v.start)) {
			v.start++ // a function that is just being created
		}
		for pc := v.start; scope.Last != 0 && pc < v.end; pc++ {
			if line := proto.DbgSourcePositions[pc]; line < scope.First || line > scope.Last {
				v.end = pc
			}
		}
		list = append(list, v)
	}
	return list
}

// countVisibleVariables returns the number of variables that an instruction can see.
func countVisibleVariables(list []localVariable, pc int) (count int) {
	for _, v := range list {
		if v.start <= pc && pc < v.end {
			count++
		}
	}
	return count
}

func opcodeAt(proto *lua.FunctionProto, pc int) int { return int(proto.Code[pc] >> 26) }

// fixLineNumbers gives some instructions the line that they have in Lua 5.1, so that stepping is the same. None of these instructions can fail,
// so this doesn't change the line of any error.
func fixLineNumbers(proto *lua.FunctionProto) {
	lines := proto.DbgSourcePositions
	for pc, instruction := range proto.Code {
		switch opcodeAt(proto, pc) {
		case lua.OP_CLOSURE: // where the function ends
			lines[pc] = proto.FunctionPrototypes[instruction&0x3ffff].LastLineDefined
		case lua.OP_RETURN:
			if pc > 0 && lines[pc] < lines[pc-1] { // the end of what is returned
				lines[pc] = lines[pc-1]
			}
		}
	}
}

// eachLocal calls f for the variables of a function until f returns false. It reports whether there is such a level.
func (d *Debugger) eachLocal(L *lua.LState, level int, f func(name string, v lua.LValue) bool) bool {
	at, own, ok := d.frame(L, level)
	if !own {
		return ok
	}
	register := 0
	for _, v := range d.variables[at.proto] {
		if v.start > at.next || at.next >= v.end {
			continue
		}
		register++
		if v.name == "" {
			continue // KEYS and ARGV
		}
		_, value := L.GetLocal(at.Debug, register)
		if value == nil {
			value = lua.LNil
		}
		if !f(v.name, value) {
			break
		}
	}
	return true
}
