package data

import (
	"math"
	"strconv"
	"strings"

	"redislab/node/command"
	"redislab/node/store"
)

// lookupPattern finds the string that a BY or GET pattern names for an element: "#" is the element itself, otherwise the element
// replaces the first *, and "key*->field" names a field of a hash. It returns nil if there is none, and for a pattern without *.
func lookupPattern(c *command.Ctx, pattern string, elem []byte) *store.Object {
	if pattern == "#" {
		o := store.NewString(elem)
		return &o
	}
	prefix, rest, ok := strings.Cut(pattern, "*")
	if !ok {
		return nil
	}
	suffix, field, isHash := strings.Cut(rest, "->")
	if field == "" {
		suffix, isHash = rest, false
	}
	key := append(append([]byte(prefix), elem...), suffix...)
	o := c.DB.Get(key)
	if o == nil || !isHash {
		if o != nil && o.Kind() != store.KindString {
			return nil
		}
		return o
	}
	if o.Kind() != store.KindHash {
		return nil
	}
	value, ok := liveField(c, key, o, []byte(field))
	if !ok {
		return nil
	}
	text := store.NewString(value)
	return &text
}

// smallestNormal is DBL_MIN; strtod reports a range error for smaller numbers.
const smallestNormal = 0x1p-1022

// sortScore reads a number like C's strtod: leading blanks are allowed, "" is 0, the text ends at a zero byte, and hexadecimal
// and infinite numbers are allowed.
func sortScore(b []byte) (f float64, ok bool) {
	if n, ok := store.ParseInt(b); ok && len(b) < 16 {
		return float64(n), true // exact
	}
	s, _, _ := strings.Cut(string(b), "\x00")
	if s == "" {
		return 0, true
	}
	s = strings.TrimLeft(s, " \t\n\v\f\r")
	if strings.Contains(s, "_") {
		return 0, false
	}
	if t := strings.TrimLeft(s, "+-"); len(t) > 2 && t[0] == '0' && t[1]|0x20 == 'x' && !strings.ContainsAny(t, "pP") {
		s += "p0"
	}
	f, err := strconv.ParseFloat(s, 64)
	if err != nil || math.IsNaN(f) {
		return 0, false
	}
	if math.Abs(f) < smallestNormal && (f != 0 || strings.Trim(mantissaOf(s), "+-0.") != "") {
		return 0, false
	}
	return f, true
}

func mantissaOf(s string) string {
	if at := strings.IndexAny(s, "eEpP"); at >= 0 {
		s = s[:at]
	}
	return strings.TrimPrefix(strings.TrimLeft(strings.ToLower(s), "+-"), "0x")
}
