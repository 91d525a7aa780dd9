package play

import (
	"io"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"
)

const (
	maxTailBytes = 4096 // of a program's output, to find its last line in
	maxLineRunes = 100  // of that line, on the screen
	maxTailLines = 20   // in a report
)

// Tail is a writer that remembers the end of a program's output.
type Tail struct {
	to io.Writer // gets a copy; may be nil

	mu   sync.Mutex
	tail []byte
}

func (w *Tail) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.to != nil {
		_, _ = w.to.Write(b) // a full disk must not end the program
	}
	w.tail = append(w.tail, b...)
	w.tail = w.tail[max(0, len(w.tail)-maxTailBytes):]
	return len(b), nil
}

// lines returns the last whole lines, without colors. w may be nil.
func (w *Tail) lines() []string {
	if w == nil {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	lines := strings.FieldsFunc(escapePattern.ReplaceAllString(string(w.tail), ""), func(r rune) bool { return r == '\n' || r == '\r' })
	if len(w.tail) == maxTailBytes && len(lines) > 1 {
		lines = lines[1:]
	}
	return lines[max(0, len(lines)-maxTailLines):]
}

// lastLine returns the last line that shows anything, or "".
func (w *Tail) lastLine() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, line := range slices.Backward(strings.FieldsFunc(string(w.tail), func(r rune) bool { return r == '\n' || r == '\r' })) {
		if line = printable(line); line != "" {
			return line
		}
	}
	return ""
}

// escapePattern matches a terminal's escape sequences for colors, cursor movements, titles and links.
var escapePattern = regexp.MustCompile(`\x1b(\[[0-?]*[ -/]*[@-~]|\][^\a\x1b]*(\a|\x1b\\))`)

// printable returns the beginning of a line, without anything that a terminal would interpret.
func printable(line string) string {
	words := strings.FieldsFunc(escapePattern.ReplaceAllString(line, ""), func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) })
	runes := []rune(strings.Join(words, " "))
	if len(runes) > maxLineRunes {
		return string(runes[:maxLineRunes]) + "…"
	}
	return string(runes)
}
