package script

import (
	"bytes"
	"strconv"

	lua "github.com/yuin/gopher-lua"

	"redislab/node/resp"
)

// A command's reply is converted to Lua values, and a script's result to a reply, by the rules of Redis's manual ("Lua to RESP type
// conversion"). A script may ask for the types of RESP3 with redis.setresp.

// replyToLua converts the value at the start of a reply, and returns the rest of the reply.
func (e *Engine) replyToLua(reply []byte) (lua.LValue, []byte) {
	end := bytes.IndexByte(reply, '\r')
	kind, head, rest := reply[0], reply[1:end], reply[end+2:]
	switch kind {
	case ':':
		return lua.LNumber(parseInt(head)), rest
	case '+':
		return singleFieldTable("ok", lua.LString(head)), rest
	case '-':
		return commandError(string(head)), rest
	case '$':
		if head[0] == '-' {
			return lua.LFalse, rest
		}
		size := parseInt(head)
		return lua.LString(rest[:size]), rest[size+2:]
	case '*':
		if head[0] == '-' {
			return lua.LFalse, rest
		}
		return e.arrayToLua(int(parseInt(head)), rest)
	}
	return e.resp3ToLua(kind, head, rest)
}

// resp3ToLua converts the types that RESP3 has added.
func (e *Engine) resp3ToLua(kind byte, head, rest []byte) (lua.LValue, []byte) {
	switch kind {
	case '#':
		return lua.LBool(head[0] == 't'), rest
	case ',':
		number, _ := strconv.ParseFloat(string(head), 64)
		return singleFieldTable("double", lua.LNumber(number)), rest
	case '(':
		return singleFieldTable("big_number", lua.LString(head)), rest
	case '=':
		size := parseInt(head)
		t := &lua.LTable{Metatable: lua.LNil}
		t.RawSetString("format", lua.LString(rest[:3]))
		t.RawSetString("string", lua.LString(rest[4:size]))
		return singleFieldTable("verbatim_string", t), rest[size+2:]
	case '%', '~':
		return e.entriesToLua(kind, int(parseInt(head)), rest)
	case '|':
		for range 2 * parseInt(head) {
			_, rest = e.replyToLua(rest)
		}
		return e.replyToLua(rest)
	}
	return lua.LNil, rest // '_'
}

func (e *Engine) arrayToLua(size int, rest []byte) (lua.LValue, []byte) {
	t := e.state.CreateTable(size, 0)
	for i := range size {
		var v lua.LValue
		v, rest = e.replyToLua(rest)
		t.RawSetInt(i+1, v)
	}
	return t, rest
}

// entriesToLua converts the entries of a map or a set.
func (e *Engine) entriesToLua(kind byte, size int, rest []byte) (lua.LValue, []byte) {
	t := &lua.LTable{Metatable: lua.LNil}
	for range size {
		var key lua.LValue
		var v lua.LValue = lua.LTrue
		key, rest = e.replyToLua(rest)
		if kind == '%' {
			v, rest = e.replyToLua(rest)
		}
		t.RawSet(key, v)
	}
	if kind == '%' {
		return singleFieldTable("map", t), rest
	}
	return singleFieldTable("set", t), rest
}

func parseInt(text []byte) int64 {
	n, _ := strconv.ParseInt(string(text), 10, 64)
	return n
}

// singleFieldTable returns a table with one field.
func singleFieldTable(name string, v lua.LValue) *lua.LTable {
	t := &lua.LTable{Metatable: lua.LNil}
	t.RawSetString(name, v)
	return t
}

// commandError returns an error that has already been counted.
func commandError(text string) *lua.LTable {
	t := singleFieldTable("ignore_error_stats_update", lua.LTrue)
	t.RawSetString("err", lua.LString(text))
	return t
}

// forwardReply makes a command's reply the script's own. It converts the reply to Lua values and back only where that makes a difference.
func (e *Engine) forwardReply(w *resp.Writer) (counted bool) {
	reply := e.lastReply
	const exact = len(":999999999999999\r\n") // larger integers may change as Lua numbers
	switch kind := reply[0]; {
	case kind == '+', kind == ':' && len(reply) <= exact:
		w.Raw(reply)
		return false
	case kind == '$':
		if reply[1] == '-' {
			w.Null()
			return false
		}
		w.Raw(reply)
		return false
	}
	v, _ := e.replyToLua(reply)
	return e.replyValue(w, v, 0)
}

