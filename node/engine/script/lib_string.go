package script

import (
	"bytes"
	"slices"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

func (e *Engine) stringFunctions() map[string]lua.LGFunction {
	return map[string]lua.LGFunction{
		"byte": stringByte, "char": stringChar, "dump": stringDump, "find": func(L *lua.LState) int { return e.stringFind(L, true) },
		"format": e.stringFormat, "gfind": e.gmatch, "gmatch": e.gmatch, "gsub": e.gsub, "len": stringLen,
		"lower": stringCaseFunc(strings.ToLower, 'A', 'Z'), "match": func(L *lua.LState) int { return e.stringFind(L, false) },
		"rep": e.stringRep, "reverse": stringReverse, "sub": stringSub, "upper": stringCaseFunc(strings.ToUpper, 'a', 'z'),
	}
}

// absoluteIndex returns a position counted from the start. at is counted from the end if it is negative.
func absoluteIndex(at, length int) int {
	if at < 0 {
		at += length + 1
	}
	return max(at, 0)
}

func stringByte(L *lua.LState) int {
	s := checkString(L, 1)
	from := absoluteIndex(optionalLong(L, 2, 1), len(s))
	to := min(absoluteIndex(optionalLong(L, 3, from), len(s)), len(s))
	from = max(from, 1)
	if from > to {
		return 0
	}
	if to-from+1 >= maxUnpackResults {
		raiseError(L, "stack overflow (string slice too long)")
	}
	for _, c := range []byte(s[from-1 : to]) {
		L.Push(lua.LNumber(c))
	}
	return to - from + 1
}

func stringChar(L *lua.LState) int {
	text := make([]byte, L.GetTop())
	for i := range text {
		c := checkInt(L, i+1)
		if c != int(byte(c)) {
			argError(L, i+1, "invalid value")
		}
		text[i] = byte(c)
	}
	L.Push(lua.LString(text))
	return 1
}

// stringDump always fails, because compiled functions cannot be loaded.
func stringDump(L *lua.LState) int {
	checkFunction(L, 1)
	raiseError(L, "unable to dump given function")
	return 0
}

func stringLen(L *lua.LState) int {
	L.Push(lua.LNumber(len(checkString(L, 1))))
	return 1
}

// stringCaseFunc changes only ASCII letters.
func stringCaseFunc(convert func(string) string, from, to byte) lua.LGFunction {
	return func(L *lua.LState) int {
		text := []byte(checkString(L, 1))
		for i, c := range text {
			if c >= from && c <= to {
				text[i] = convert(string(c))[0]
			}
		}
		L.Push(lua.LString(text))
		return 1
	}
}

func (e *Engine) stringRep(L *lua.LState) int {
	s, count := checkString(L, 1), max(checkInt(L, 2), 0)
	e.checkStringLen(L, len(s)*count)
	L.Push(lua.LString(strings.Repeat(s, count)))
	return 1
}

func stringReverse(L *lua.LState) int {
	text := []byte(checkString(L, 1))
	slices.Reverse(text)
	L.Push(lua.LString(text))
	return 1
}

func stringSub(L *lua.LState) int {
	s := checkString(L, 1)
	from := max(absoluteIndex(checkLong(L, 2), len(s)), 1)
	to := min(absoluteIndex(optionalLong(L, 3, -1), len(s)), len(s))
	if from > to {
		L.Push(lua.LString(""))
	} else {
		L.Push(copySubstring(s[from-1 : to]))
	}
	return 1
}

// stringFind implements string.find or, without positions, string.match.
func (e *Engine) stringFind(L *lua.LState, positions bool) int {
	s, pattern := checkString(L, 1), checkString(L, 2)
	from := min(max(absoluteIndex(optionalLong(L, 3, 1), len(s))-1, 0), len(s))
	if positions && (lua.LVAsBool(L.Get(4)) || !strings.ContainsAny(pattern, "^$*+?.([%-")) {
		at := strings.Index(s[from:], pattern)
		if at < 0 {
			L.Push(lua.LNil)
			return 1
		}
		L.Push(lua.LNumber(from + at + 1))
		L.Push(lua.LNumber(from + at + len(pattern)))
		return 2
	}
	m := &patternMatcher{L: L, guard: &e.guard, text: s, pattern: pattern}
	start, end := m.search(from)
	if start < 0 {
		L.Push(lua.LNil)
		return 1
	}
	if positions {
		L.Push(lua.LNumber(start + 1))
		L.Push(lua.LNumber(end))
		return m.pushCaptures(-1, -1) + 2
	}
	return m.pushCaptures(start, end)
}

// search returns the beginning and end of the first match from a position on, or -1 if there is none.
func (m *patternMatcher) search(from int) (start, end int) {
	p := 0
	if strings.HasPrefix(m.pattern, "^") {
		p = 1
	}
	for start = from; start <= len(m.text); start++ {
		m.captures = m.captures[:0]
		if end = m.match(start, p); end >= 0 {
			return start, end
		}
		if p == 1 {
			break
		}
	}
	return -1, -1
}

func (e *Engine) gmatch(L *lua.LState) int {
	s, pattern := checkString(L, 1), checkString(L, 2)
	at := 0
	L.Push(withUpvalues(L, func(L *lua.LState) int {
		m := &patternMatcher{L: L, guard: &e.guard, text: s, pattern: pattern}
		for ; at <= len(s); at++ {
			m.captures = m.captures[:0]
			end := m.match(at, 0)
			if end < 0 {
				continue
			}
			start := at
			if at = end; end == start {
				at++
			}
			return m.pushCaptures(start, end)
		}
		return 0
	}, lua.LString(s), lua.LString(pattern)))
	return 1
}

func (e *Engine) gsub(L *lua.LState) int {
	s, pattern := checkString(L, 1), checkString(L, 2)
	replacement := L.Get(3)
	switch replacement.Type() {
	case lua.LTNumber, lua.LTString, lua.LTFunction, lua.LTTable:
	default:
		argError(L, 3, "string/function/table expected")
	}
	limit, count := optionalInt(L, 4, len(s)+1), 0
	p := 0
	if strings.HasPrefix(pattern, "^") {
		p = 1
	}
	var out bytes.Buffer
	m := &patternMatcher{L: L, guard: &e.guard, text: s, pattern: pattern}
	at := 0
	for count < limit {
		m.captures = m.captures[:0]
		end := m.match(at, p)
		if end >= 0 {
			count++
			out.WriteString(m.replacementFor(e, replacement, at, end))
		}
		switch {
		case end > at:
			at = end
		case at < len(s):
			out.WriteByte(s[at])
			at++
		default:
			at++
		}
		if at > len(s) || p == 1 {
			break
		}
		e.checkStringLen(L, out.Len())
	}
	if at < len(s) {
		out.WriteString(s[at:])
	}
	L.Push(lua.LString(out.String()))
	L.Push(lua.LNumber(count))
	return 2
}

// replacementFor returns the replacement for a match.
func (m *patternMatcher) replacementFor(e *Engine, by lua.LValue, start, end int) string {
	L := m.L
	var v lua.LValue
	switch by := by.(type) {
	case *lua.LFunction:
		L.Push(by)
		e.callWithDepthLimit(L, m.pushCaptures(start, end), 1)
		v = L.Get(-1)
		L.Pop(1)
	case *lua.LTable:
		v = L.GetTable(by, m.capture(0, start, end))
	default:
		return m.expandCaptures(start, end)
	}
	if lua.LVIsFalse(v) {
		return m.text[start:end]
	}
	text, ok := toString(v)
	if !ok {
		raiseError(L, "invalid replacement value (a "+v.Type().String()+")")
	}
	return text
}

// expandCaptures returns a replacement text in which %0 to %9 are replaced by their captures.
func (m *patternMatcher) expandCaptures(start, end int) string {
	by, _ := toString(m.L.Get(3))
	if strings.IndexByte(by, '%') < 0 {
		return by
	}
	var b strings.Builder
	for i := 0; i < len(by); i++ {
		if by[i] != '%' {
			b.WriteByte(by[i])
			continue
		}
		i++
		switch {
		case i == len(by):
			b.WriteByte(0)
		case by[i] == '0':
			b.WriteString(m.text[start:end])
		case by[i] < '0' || by[i] > '9':
			b.WriteByte(by[i])
		default:
			text, _ := toString(m.capture(int(by[i]-'1'), start, end))
			b.WriteString(text)
		}
	}
	return b.String()
}
