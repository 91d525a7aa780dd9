package syntax

import (
	"fmt"
	"strings"
)

// Error is the error for a text that is not valid Lua. Its message is that of Lua 5.1.
type Error struct{ Text string }

func (e *Error) Error() string { return e.Text }

// lexer splits a text into tokens. It reports an error by a panic with an *Error, which Parse recovers.
type lexer struct {
	name string
	text string
	pos  int
	line int
}

// fail panics with an error at the current line. near may be "".
func (l *lexer) fail(message, near string) {
	text := fmt.Sprintf("%s:%d: %s", l.name, l.line, message)
	if near != "" {
		near, _, _ = strings.Cut(near, "\x00")
		text += " near '" + near + "'"
	}
	panic(&Error{text})
}

// peek returns the character i places further on, or -1 beyond the end.
func (l *lexer) peek(i int) int {
	if l.pos+i < len(l.text) {
		return int(l.text[l.pos+i])
	}
	return -1
}

func (l *lexer) next() token {
	for {
		switch c := l.peek(0); {
		case c < 0:
			return token{kind: tokEOF}
		case c == '\n' || c == '\r':
			l.skipNewline()
		case isSpace(byte(c)):
			l.pos++
		case c == '-' && l.peek(1) == '-':
			l.skipComment()
		case isDigit(c) || c == '.' && isDigit(l.peek(1)):
			return l.scanNumber()
		case isLetter(c):
			return l.scanWord()
		case c == '"' || c == '\'':
			return l.scanQuotedString()
		case c == '[':
			return l.scanBracket()
		default:
			return l.scanSymbol()
		}
	}
}

// skipNewline skips the end of a line: one character, or CR and LF in either order.
func (l *lexer) skipNewline() {
	first := l.text[l.pos]
	l.pos++
	if c := l.peek(0); (c == '\n' || c == '\r') && byte(c) != first {
		l.pos++
	}
	l.line++
}

func (l *lexer) skipComment() {
	l.pos += 2
	if l.peek(0) == '[' {
		if level := l.longBracketLevel(); level >= 0 {
			l.longString(level, "unfinished long comment")
			return
		}
	}
	for c := l.peek(0); c >= 0 && c != '\n' && c != '\r'; c = l.peek(0) {
		l.pos++
	}
}

// longBracketLevel returns the number of = between the two brackets that open a long string. It is negative if the second bracket is missing: -1 for
// a single bracket.
func (l *lexer) longBracketLevel() int {
	level := 0
	for l.peek(1+level) == '=' {
		level++
	}
	if l.peek(1+level) == '[' {
		return level
	}
	return -level - 1
}

func (l *lexer) scanBracket() token {
	from, level := l.pos, l.longBracketLevel()
	if level >= 0 {
		text := l.longString(level, "unfinished long string")
		return token{kind: tokString, str: text, raw: l.text[from:l.pos]}
	}
	if level == -1 {
		l.pos++
		return token{kind: '['}
	}
	l.fail("invalid long string delimiter", l.text[from:from-level])
	return token{}
}

// longString returns the text between long brackets. It leaves out a line end right after the opening brackets, and turns other line ends into
// LF.
func (l *lexer) longString(level int, unfinished string) string {
	from := l.pos
	l.pos += level + 2
	if c := l.peek(0); c == '\n' || c == '\r' {
		l.skipNewline()
	}
	var b strings.Builder
	closing := "]" + strings.Repeat("=", level) + "]"
	for {
		c := l.peek(0)
		switch {
		case c < 0:
			l.fail(unfinished, "<eof>")
		case c == '\n' || c == '\r':
			l.skipNewline()
			b.WriteByte('\n')
		case c == ']' && strings.HasPrefix(l.text[l.pos:], closing):
			l.pos += len(closing)
			return b.String()
		case c == '[' && level == 0 && l.peek(1) == '[':
			l.fail("nesting of [[...]] is deprecated", l.text[from:l.pos+1])
		default:
			b.WriteByte(byte(c))
			l.pos++
		}
	}
}

func (l *lexer) scanWord() token {
	from := l.pos
	for isLetter(l.peek(0)) || isDigit(l.peek(0)) {
		l.pos++
	}
	text := l.text[from:l.pos]
	if k, ok := reservedWords[text]; ok {
		return token{kind: k}
	}
	return token{kind: tokName, str: strings.Clone(text), raw: text} // compiled code must not keep the whole text alive
}

func (l *lexer) scanNumber() token {
	from := l.pos
	for isDigit(l.peek(0)) || l.peek(0) == '.' {
		l.pos++
	}
	if c := l.peek(0); c == 'e' || c == 'E' {
		l.pos++
		if c = l.peek(0); c == '+' || c == '-' {
			l.pos++
		}
	}
	for isLetter(l.peek(0)) || isDigit(l.peek(0)) {
		l.pos++
	}
	text := l.text[from:l.pos]
	value, ok := ParseNumber(text)
	if !ok {
		l.fail("malformed number", text)
	}
	return token{kind: tokNumber, num: value, raw: text}
}

func (l *lexer) scanSymbol() token {
	for _, k := range [...]tokenKind{tokDots, tokConcat, tokEqual, tokGreaterEqual, tokLessEqual, tokNotEqual} {
		if strings.HasPrefix(l.text[l.pos:], k.String()) {
			l.pos += len(k.String())
			return token{kind: k}
		}
	}
	l.pos++
	return token{kind: tokenKind(l.text[l.pos-1])}
}

var escapes = map[byte]byte{'a': '\a', 'b': '\b', 'f': '\f', 'n': '\n', 'r': '\r', 't': '\t', 'v': '\v'}

func (l *lexer) scanQuotedString() token {
	quote := l.peek(0)
	l.pos++
	b := []byte{byte(quote)} // kept as in Lua, where errors show the characters that escapes stand for
	for {
		c := l.peek(0)
		switch {
		case c == quote:
			l.pos++
			return token{kind: tokString, str: string(b[1:]), raw: string(append(b, byte(quote)))}
		case c < 0:
			l.fail("unfinished string", "<eof>")
		case c == '\n' || c == '\r':
			l.fail("unfinished string", string(b))
		case c == '\\':
			b = l.scanEscape(b)
		default:
			start := l.pos
			for c >= 0 && c != quote && c != '\n' && c != '\r' && c != '\\' {
				l.pos++
				c = l.peek(0)
			}
			b = append(b, l.text[start:l.pos]...)
		}
	}
}

func (l *lexer) scanEscape(b []byte) []byte {
	l.pos++
	c := l.peek(0)
	switch {
	case c < 0:
		return b // what follows finds the end
	case c == '\n' || c == '\r':
		l.skipNewline()
		return append(b, '\n')
	case !isDigit(c):
		l.pos++
		if e, ok := escapes[byte(c)]; ok {
			return append(b, e)
		}
		return append(b, byte(c))
	}
	value := 0
	for i := 0; i < 3 && isDigit(l.peek(0)); i++ {
		value = value*10 + l.peek(0) - '0'
		l.pos++
	}
	if value > 255 {
		l.fail("escape sequence too large", string(b))
	}
	return append(b, byte(value))
}

func isDigit(c int) bool { return c >= '0' && c <= '9' }

func isLetter(c int) bool { return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c == '_' }

func isSpace(c byte) bool { return c == ' ' || c >= '\t' && c <= '\r' }