// replyResult writes the result of a script.
func (e *Engine) replyResult(c Call, v lua.LValue) (counted bool) {
	if room := e.maxStringLen; !replyHasRoom(v, &room, 0) {
		e.replyOutOfMemory(c)
		return false
	}
	return e.replyValue(c.Reply, v, 0)
}

// replyHasRoom reports whether there is room for a value. Its size can be endless: a table may contain another one twice, which contains the next
// one twice, and so on.
func replyHasRoom(v lua.LValue, room *int, depth int) bool {
	const each = 16
	*room -= each
	t, ok := v.(*lua.LTable)
	if !ok || depth > maxReplyDepth {
		return *room > 0
	}
	for k, v := t.Next(lua.LNil); k != lua.LNil && *room > 0; k, v = t.Next(k) {
		switch v := v.(type) {
		case lua.LString:
			*room -= each + len(v)
		default:
			replyHasRoom(v, room, depth+1)
		}
	}
	return *room > 0
}

// maxReplyDepth is how deeply a result may be nested, which is as deep as Lua's stack allows in Redis.
const maxReplyDepth = 7_994

// replyValue writes a value. It reports whether the value is an error that has already been counted.
func (e *Engine) replyValue(w *resp.Writer, v lua.LValue, depth int) (counted bool) {
	if depth > maxReplyDepth {
		w.Error("ERR reached lua stack limit")
		return false
	}
	switch v := v.(type) {
	case lua.LString:
		w.BulkString(string(v))
	case lua.LNumber:
		w.Int(toCLong(float64(v)))
	case lua.LBool:
		switch {
		case e.resp3:
			w.Bool(bool(v))
		case bool(v):
			w.Int(1)
		default:
			w.Null()
		}
	case *lua.LTable:
		return e.replyTable(w, v, depth)
	default:
		w.Null()
	}
	return false
}

func (e *Engine) replyTable(w *resp.Writer, t *lua.LTable, depth int) (counted bool) {
	t = e.backingTable(t)
	if text, ok := t.RawGetString("err").(lua.LString); ok {
		w.Error(string(text))
		counted := t.RawGetString("ignore_error_stats_update") == lua.LTrue
		if depth > 0 && e.onNestedError != nil {
			e.onNestedError(string(text), counted)
		}
		return counted
	}
	if text, ok := t.RawGetString("ok").(lua.LString); ok {
		w.Simple(oneLine(cutAtNUL(string(text))))
		return false
	}
	if number, ok := t.RawGetString("double").(lua.LNumber); ok {
		if e.version.Behaves(shortNumbersSince) {
			w.ShortDouble(float64(number))
		} else {
			w.Double(float64(number))
		}
		return false
	}
	if text, ok := t.RawGetString("big_number").(lua.LString); ok {
		w.BigNumber(oneLine(string(text)))
		return false
	}
	if v, ok := t.RawGetString("verbatim_string").(*lua.LTable); ok {
		format, named := v.RawGetString("format").(lua.LString)
		text, full := v.RawGetString("string").(lua.LString)
		if named && full {
			w.Verbatim((string(format) + "   ")[:3], string(text))
			return false
		}
	}
	if entries, ok := t.RawGetString("map").(*lua.LTable); ok {
		e.replyEntries(w, entries, true, depth)
		return false
	}
	if entries, ok := t.RawGetString("set").(*lua.LTable); ok {
		e.replyEntries(w, entries, false, depth)
		return false
	}
	size := 0
	for t.RawGetInt(size+1) != lua.LNil {
		size++
	}
	w.Array(size)
	for i := range size {
		e.replyValue(w, t.RawGetInt(i+1), depth+1)
	}
	return false
}

func (e *Engine) replyEntries(w *resp.Writer, t *lua.LTable, isMap bool, depth int) {
	size := 0
	t.ForEach(func(_, _ lua.LValue) { size++ })
	if isMap {
		w.Map(size)
	} else {
		w.Set(size)
	}
	for k, v := t.Next(lua.LNil); k != lua.LNil; k, v = t.Next(k) {
		e.replyValue(w, k, depth+1)
		if isMap {
			e.replyValue(w, v, depth+1)
		}
	}
}
