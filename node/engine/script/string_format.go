package script

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// stringFormat implements string.format, most of which is C's sprintf.
func (e *Engine) stringFormat(L *lua.LState) int {
	text := checkString(L, 1)
	var out []byte
	argument := 1
	for i := 0; i < len(text); i++ {
		if text[i] != '%' {
			out = append(out, text[i])
			continue
		}
		if i++; i < len(text) && text[i] == '%' {
			out = append(out, '%')
			continue
		}
		if argument++; argument > L.GetTop() {
			argError(L, argument, "no value")
		}
		length := formatSpecLen(L, text[i:])
		spec, conversion := text[i:i+length], byte(0)
		if i += length; i < len(text) {
			conversion = text[i]
		}
		out = appendFormatted(L, out, spec, conversion, argument)
		e.checkStringLen(L, len(out))
	}
	L.Push(lua.LString(out))
	return 1
}

// formatSpecLen returns the length of the flags, width and precision at the beginning of a conversion.
func formatSpecLen(L *lua.LState, text string) int {
	i := 0
	for i < len(text) && strings.IndexByte("-+ #0", text[i]) >= 0 {
		i++
	}
	if i > 5 {
		raiseError(L, "invalid format (repeated flags)")
	}
	digits := func() {
		for count := 0; count < 2 && i < len(text) && isDigit(text[i]); count++ {
			i++
		}
	}
	digits()
	if i < len(text) && text[i] == '.' {
		i++
		digits()
	}
	if i < len(text) && isDigit(text[i]) {
		raiseError(L, "invalid format (width or precision too long)")
	}
	return i
}

func isDigit(c byte) bool { return c >= '0' && c <= '9' }

func appendFormatted(L *lua.LState, out []byte, spec string, conversion byte, n int) []byte {
	switch conversion {
	case 'c':
		return append(out, cutAtNUL(padToWidth(string([]byte{byte(toCLong(checkNumber(L, n)))}), spec))...)
	case 'd', 'i':
		return fmt.Appendf(out, "%"+spec+"d", toCLong(checkNumber(L, n)))
	case 'o', 'u', 'x', 'X':
		if conversion == 'u' {
			conversion = 'd'
		}
		spec = strings.NewReplacer("+", "", " ", "").Replace(spec)
		return fmt.Appendf(out, "%"+spec+string(conversion), toCUnsignedLong(checkNumber(L, n)))
	case 'e', 'E', 'f', 'g', 'G':
		return appendFloat(out, spec, conversion, checkNumber(L, n))
	case 'q':
		return appendQuoted(out, checkString(L, n))
	case 's':
		s := checkString(L, n)
		if !strings.Contains(spec, ".") && len(s) >= 100 {
			return append(out, s...) // too long for a width to matter
		}
		s = cutAtNUL(s)
		if _, precision, found := strings.Cut(spec, "."); found {
			precision, _ := strconv.Atoi(precision)
			s = s[:min(precision, len(s))]
		}
		return append(out, padToWidth(s, spec)...)
	}
	option := "%"
	if conversion != 0 {
		option += string([]byte{conversion})
	}
	raiseError(L, "invalid option '"+option+"' to 'format'")
	return nil
}

// toCUnsignedLong converts a number to an unsigned long integer as C does. Numbers beyond a signed one keep their bits.
func toCUnsignedLong(f float64) uint64 {
	if f >= 1<<63 && f < 1<<64 {
		return uint64(f)
	}
	return uint64(toCLong(f))
}

func appendFloat(out []byte, spec string, conversion byte, f float64) []byte {
	if math.IsInf(f, 0) || f != f {
		text := string(appendNumber(nil, f, 1))
		if strings.Contains(spec, "+") && text[0] != '-' {
			text = "+" + text
		}
		if conversion < 'a' {
			text = strings.ToUpper(text)
		}
		return append(out, padToWidth(text, spec)...)
	}
	if !strings.Contains(spec, ".") {
		spec += ".6"
	} else if strings.HasSuffix(spec, ".") {
		spec += "0"
	}
	return fmt.Appendf(out, "%"+spec+string(conversion), f)
}

// padToWidth makes a text as wide as spec says, which has the flags and width of a conversion.
func padToWidth(text, spec string) string {
	width, _, _ := strings.Cut(spec, ".")
	left := strings.Contains(width, "-")
	wide, _ := strconv.Atoi(strings.TrimLeft(width, "-+ #0"))
	space := strings.Repeat(" ", max(wide-len(text), 0))
	if left {
		return text + space
	}
	return space + text
}

// appendQuoted appends a string in a form that Lua can read back.
func appendQuoted(out []byte, s string) []byte {
	out = append(out, '"')
	for _, c := range []byte(s) {
		switch c {
		case '"', '\\', '\n':
			out = append(out, '\\', c)
		case '\r':
			out = append(out, "\\r"...)
		case 0:
			out = append(out, "\\000"...)
		default:
			out = append(out, c)
		}
	}
	return append(out, '"')
}
