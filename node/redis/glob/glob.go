// Package glob matches names against the patterns of KEYS, SCAN, PSUBSCRIBE and CONFIG GET: * matches any sequence of bytes, ? matches one byte,
// [a-c] and [^a-c] are character classes, and \ escapes the next byte.
//
//	glob.Match("user:[0-9]*", "user:17", false) // true
//
// The manual doesn't show this package's names, so it promises nothing.
package glob

import "strings"

// Match reports whether text matches pattern. Odd patterns, such as one with an unclosed "[", behave as in Redis. With fold, the case of
// ASCII letters does not matter.
//
// Each part of a pattern except * matches one byte, so only the last * must be tried again at another position. The text after it, up to
// the next special character, is searched for as a whole, because no other position can match.
func Match(pattern, text string, fold bool) bool {
	if text == "" {
		return pattern == "" // not even "*" fits the empty text
	}
	p, s := pattern, text
	afterStar, retry := "", "" // the pattern after the last *, and the text after the position where it was last tried
	starred, literal := false, ""
	for s != "" {
		switch {
		case p == "":
		case p[0] == '*':
			for p != "" && p[0] == '*' {
				p = p[1:]
			}
			if p == "" {
				return true
			}
			starred, afterStar, retry, literal = true, p, s, literalPrefix(p, fold)
		case p[0] == s[0] && !isSpecial(p[0]):
			i := 1
			for i < len(p) && i < len(s) && p[i] == s[i] && !isSpecial(p[i]) {
				i++
			}
			p, s = p[i:], s[i:]
			continue
		default:
			if rest, ok := matchOneChar(p, s[0], fold); ok {
				p, s = rest, s[1:]
				continue
			}
		}
		at := strings.Index(retry, literal)
		if !starred || retry == "" || at < 0 {
			return false
		}
		p, s, retry = afterStar[len(literal):], retry[at+len(literal):], retry[at+1:]
	}
	return strings.TrimLeft(p, "*") == ""
}

func isSpecial(c byte) bool { return c == '*' || c == '?' || c == '[' || c == '\\' }

// literalPrefix returns the beginning of p that stands only for itself.
func literalPrefix(p string, fold bool) string {
	end := 0
	for !fold && end < len(p) && !isSpecial(p[end]) {
		end++
	}
	return p[:end]
}

// matchOneChar matches c against the first part of p, which must not be a *, and returns the rest of the pattern.
func matchOneChar(p string, c byte, fold bool) (rest string, ok bool) {
	switch {
	case p == "":
		return "", false
	case p[0] == '?':
		return p[1:], true
	case p[0] == '[':
		return matchClass(p[1:], c, fold)
	case p[0] == '\\' && len(p) >= 2:
		p = p[1:]
	}
	return p[1:], lowerIfFold(p[0], fold) == lowerIfFold(c, fold)
}

// matchClass matches c against a class whose "[" has been read, and returns the pattern after its "]".
func matchClass(p string, c byte, fold bool) (rest string, ok bool) {
	not := p != "" && p[0] == '^'
	if not {
		p = p[1:]
	}
	in := false
	for ; p != "" && p[0] != ']'; p = p[1:] {
		switch {
		case p[0] == '\\' && len(p) >= 2:
			p = p[1:]
			in = in || p[0] == c // here the case matters, as in Redis
		case len(p) >= 3 && p[1] == '-':
			from, to := lowerIfFold(min(p[0], p[2]), fold), lowerIfFold(max(p[0], p[2]), fold)
			in = in || lowerIfFold(c, fold) >= from && lowerIfFold(c, fold) <= to
			p = p[2:]
		default:
			in = in || lowerIfFold(p[0], fold) == lowerIfFold(c, fold)
		}
	}
	return strings.TrimPrefix(p, "]"), in != not
}

func lowerIfFold(c byte, fold bool) byte {
	if fold && c >= 'A' && c <= 'Z' {
		return c | 0x20
	}
	return c
}
