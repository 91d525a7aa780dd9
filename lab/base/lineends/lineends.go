// Package lineends reads files whose lines end in CR alone, as some exports and old editors write them. In any other
// file a CR stays, so that lines keep the numbers that grep gives them.
//
//	text, wasCROnly := lineends.ToLF("port 7001\rappendonly yes\r")
//
// The manual doesn't show this package's names, so it promises nothing.
package lineends

import (
	"bufio"
	"bytes"
	"io"
	"strings"
)

// headBytes is how much of a stream NewReader judges.
const headBytes = 64 << 10

// isCROnly ignores the line ends after the last line, since an editor or echo may have added an LF there.
func isCROnly(text []byte) bool {
	text = bytes.TrimRight(text, "\r\n")
	return bytes.Contains(text, []byte("\r")) && !bytes.Contains(text, []byte("\n"))
}

// ToLF returns text with LF for each line end if its lines end in CR alone, and otherwise unchanged.
func ToLF(text string) (_ string, wasCROnly bool) {
	if !isCROnly([]byte(text)) {
		return text, false
	}
	return strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text), true
}

// NewReader is like ToLF for a stream, which it judges by its beginning. If that ends in an error, r must repeat it.
func NewReader(r io.Reader) (_ io.Reader, wasCROnly bool) {
	in := bufio.NewReaderSize(r, headBytes)
	head, _ := in.Peek(headBytes) // the first Read after the head reports the error
	if !isCROnly(head) {
		return in, false
	}
	return &lfReader{in: in}, true
}

// lfReader turns CR and CR LF into LF.
type lfReader struct {
	in      io.Reader
	afterCR bool
}

func (r *lfReader) Read(p []byte) (int, error) {
	n, err := r.in.Read(p)
	kept := p[:0]
	for _, c := range p[:n] {
		switch {
		case c == '\r':
			kept = append(kept, '\n')
		case c != '\n' || !r.afterCR:
			kept = append(kept, c)
		}
		r.afterCR = c == '\r'
	}
	return len(kept), err
}
