package script

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"

	"redislab/node/resp"
)

// printValue shows a value, or as much of it as the user wants to see.
func (d *Debugger) printValue(what string, value []byte) {
	text := what + string(value)
	if d.maxValueLen == 0 || len(text) <= d.maxValueLen {
		d.printf("%s", text)
		return
	}
	d.printf("%s ...", text[:d.maxValueLen])
	if !d.truncationHintShown {
		d.truncationHintShown = true
		d.printf("<hint> There is more of it than is shown. 'maxlen 0' shows all.")
	}
}

// cmdPrint shows the local variables of the function in which the script is stopped. With a name, it looks for that variable in this function
// and in those that have called it.
func (d *Debugger) cmdPrint(args []string) {
	L, e := d.currentThread(), d.engine
	if len(args) != 1 {
		found := false
		d.eachLocal(L, 0, func(name string, v lua.LValue) bool {
			found = true
			d.printValue("<value> "+name+" = ", e.appendValue(nil, v, 0))
			return true
		})
		if !found {
			d.printf("There are no local variables here.")
		}
		return
	}
	var value lua.LValue
	for level := 0; value == nil && d.eachLocal(L, level, func(name string, v lua.LValue) bool {
		if name == args[0] {
			value = v
		}
		return value == nil
	}); level++ {
	}
	if value == nil && (args[0] == "KEYS" || args[0] == "ARGV") {
		value = e.globals.RawGetString(args[0])
	}
	if value == nil {
		d.printf("There is no such variable here.")
		return
	}
	d.printValue("<value> ", e.appendValue(nil, value, 0))
}

// maxShownDepth is how many levels of nested tables are shown.
const maxShownDepth = 10

// appendValue appends a value in the debugger's format.
func (e *Engine) appendValue(to []byte, v lua.LValue, depth int) []byte {
	if depth == maxShownDepth {
		return append(to, "<more tables>"...)
	}
	switch v := v.(type) {
	case lua.LString:
		return resp.AppendQuoted(to, string(v))
	case lua.LBool, *lua.LNilType:
		return append(to, v.String()...)
	case lua.LNumber:
		return appendNumber(to, float64(v), 6)
	case *lua.LTable:
		return e.appendTable(to, e.backingTable(v), depth)
	}
	return fmt.Appendf(to, "\"%s@%p\"", v.Type(), v)
}

// appendTable appends "{1; 2}" for a list and "{["a"]=1}" for another table.
func (e *Engine) appendTable(to []byte, t *lua.LTable, depth int) []byte {
	size, list := 0, true
	for k, _ := t.Next(lua.LNil); k != lua.LNil; k, _ = t.Next(k) {
		size++
		list = list && k == lua.LNumber(size)
	}
	to = append(to, '{')
	first := true
	for k, v := t.Next(lua.LNil); k != lua.LNil; k, v = t.Next(k) {
		if !first {
			to = append(to, "; "...)
		}
		if first = false; !list {
			to = append(e.appendValue(append(to, '['), k, depth+1), "]="...)
		}
		to = e.appendValue(to, v, depth+1)
	}
	return append(to, '}')
}

// appendReply appends a command's reply in the debugger's format. It also returns what comes after that reply.
func appendReply(to, reply []byte) (text, rest []byte) {
	end := bytes.IndexByte(reply, '\r')
	kind, head, rest := reply[0], reply[1:end], reply[end+2:]
	if len(head) > 0 && head[0] == '-' && strings.IndexByte("$*", kind) >= 0 {
		return append(to, "NULL"...), rest
	}
	switch kind {
	case ':', '(':
		return append(to, head...), rest
	case '+', '-':
		return resp.AppendQuoted(to, reply[:end]), rest
	case '$', '=':
		size, _ := strconv.Atoi(string(head))
		return resp.AppendQuoted(to, rest[:size]), rest[size+2:]
	case '_':
		return append(to, "(null)"...), rest
	case '#':
		return append(to, map[byte]string{'t': "#true", 'f': "#false"}[head[0]]...), rest
	case ',':
		return append(append(to, "(double) "...), head...), rest
	}
	return appendReplies(to, kind, int(parseInt(head)), rest)
}

// appendReplies appends the elements of an array, a set or a map.
func appendReplies(to []byte, kind byte, size int, rest []byte) (text, after []byte) {
	around := map[byte][2]string{'*': {"[", "]"}, '~': {"~(", ")"}, '%': {"{", "}"}}[kind]
	to = append(to, around[0]...)
	for i := range size {
		if i > 0 {
			to = append(to, ',')
		}
		to, rest = appendReply(to, rest)
		if kind == '%' {
			to, rest = appendReply(append(to, " => "...), rest)
		}
	}
	return append(to, around[1]...), rest
}
