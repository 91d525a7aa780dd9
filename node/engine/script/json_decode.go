package script

import (
	"fmt"
	"strings"
	"unicode/utf8"

	lua "github.com/yuin/gopher-lua"

	"redislab/node/engine/script/syntax"
)

// jsonDecoder parses JSON. Its errors say what was expected and what was found, in the terms of Lua CJSON.
type jsonDecoder struct {
	*jsonSettings
	L     *lua.LState
	guard *resourceGuard
	text  string
	pos   int
	depth int

	tokenKind  string // the kind of the current token, or what is wrong with it
	tokenStart int
	tokenValue lua.LValue // of the token, if it has one
}

func (e *Engine) decodeJSON(L *lua.LState, s *jsonSettings) int {
	if L.GetTop() != 1 {
		argError(L, 1, "expected 1 argument")
	}
	d := jsonDecoder{jsonSettings: s, L: L, guard: &e.guard, text: checkString(L, 1)}
	if len(d.text) >= 2 && (d.text[0] == 0 || d.text[1] == 0) {
		raiseError(L, "JSON parser does not support UTF-16 or UTF-32")
	}
	d.nextToken()
	v := d.decodeValue()
	if d.nextToken(); d.tokenKind != "T_END" {
		d.fail("the end")
	}
	L.Push(v)
	return 1
}

func (d *jsonDecoder) fail(expected string) {
	raiseError(d.L, fmt.Sprintf("Expected %s but found %s at character %d", expected, d.tokenKind, d.tokenStart+1))
}

// peek returns the character i places further on. The text ends where it would end in C.
func (d *jsonDecoder) peek(i int) byte {
	if d.pos+i < len(d.text) {
		return d.text[d.pos+i]
	}
	return 0
}

var jsonSymbols = map[byte]string{
	'{': "T_OBJ_BEGIN", '}': "T_OBJ_END", '[': "T_ARR_BEGIN", ']': "T_ARR_END", ',': "T_COMMA", ':': "T_COLON",
}

func (d *jsonDecoder) nextToken() {
	d.guard.step(d.L) // a table takes fifty times the memory of its text
	for c := d.peek(0); c == ' ' || c == '\t' || c == '\n' || c == '\r'; c = d.peek(0) {
		d.pos++
	}
	d.tokenStart, d.tokenValue = d.pos, nil
	c := d.peek(0)
	if symbol := jsonSymbols[c]; symbol != "" {
		d.tokenKind = symbol
		d.pos++
		return
	}
	rest := d.text[d.pos:]
	switch {
	case c == 0:
		d.tokenKind = "T_END"
	case c == '"':
		d.scanString()
	case c == '-' || isDigit(c):
		if !d.decodeInvalid && isNonJSONNumber(rest) {
			d.tokenKind = "invalid number"
			return
		}
		d.scanNumber()
	case strings.HasPrefix(rest, "true"):
		d.setToken("T_BOOLEAN", lua.LTrue, 4)
	case strings.HasPrefix(rest, "false"):
		d.setToken("T_BOOLEAN", lua.LFalse, 5)
	case strings.HasPrefix(rest, "null"):
		d.setToken("T_NULL", d.null, 4)
	case d.decodeInvalid && strings.IndexByte("+iInN", c) >= 0 && isNonJSONNumber(rest):
		d.scanNumber()
	default:
		d.tokenKind = "invalid token"
	}
}

func (d *jsonDecoder) setToken(kind string, v lua.LValue, length int) {
	d.tokenKind, d.tokenValue = kind, v
	d.pos += length
}

// isNonJSONNumber reports whether a number has a form that C accepts and JSON does not.
func isNonJSONNumber(s string) bool {
	if s[0] == '+' {
		return true
	}
	s = strings.TrimPrefix(s, "-")
	if strings.HasPrefix(s, "0") {
		return len(s) > 1 && (s[1]|0x20 == 'x' || isDigit(s[1]))
	}
	word := strings.ToLower(s[:min(3, len(s))])
	return word == "inf" || word == "nan"
}

// scanNumber parses the longest text that is a number.
func (d *jsonDecoder) scanNumber() {
	rest := d.text[d.pos:]
	length := 0
	for length < len(rest) && (isDigit(rest[length]) || strings.IndexByte("+-.xXpP", rest[length]) >= 0 || rest[length]|0x20 >= 'a' && rest[length]|0x20 <= 'z') {
		length++
	}
	for ; length > 0; length-- {
		if value, ok := syntax.ParseNumber(rest[:length]); ok {
			d.setToken("T_NUMBER", lua.LNumber(value), length)
			return
		}
	}
	d.tokenKind = "invalid number"
}

