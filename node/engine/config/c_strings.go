package config

import (
	"math"
	"strings"

	"redislab/node/resp"
)

// joinQuoted joins words so that resp.SplitArgs can split them again, with quotes only around those that need them.
func joinQuoted(words []string) string {
	out := make([]string, len(words))
	for i, w := range words {
		odd := func(r rune) bool { return r <= ' ' || r > '~' || r == '"' || r == '\'' }
		if out[i] = w; w == "" || strings.ContainsFunc(w, odd) {
			out[i] = resp.Quote(w)
		}
	}
	return strings.Join(out, " ")
}

// parseStrictInt reads an integer as strictly as Redis reads its own: no blanks, no plus, no leading zeros, no "-0".
func parseStrictInt(s string) (int64, bool) {
	digits := strings.TrimPrefix(s, "-")
	if digits == "" || digits[0] == '0' && s != "0" || strings.Trim(digits, "0123456789") != "" {
		return 0, false
	}
	v, _, over := parseCInt(s, 10)
	return v, !over
}

// parseCInt is like strtoll(3): it reads leading blanks, a sign and digits. over means that the value was limited to int64's range.
// Like the original it reads "" as 0 with nothing left over.
func parseCInt(s string, base uint64) (v int64, rest string, over bool) {
	s = cutAtNUL(s)
	t := s
	for t != "" && isSpace(t[0]) {
		t = t[1:]
	}
	negative := t != "" && t[0] == '-'
	if t != "" && (t[0] == '-' || t[0] == '+') {
		t = t[1:]
	}
	u, tail, over := parseLeadingDigits(t, base)
	if len(tail) == len(t) {
		return 0, s, false
	}
	limit := uint64(math.MaxInt64)
	if negative {
		limit++
	}
	if over || u > limit {
		u, over = limit, true
	}
	if negative {
		return -int64(u), tail, over
	}
	return int64(u), tail, over
}

// parseLeadingDigits reads the number that s starts with. A value beyond uint64 is limited to its maximum.
func parseLeadingDigits(s string, base uint64) (u uint64, rest string, over bool) {
	for s != "" && s[0] >= '0' && uint64(s[0]-'0') < base {
		d := uint64(s[0] - '0')
		if u > (math.MaxUint64-d)/base {
			u, over = math.MaxUint64, true
		} else if !over {
			u = u*base + d
		}
		s = s[1:]
	}
	return u, s, over
}

// cutAtNUL cuts s at the first NUL, where Redis's C strings end.
func cutAtNUL(s string) string {
	s, _, _ = strings.Cut(s, "\x00")
	return s
}

func isSpace(c byte) bool { return c == ' ' || '\t' <= c && c <= '\r' }

func lowerASCIIByte(c byte) byte {
	if 'A' <= c && c <= 'Z' {
		return c + 'a' - 'A'
	}
	return c
}

// lowerASCII folds ASCII only, like tolower(3) in the C locale.
func lowerASCII(s string) string {
	for i := range len(s) {
		if 'A' <= s[i] && s[i] <= 'Z' {
			b := []byte(s)
			for j := range b {
				b[j] = lowerASCIIByte(b[j])
			}
			return string(b)
		}
	}
	return s
}
