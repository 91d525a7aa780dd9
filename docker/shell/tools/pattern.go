//go:build linux

package tools

import (
	"regexp"
	"strings"
)

// translate returns a basic or extended regular expression of POSIX in Go's syntax.
func translate(pattern string, extended bool) string {
	const swapped = "(){}|+?" // in a basic expression, these are operators only after a backslash
	var b strings.Builder
	for i := 0; i < len(pattern); i++ {
		switch c := pattern[i]; {
		case c == '[':
			class := bracket(pattern[i:])
			b.WriteString(strings.NewReplacer(`\t`, `\t`, `\n`, `\n`, `\r`, `\r`, `\`, `\\`).Replace(class))
			i += len(class) - 1
		case c == '\\' && i+1 < len(pattern):
			i++
			switch c = pattern[i]; {
			case c == '<' || c == '>':
				b.WriteString(`\b`)
			case !extended && strings.IndexByte(swapped, c) >= 0:
				b.WriteByte(c)
			default:
				b.Write([]byte{'\\', c})
			}
		case !extended && (strings.IndexByte(swapped, c) >= 0 || isLiteral(c, pattern[:i], pattern[i+1:])):
			b.Write([]byte{'\\', c})
		default:
			b.WriteByte(c)
		}
	}
	return b.String()
}

// isLiteral reports whether an operator of a basic expression stands where it is an ordinary character, like the $ in s/$PORT/6379/.
func isLiteral(c byte, before, after string) bool {
	first := before == "" || strings.HasSuffix(before, `\(`) || strings.HasSuffix(before, `\|`)
	last := after == "" || strings.HasPrefix(after, `\)`) || strings.HasPrefix(after, `\|`)
	return c == '^' && !first || c == '$' && !last || c == '*' && (first || before == "^")
}

// bracket returns the bracket expression that text begins with, or only the bracket if it is not closed.
func bracket(text string) string {
	if class := regexp.MustCompile(`^\[\^?\]?(\[:[a-z]+:\]|[^\]])*\]`).FindString(text); class != "" {
		return class
	}
	return "["
}

// compile compiles an expression in Go's syntax that prefers the longest match, as POSIX does.
func compile(pattern string, ignoreCase bool) (*regexp.Regexp, error) {
	if ignoreCase {
		pattern = "(?i)" + pattern
	}
	re, err := regexp.Compile(pattern)
	if err == nil {
		re.Longest()
	}
	return re, err
}
