package widget

import (
	"strings"
	"unicode/utf8"

	"github.com/charmbracelet/lipgloss"
	"github.com/charmbracelet/x/ansi"
)

// Width returns the number of terminal cells of s, without escape sequences.
func Width(s string) int { return ansi.StringWidth(s) }

// closingPunctuation has the closing marks that must not begin a line.
const closingPunctuation = "，。、；：？！）》」』】”’…％,.;:?!)]}%"

// openingPunctuation has the opening marks that must not end a line.
const openingPunctuation = "（《「『【“‘(["

// Wrap breaks every line of s to width cells. Latin text breaks at spaces, and Chinese between any two
// characters. The wrapped lines of a list item keep its indent. Escape sequences are kept and have no
// width.
func Wrap(s string, width int) string {
	var out []string
	for _, line := range strings.Split(s, "\n") {
		out = append(out, wrapLine(line, max(1, width))...)
	}
	return strings.Join(out, "\n")
}

// WrapLines is like Wrap but returns a slice of lines.
func WrapLines(s string, width int) []string { return strings.Split(Wrap(s, width), "\n") }

// WrapStyled is like WrapLines, and renders each line in a style.
func WrapStyled(style lipgloss.Style, s string, width int) []string {
	lines := WrapLines(s, width)
	for i := range lines {
		lines[i] = style.Render(lines[i])
	}
	return lines
}

// Indent puts prefix before the first line, and spaces of the same width before the others.
func Indent(prefix string, lines []string) (indented []string) {
	for _, line := range lines {
		indented = append(indented, prefix+line)
		prefix = strings.Repeat(" ", Width(prefix))
	}
	return indented
}

// MaxWidth returns the width of the widest line.
func MaxWidth(lines []string) (width int) {
	for _, line := range lines {
		width = max(width, Width(line))
	}
	return width
}

func wrapLine(line string, width int) []string {
	if Width(line) <= width {
		return []string{line}
	}
	indent := strings.Repeat(" ", hangingIndent(ansi.Strip(line), width))
	w := lineWrapper{width: width, indent: indent}
	var state byte
	for len(line) > 0 {
		seq, cells, n, next := ansi.DecodeSequence(line, state, nil)
		w.add(seq, cells)
		line, state = line[n:], next
	}
	return carryStyle(w.finish())
}

const resetStyle = "\x1b[0m"

// carryStyle ends the active style at the end of each line and restores it on the next, because lines are
// drawn separately, with frames between them.
func carryStyle(lines []string) []string {
	active := ""
	for i, line := range lines {
		begin := active
		var state byte
		for rest := line; len(rest) > 0; {
			seq, _, n, next := ansi.DecodeSequence(rest, state, nil)
			switch {
			case seq == resetStyle || seq == "\x1b[m":
				active = ""
			case strings.HasPrefix(seq, "\x1b[") && strings.HasSuffix(seq, "m"):
				active += seq
			}
			rest, state = rest[n:], next
		}
		lines[i] = begin + line
		if active != "" {
			lines[i] += resetStyle
		}
	}
	return lines
}

// hangingIndent returns where the text of a list item or quote starts, so that its wrapped lines align. It
// returns 0 if that is more than half the width.
func hangingIndent(plain string, width int) int {
	rest := strings.TrimLeft(plain, " ")
	n := len(plain) - len(rest)
	for _, mark := range []string{"• ", "| ", "│ ", "- ", "$ ", "> "} {
		if strings.HasPrefix(rest, mark) {
			n += Width(mark)
			break
		}
	}
	if digits := len(rest) - len(strings.TrimLeft(rest, "0123456789")); digits > 0 && strings.HasPrefix(rest[digits:], ". ") {
		n += digits + 2
	}
	if n > width/2 {
		return 0
	}
	return n
}

// lineWrapper wraps one line. word holds the text since the last place where a break is allowed.
type lineWrapper struct {
	width, lineCells, wordCells int
	indent                      string
	line, word                  strings.Builder
	lastWide, afterOpening      bool // whether the last character was wide, or an opening mark
	lines                       []string
}

func (w *lineWrapper) add(seq string, cells int) {
	if cells == 0 { // escape sequences and combining marks belong to the word
		w.word.WriteString(seq)
		return
	}
	r, _ := utf8.DecodeRuneInString(seq)
	joined := w.afterOpening || strings.ContainsRune(closingPunctuation, r)
	w.afterOpening = strings.ContainsRune(openingPunctuation, r)
	switch {
	case seq == " ":
		w.commitWord()
		w.addSpace(seq, cells)
	case (cells > 1 || w.lastWide) && !joined:
		w.commitWord()
		w.appendToWord(seq, cells)
	default:
		w.appendToWord(seq, cells)
	}
	w.lastWide = cells > 1
}

func (w *lineWrapper) appendToWord(seq string, cells int) {
	if w.wordCells+cells > w.width-len(w.indent) { // split a word that is longer than a line
		w.commitWord()
	}
	w.word.WriteString(seq)
	w.wordCells += cells
}

// addSpace adds a space. It drops a space that would begin a wrapped line or exceed the width.
func (w *lineWrapper) addSpace(seq string, cells int) {
	if w.lineCells+cells > w.width || w.lineCells == len(w.indent) && len(w.lines) > 0 {
		return
	}
	w.line.WriteString(seq)
	w.lineCells += cells
}

func (w *lineWrapper) commitWord() {
	if w.wordCells > 0 && w.lineCells+w.wordCells > w.width {
		w.breakLine()
	}
	w.line.WriteString(w.word.String())
	w.lineCells += w.wordCells
	w.word.Reset()
	w.wordCells = 0
}

func (w *lineWrapper) breakLine() {
	w.lines = append(w.lines, strings.TrimRight(w.line.String(), " "))
	w.line.Reset()
	w.line.WriteString(w.indent)
	w.lineCells = len(w.indent)
}

func (w *lineWrapper) finish() []string {
	w.commitWord()
	return append(w.lines, w.line.String())
}

// FitWidth makes s exactly width cells wide: it fills s with spaces, or cuts it and marks the cut.
func FitWidth(s string, width int) string {
	if width <= 0 {
		return ""
	}
	if w := Width(s); w <= width {
		return s + strings.Repeat(" ", width-w)
	}
	s = ansi.Truncate(s, width, "…")
	return s + strings.Repeat(" ", max(0, width-Width(s)))
}

// Truncate shortens s to at most width cells and marks the cut. It does not fill.
func Truncate(s string, width int) string {
	if width <= 0 {
		return ""
	}
	return ansi.Truncate(s, width, "…")
}

// Clip shortens plain text to n bytes and a mark. Unlike Truncate, it reads no further, and the result doesn't keep the
// rest in memory. So it suits data of any size.
func Clip(s string, n int) string {
	if len(s) <= n {
		return s
	}
	end := n
	for end > max(0, n-utf8.UTFMax) && !utf8.RuneStart(s[end]) {
		end--
	}
	return s[:end] + "…"
}

// FitBlock makes a block of exactly width × height cells.
func FitBlock(lines []string, width, height int) []string {
	out := make([]string, height)
	copy(out, lines)
	for i, line := range out {
		out[i] = FitWidth(line, width)
	}
	return out
}
