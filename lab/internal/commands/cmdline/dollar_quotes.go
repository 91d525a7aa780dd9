package cmdline

import (
	"regexp"
	"strconv"
	"strings"

	"redislab/node/resp"
)

// dollarQuoted matches the shell's $'…', with the escapes that unquoteDollar knows.
const dollarQuoted = `\$'(?:[^'\\]|\\[abenrt\\'"]|\\x[[:xdigit:]]{2})*'`

var dollarEscapePattern = regexp.MustCompile(`\\x..|\\.`)

// EscapeControls returns a line that has the same effect, with $'…' in place of raw control bytes and invalid UTF-8.
func EscapeControls(line string) string {
	line = partPattern.ReplaceAllStringFunc(line, func(part string) string {
		if hasControls(part) {
			return quoteDollar(unquote(part))
		}
		return part
	})
	blanks := strings.NewReplacer("\r", " ", "\f", " ", "\u2028", " ", "\u2029", " ") // these stand between words
	return resp.EscapeControls(blanks.Replace(line))
}

func hasControls(text string) bool { return resp.EscapeControls(text) != text }

func quoteDollar(word string) string {
	return "$'" + resp.EscapeControls(strings.NewReplacer(`\`, `\\`, "'", `\'`, "\n", `\n`).Replace(word)) + "'"
}

// unquoteDollar returns the bytes of a match of dollarQuoted.
func unquoteDollar(part string) string {
	return dollarEscapePattern.ReplaceAllStringFunc(part[len("$'"):len(part)-1], func(escape string) string {
		if escape[1] == 'x' {
			n, _ := strconv.ParseUint(escape[2:], 16, 8) // the pattern takes only hex digits
			return string([]byte{byte(n)})
		}
		if i := strings.IndexByte("abenrt", escape[1]); i >= 0 {
			return "\a\b\x1b\n\r\t"[i : i+1]
		}
		return escape[1:]
	})
}
