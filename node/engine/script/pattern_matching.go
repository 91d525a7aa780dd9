package script

import (
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// patternMatcher matches a text against a pattern, as described in the manual of Lua 5.1 (section 5.4.1).
type patternMatcher struct {
	L     *lua.LState
	guard *resourceGuard
	text  string

	pattern  string
	captures []captureSpan
	depth    int
}

// captureSpan is a capture. Its length is negative while it is open, and if it captures a position.
type captureSpan struct{ start, length int }

const (
	openCapture     = -1
	positionCapture = -2

	maxCaptures     = 32
	maxPatternDepth = 200_000 // a pattern that nests deeper would exhaust the process's stack
)

// match returns the end of a match that begins at s in the text and at p in the pattern, or -1 if there is none.
func (m *patternMatcher) match(s, p int) int {
	if m.depth++; m.depth > maxPatternDepth {
		raiseError(m.L, "pattern too complex")
	}
	defer func() { m.depth-- }()
	for p < len(m.pattern) {
		m.step()
		switch c := m.pattern[p]; {
		case c == '(' && p+1 < len(m.pattern) && m.pattern[p+1] == ')':
			return m.startCapture(s, p+2, positionCapture)
		case c == '(':
			return m.startCapture(s, p+1, openCapture)
		case c == ')':
			return m.endCapture(s, p+1)
		case c == '$' && p+1 == len(m.pattern):
			if s == len(m.text) {
				return s
			}
			return -1
		case c == '%' && p+1 < len(m.pattern) && strings.IndexByte("bf0123456789", m.pattern[p+1]) >= 0:
			if s, p = m.matchSpecial(s, p+1); s < 0 {
				return -1
			}
			continue
		}
		end := m.classEnd(p)
		here := s < len(m.text) && m.matchChar(m.text[s], p, end)
		repetition := byte(0)
		if end < len(m.pattern) {
			repetition = m.pattern[end]
		}
		switch repetition {
		case '?':
			if here {
				if found := m.match(s+1, end+1); found >= 0 {
					return found
				}
			}
			p = end + 1
		case '*':
			return m.matchGreedy(s, p, end, 0)
		case '+':
			return m.matchGreedy(s, p, end, 1)
		case '-':
			return m.matchLazy(s, p, end)
		default:
			if !here {
				return -1
			}
			s, p = s+1, end
		}
	}
	return s
}

// step lets a script be ended whose match would take forever.
func (m *patternMatcher) step() { m.guard.step(m.L) }

func (m *patternMatcher) startCapture(s, p, length int) int {
	if len(m.captures) >= maxCaptures {
		raiseError(m.L, "too many captures")
	}
	m.captures = append(m.captures, captureSpan{s, length})
	end := m.match(s, p)
	if end < 0 {
		m.captures = m.captures[:len(m.captures)-1]
	}
	return end
}

func (m *patternMatcher) endCapture(s, p int) int {
	i := len(m.captures) - 1
	for i >= 0 && m.captures[i].length != openCapture {
		i--
	}
	if i < 0 {
		raiseError(m.L, "invalid pattern capture")
	}
	m.captures[i].length = s - m.captures[i].start
	end := m.match(s, p)
	if end < 0 {
		m.captures[i].length = openCapture
	}
	return end
}

// matchSpecial handles %b, %f and %1 to %9. p is after the percent sign. It returns the new positions in the text and in the pattern.
func (m *patternMatcher) matchSpecial(s, p int) (int, int) {
	switch c := m.pattern[p]; c {
	case 'b':
		return m.matchBalanced(s, p+1), p + 3
	case 'f':
		if p++; p >= len(m.pattern) || m.pattern[p] != '[' {
			raiseError(m.L, "missing '[' after '%f' in pattern")
		}
		end := m.classEnd(p)
		before, after := byte(0), byte(0)
		if s > 0 {
			before = m.text[s-1]
		}
		if s < len(m.text) {
			after = m.text[s]
		}
		if m.inSet(before, p, end-1) || !m.inSet(after, p, end-1) {
			return -1, 0
		}
		return s, end
	default:
		i := int(c) - '1'
		if i < 0 || i >= len(m.captures) || m.captures[i].length == openCapture {
			raiseError(m.L, "invalid capture index")
		}
		known := m.captures[i]
		if known.length < 0 || !strings.HasPrefix(m.text[s:], m.text[known.start:known.start+known.length]) {
			return -1, 0
		}
		return s + known.length, p + 1
	}
}

func (m *patternMatcher) matchBalanced(s, p int) int {
	if p+1 >= len(m.pattern) {
		raiseError(m.L, "unbalanced pattern")
	}
	if s >= len(m.text) || m.text[s] != m.pattern[p] {
		return -1
	}
	depth := 1
	for i := s + 1; i < len(m.text); i++ {
		m.step()
		switch m.text[i] {
		case m.pattern[p+1]:
			if depth--; depth == 0 {
				return i + 1
			}
		case m.pattern[p]:
			depth++
		}
	}
	return -1
}

func (m *patternMatcher) matchGreedy(s, p, end, least int) int {
	count := 0
	for s+count < len(m.text) && m.matchChar(m.text[s+count], p, end) {
		m.step()
		count++
	}
	for ; count >= least; count-- {
		m.step()
		if found := m.match(s+count, end+1); found >= 0 {
			return found
		}
	}
	return -1
}

func (m *patternMatcher) matchLazy(s, p, end int) int {
	for {
		if found := m.match(s, end+1); found >= 0 {
			return found
		}
		if s >= len(m.text) || !m.matchChar(m.text[s], p, end) {
			return -1
		}
		s++
	}
}

// classEnd returns the end of the character or class at p in the pattern.
func (m *patternMatcher) classEnd(p int) int {
	c := m.pattern[p]
	p++
	switch c {
	case '%':
		if p == len(m.pattern) {
			raiseError(m.L, "malformed pattern (ends with '%')")
		}
		return p + 1
	case '[':
		if p < len(m.pattern) && m.pattern[p] == '^' {
			p++
		}
		for first := true; first || p >= len(m.pattern) || m.pattern[p] != ']'; first = false {
			if p == len(m.pattern) {
				raiseError(m.L, "malformed pattern (missing ']')")
			}
			p++
			if m.pattern[p-1] == '%' && p < len(m.pattern) {
				p++
			}
		}
		return p + 1
	}
	return p
}

func (m *patternMatcher) matchChar(c byte, p, end int) bool {
	switch m.pattern[p] {
	case '.':
		return true
	case '%':
		return inClass(c, m.pattern[p+1])
	case '[':
		return m.inSet(c, p, end-1)
	}
	return m.pattern[p] == c
}

// inSet reports whether a character is in the set between the brackets at p and last.
func (m *patternMatcher) inSet(c byte, p, last int) bool {
	found := true
	if m.pattern[p+1] == '^' {
		found = false
		p++
	}
	for p++; p < last; p++ {
		switch {
		case m.pattern[p] == '%':
			p++
			if inClass(c, m.pattern[p]) {
				return found
			}
		case m.pattern[p+1] == '-' && p+2 < last:
			if m.pattern[p] <= c && c <= m.pattern[p+2] {
				return found
			}
			p += 2
		case m.pattern[p] == c:
			return found
		}
	}
	return !found
}

func inClass(c, class byte) bool {
	lower := c|0x20 >= 'a' && c|0x20 <= 'z'
	digit := c >= '0' && c <= '9'
	in := false
	switch class | 0x20 {
	case 'a':
		in = lower
	case 'c':
		in = c < 32 || c == 127
	case 'd':
		in = digit
	case 'l':
		in = c >= 'a' && c <= 'z'
	case 'p':
		in = c > 32 && c < 127 && !lower && !digit
	case 's':
		in = c == ' ' || c >= 9 && c <= 13
	case 'u':
		in = c >= 'A' && c <= 'Z'
	case 'w':
		in = lower || digit
	case 'x':
		in = digit || c|0x20 >= 'a' && c|0x20 <= 'f'
	case 'z':
		in = c == 0
	default:
		return class == c
	}
	return in != (class < 'a') // a capital letter stands for all other characters
}

// capture returns a capture. If there are none, the first one is the whole match.
func (m *patternMatcher) capture(i, start, end int) lua.LValue {
	if i >= len(m.captures) {
		if i != 0 {
			raiseError(m.L, "invalid capture index")
		}
		return copySubstring(m.text[start:end])
	}
	switch c := m.captures[i]; c.length {
	case openCapture:
		raiseError(m.L, "unfinished capture")
	case positionCapture:
		return lua.LNumber(c.start + 1)
	default:
		return copySubstring(m.text[c.start : c.start+c.length])
	}
	return lua.LNil
}

// pushCaptures pushes all captures and returns their number. If there are none, it pushes the whole match, unless start is negative.
func (m *patternMatcher) pushCaptures(start, end int) int {
	count := len(m.captures)
	if count == 0 && start >= 0 {
		count = 1
	}
	for i := range count {
		m.L.Push(m.capture(i, start, end))
	}
	return count
}
