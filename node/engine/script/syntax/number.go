package syntax

import (
	"math"
	"strconv"
	"strings"
)

// ParseNumber parses a number as Lua 5.1 does with C's strtod: decimal or hexadecimal, with blanks around it, and also the words for infinity
// and NaN.
func ParseNumber(s string) (float64, bool) {
	s = strings.TrimFunc(s, func(r rune) bool { return r < 128 && isSpace(byte(r)) })
	digits := strings.TrimLeft(s, "+-")
	if digits == "" || len(s)-len(digits) > 1 {
		return 0, false
	}
	switch c := digits[0] | 0x20; {
	case c == 'n' || c == 'i':
		return parseSpecialFloat(s, digits)
	case digits[0] == '0' && len(digits) > 1 && digits[1]|0x20 == 'x':
		return parseHex(s, digits[2:])
	case strings.ContainsAny(digits, "_xXpPbBoO"):
		return 0, false // forms that only Go accepts
	}
	value, err := strconv.ParseFloat(s, 64)
	if err != nil && !math.IsInf(value, 0) { // a number beyond the range is not an error
		return 0, false
	}
	return value, true
}

func parseSpecialFloat(s, letters string) (float64, bool) {
	negative := s[0] == '-'
	switch strings.ToLower(letters) {
	case "inf", "infinity":
		if negative {
			return math.Inf(-1), true
		}
		return math.Inf(1), true
	case "nan":
		return math.Copysign(math.NaN(), map[bool]float64{true: -1, false: 1}[negative]), true
	}
	return 0, false
}

func parseHex(s, digits string) (float64, bool) {
	if digits == "" || strings.Contains(digits, "_") {
		return 0, false
	}
	if !strings.ContainsAny(digits, "pP") {
		s += "p0" // Go requires an exponent
	}
	value, err := strconv.ParseFloat(s, 64)
	if err != nil && !math.IsInf(value, 0) {
		return 0, false
	}
	return value, true
}
