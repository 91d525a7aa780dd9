package widget

import (
	"regexp"
	"strings"
	"unicode"
)

// StripControls replaces control characters, line separators and invisible formatting such as U+202E by spaces, so that somebody else's text
// cannot control a terminal or reorder the text around it.
func StripControls(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Cc, unicode.Cf, unicode.Zl, unicode.Zp) {
			return ' '
		}
		return r
	}, text)
}

var styleOrControlPattern = regexp.MustCompile(`\x1b\[[0-9;:]*m|[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]`)

// StripControlsKeepStyles is like StripControls, but keeps colours and other styles.
func StripControlsKeepStyles(line string) string {
	return styleOrControlPattern.ReplaceAllStringFunc(strings.ToValidUTF8(line, " "), func(found string) string {
		if strings.HasSuffix(found, "m") {
			return found
		}
		if unicode.Is(unicode.Cf, []rune(found)[0]) { // it had no width, and the columns must stay where they are
			return ""
		}
		return " "
	})
}