var jsonUnescapes = map[byte]byte{'"': '"', '\\': '\\', '/': '/', 'b': '\b', 't': '\t', 'n': '\n', 'f': '\f', 'r': '\r'}

func (d *jsonDecoder) scanString() {
	var b strings.Builder
	d.pos++
	for {
		c := d.peek(0)
		switch c {
		case '"':
			d.setToken("T_STRING", lua.LString(b.String()), 1)
			return
		case 0:
			d.tokenKind, d.tokenStart = "unexpected end of string", d.pos
			return
		case '\\':
			if d.peek(1) == 'u' {
				if !d.scanUnicodeEscape(&b) {
					d.tokenKind, d.tokenStart = "invalid unicode escape code", d.pos
					return
				}
				continue
			}
			if c = jsonUnescapes[d.peek(1)]; c == 0 {
				d.tokenKind, d.tokenStart = "invalid escape code", d.pos
				return
			}
			d.pos++
		}
		b.WriteByte(c)
		d.pos++
	}
}

// scanUnicodeEscape parses \uXXXX, or two of them that make up one character.
func (d *jsonDecoder) scanUnicodeEscape(b *strings.Builder) bool {
	code, ok := d.parseHex4(2)
	if !ok {
		return false
	}
	length := 6
	if code&0xf800 == 0xd800 {
		low, ok := d.parseHex4(8)
		if code&0x400 != 0 || d.peek(6) != '\\' || d.peek(7) != 'u' || !ok || low&0xfc00 != 0xdc00 {
			return false
		}
		code = (code&0x3ff<<10 | low&0x3ff) + 0x10000
		length = 12
	}
	b.Write(utf8.AppendRune(nil, code))
	d.pos += length
	return true
}

func (d *jsonDecoder) parseHex4(i int) (code rune, ok bool) {
	for ; i%6 != 0; i++ {
		c := d.peek(i) | 0x20
		switch {
		case c >= '0' && c <= '9' && isDigit(d.peek(i)):
			code = code<<4 | rune(c-'0')
		case c >= 'a' && c <= 'f':
			code = code<<4 | rune(c-'a'+10)
		default:
			return 0, false
		}
	}
	return code, true
}

// decodeValue returns the value that begins with the current token.
func (d *jsonDecoder) decodeValue() lua.LValue {
	switch {
	case d.tokenValue != nil:
		return d.tokenValue
	case d.tokenKind == "T_OBJ_BEGIN":
		return d.decodeObject()
	case d.tokenKind == "T_ARR_BEGIN":
		return d.decodeArray()
	}
	d.fail("value")
	return nil
}

func (d *jsonDecoder) descend() *lua.LTable {
	if d.depth++; d.depth > d.maxDecodeDepth || d.depth > maxJSONDepth {
		raiseError(d.L, fmt.Sprintf("Found too many nested data structures (%d) at character %d", d.depth, d.pos))
	}
	return &lua.LTable{Metatable: lua.LNil}
}

func (d *jsonDecoder) decodeObject() lua.LValue {
	t := d.descend()
	d.nextToken()
	for d.tokenKind != "T_OBJ_END" {
		if d.tokenKind != "T_STRING" {
			d.fail("object key string")
		}
		key := d.tokenValue
		if d.nextToken(); d.tokenKind != "T_COLON" {
			d.fail("colon")
		}
		d.nextToken()
		t.RawSet(key, d.decodeValue())
		if d.nextItem("T_OBJ_END", "comma or object end") && d.tokenKind == "T_OBJ_END" {
			d.fail("object key string")
		}
	}
	d.depth--
	return t
}

func (d *jsonDecoder) decodeArray() lua.LValue {
	t := d.descend()
	if d.marksArrays {
		t.Metatable = singleFieldTable(arrayMark, lua.LTrue)
	}
	d.nextToken()
	for i := 1; d.tokenKind != "T_ARR_END"; i++ {
		t.RawSetInt(i, d.decodeValue())
		if d.nextItem("T_ARR_END", "comma or array end") && d.tokenKind == "T_ARR_END" {
			d.fail("value")
		}
	}
	d.depth--
	return t
}

// nextItem moves to the token after a comma. At the end it returns false and does not move on.
func (d *jsonDecoder) nextItem(end, expected string) bool {
	if d.nextToken(); d.tokenKind == end {
		return false
	}
	if d.tokenKind != "T_COMMA" {
		d.fail(expected)
	}
	d.nextToken()
	return true
}
