package widget

import (
	"strings"
	"unicode"
)

// asciiReplacements has the characters of the screen's frames, pictures and signs, each with the ASCII character that replaces it.
const asciiReplacements = "─-━-═-╌-│|┃|‖|┌+┐+└+┘+┏+┓+┗+┛+├+┤+┬+┴+┼+╳X×x" +
	"▀'╔#╗#╚#╝#║#╤+╧+╟+╭+╮+╰+╯+╎:" +
	"█#■#░.▐|▌|▏|▁_▂_▃-▄-▅=▆=▇#" +
	"□o●O○o◐%◆*★*☆.✓+✗x⚠!⊘/•-·." +
	"▶>▸>›>→>◀<←<▲^↑^⇧^▼v↓v⇄=↻@↪>" +
	"≈~≠#–-—-…." + `“"”"‘'’'`

// ToASCII replaces everything but letters by ASCII characters of the same width. Some terminals draw other signs twice as wide, or have no UTF-8.
func ToASCII(view string) string {
	table := map[rune]rune{}
	pairs := []rune(asciiReplacements)
	for i := 0; i < len(pairs); i += 2 {
		table[pairs[i]] = pairs[i+1]
	}
	return strings.Map(func(r rune) rune {
		if r < unicode.MaxASCII {
			return r
		}
		if plain, ok := table[r]; ok {
			return plain
		}
		if unicode.In(r, unicode.Braille) { // the sign that turns while something runs
			return '*'
		}
		return r
	}, view)
}

// Finish returns a view as the terminal gets it: with no controls but line feeds and styles, and in ASCII if the theme
// asks for that. It can't tell a value's styles from the theme's, so escape other people's text before you lay it out.
func (t *Theme) Finish(view string) string {
	view = dropControls(view)
	if t.ASCII {
		return ToASCII(view)
	}
	return view
}
