package widget

import (
	"regexp"
	"strings"
	"unicode"
)

// Visible replaces control characters by spaces, so that somebody else's text cannot control a terminal.
func Visible(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, text)
}

var styleOrControl = regexp.MustCompile(`\x1b\[[0-9;:]*m|\p{Cc}`)

// OnlyStyles is like Visible, but keeps colours and other styles.
func OnlyStyles(line string) string {
	return styleOrControl.ReplaceAllStringFunc(strings.ToValidUTF8(line, " "), func(found string) string {
		if strings.HasSuffix(found, "m") {
			return found
		}
		return " "
	})
}
