package data

import (
	"bytes"
	"errors"
	"math"
	"strconv"
	"strings"

	"redislab/node/engine/store"
	"redislab/node/redis/version"
)

// parseDouble reads a number as Redis reads scores and weights: the whole text, without leading blanks, no NaN, nothing too big
// or too small for a double.
func parseDouble(v version.Version, b []byte) (f float64, ok bool) {
	if n, ok := store.ParseInt(b); ok && n > -1<<53 && n < 1<<53 {
		return float64(n), true
	}
	f, exact, ok := strtod(string(b))
	exact = exact || f == 0 && v.Behaves(version.Redis88) && roundsToZero(b)
	return f, ok && exact && !math.IsNaN(f) && !refusesForm(v, b)
}

// roundsToZero reports whether Redis 8.8 takes a number that is too small for a double as 0. That depends on the power of ten of its last digit.
func roundsToZero(b []byte) bool {
	const lowestPower = -342
	digits, exponent, _ := strings.Cut(strings.ToLower(string(b)), "e")
	_, fraction, _ := strings.Cut(digits, ".")
	power, err := strconv.Atoi(exponent)
	return err == nil && power >= lowestPower+len(fraction)
}

// refusesForm reports whether a version refuses a number that C's strtod reads: Valkey 9.1 takes neither leading blanks nor hexadecimal digits.
func refusesForm(v version.Version, b []byte) bool {
	return v.Behaves(version.Valkey91) && bytes.ContainsAny(b, "xX \t\n\v\f\r")
}

// parseScoreBound reads a number as the ends of score intervals are read, like C's strtod: leading blanks are allowed, "" is 0, and
// the text ends at a zero byte.
func parseScoreBound(v version.Version, b []byte) (f float64, ok bool) {
	b, _, _ = bytes.Cut(b, []byte{0})
	if len(b) == 0 {
		return 0, true
	}
	f, _, ok = strtod(strings.TrimLeft(string(b), " \t\n\v\f\r"))
	return f, ok && !math.IsNaN(f) && !refusesForm(v, b)
}

// strtod is like C's. exact is false if the number was too big (f is infinite) or too small (f is 0).
func strtod(s string) (f float64, exact, ok bool) {
	decimal := isDecimal(s)
	if !decimal {
		t := strings.ToLower(strings.TrimLeft(s[:min(len(s), 1)], "+-") + s[min(len(s), 1):])
		switch {
		case t == "inf" || t == "infinity":
			return math.Inf(1 - 2*strings.Count(s[:1], "-")), true, true
		case !strings.HasPrefix(t, "0x") || strings.Contains(t, "_"):
			return 0, false, false
		case !strings.Contains(t, "p"):
			s += "p0"
		}
	}
	f, err := strconv.ParseFloat(s, 64)
	if err != nil {
		return f, false, errors.Is(err, strconv.ErrRange)
	}
	return f, f != 0 || isZero(s, decimal), true
}

// isZero reports whether a number that was read as 0 has no other digits.
func isZero(s string, decimal bool) bool {
	exponent := "pP"
	if decimal {
		exponent = "eE"
	}
	if at := strings.IndexAny(s, exponent); at >= 0 {
		s = s[:at]
	}
	return strings.Trim(s, "+-0.xX") == ""
}

// parseScoreRange reads the ends of an interval of scores. A leading "(" excludes an end.
func parseScoreRange(v version.Version, low, high []byte) (r store.ScoreRange, ok bool) {
	low, r.MinEx = bytes.CutPrefix(low, []byte("("))
	high, r.MaxEx = bytes.CutPrefix(high, []byte("("))
	if r.Min, ok = parseScoreBound(v, low); !ok {
		return r, false
	}
	r.Max, ok = parseScoreBound(v, high)
	return r, ok
}

// parseLexRange reads the ends of an interval of members: "-", "+", "[text" or "(text".
func parseLexRange(low, high []byte) (r store.LexRange, ok bool) {
	if r.Min, ok = parseLexBound(low); !ok {
		return r, false
	}
	r.Max, ok = parseLexBound(high)
	return r, ok
}

func parseLexBound(b []byte) (bound store.LexBound, ok bool) {
	if len(b) == 0 {
		return bound, false
	}
	alone := len(b) == 1 || b[1] == 0
	switch b[0] {
	case '-':
		return store.LexBound{Inf: -1}, alone
	case '+':
		return store.LexBound{Inf: 1}, alone
	case '(':
		return store.LexBound{Text: string(b[1:]), Ex: true}, true
	case '[':
		return store.LexBound{Text: string(b[1:])}, true
	}
	return bound, false
}
