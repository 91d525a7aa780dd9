package reading

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"redislab/lab/base/secret"
)

// StripControls replaces whatever could control a terminal or reorder text, and invalid UTF-8.
func StripControls(text string) string {
	return strings.Map(func(r rune) rune {
		if r < ' ' || r > '~' && unicode.In(r, unicode.Cc, unicode.Cf, unicode.Zl, unicode.Zp) {
			return ' '
		}
		return r
	}, text)
}

// secretPattern matches the words after which a line may hold a password, and the rest of the line.
var secretPattern = regexp.MustCompile(
	`(?i)(` + secret.Directives + `|rename-command|args beginning with|rediss?://|valkeys?://|` +
		`unknown command(?:\W+(?:config|client|cluster|sentinel|hello|select|info|keys|p?sync|replicaof|slaveof)['\x60])?).*`)

// mayHaveSecret is a cheap test that every match of secretPattern passes.
func mayHaveSecret(text string) bool {
	upper := strings.ToUpper(text)
	return slices.ContainsFunc([]string{"PASS", "AUTH", "COMMAND", "ARGS", "://"}, func(part string) bool {
		return strings.Contains(upper, part)
	})
}

func hasSecret(text string) bool { return mayHaveSecret(text) && secretPattern.MatchString(text) }

// Quotable returns a line as it may be shown. A line of an unknown form needs more care: see listWarnings.
func Quotable(text string) string {
	if text = StripControls(text); mayHaveSecret(text) {
		text = secretPattern.ReplaceAllString(text, "$1 "+secret.Hidden)
	}
	if len(text) > maxQuoteBytes {
		text = strings.ToValidUTF8(text[:maxQuoteBytes], "") + "…"
	}
	return text
}
