package widget

import (
	"regexp"
	"strings"
	"unicode"

	"github.com/charmbracelet/x/ansi"

	"redislab/node/resp"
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

// dropControls removes all controls from a view but line feeds and styles. A whole escape sequence goes at once, since
// the layout has given it no width.
func dropControls(view string) string {
	if !hasControls(view) {
		return view
	}
	lines := strings.Split(view, "\n") // a sequence without an end must not swallow the next lines
	for i, line := range lines {
		var kept strings.Builder
		for line != "" {
			part, _, n, _ := ansi.DecodeSequence(line, ansi.NormalState, nil)
			if !hasControls(part) {
				kept.WriteString(part)
			}
			line = line[max(n, 1):]
		}
		lines[i] = kept.String()
	}
	return strings.Join(lines, "\n")
}

// hasControls reports whether a view has controls other than tabs, line feeds and styles. It runs for every frame.
func hasControls(view string) bool {
	for {
		text, rest, hasEscape := strings.Cut(view, "\x1b")
		if resp.EscapeControls(text) != text {
			return true
		}
		if !hasEscape {
			return false
		}
		parameters, isCSI := strings.CutPrefix(rest, "[")
		after, isStyle := strings.CutPrefix(strings.TrimLeft(parameters, "0123456789;:"), "m")
		if !isCSI || !isStyle {
			return true
		}
		view = after
	}
}
