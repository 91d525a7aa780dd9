package terminput

import (
	"bytes"
	"strings"
	"time"
	"unicode/utf8"
)

const esc = '\x1b'

// The marks that a terminal puts around pasted text.
var (
	pasteStart = []byte("\x1b[200~")
	pasteEnd   = []byte("\x1b[201~")
)

const (
	// maxTextBytes is less than Bubble Tea's buffer. After a read that fills it, Bubble Tea waits for another one.
	maxTextBytes = 255
	// maxSequenceBytes is more than any key or mouse event needs.
	maxSequenceBytes = 64
	x10MouseBytes    = len("\x1b[Mbxy")
)

// extent says where the input's first piece ends.
type extent struct {
	size    int
	isJunk  bool          // a broken sequence, which Bubble Tea would type as text
	isOpen  bool          // more bytes may belong to the piece; size only counts if none come in time
	timeout time.Duration // for these bytes
}

// incomplete is the extent of bytes that mean nothing without the next ones.
var incomplete = extent{isOpen: true, timeout: noTimeout}

// scan finds the first piece of b.
func scan(b []byte) extent {
	switch {
	case !utf8.FullRune(b):
		return incomplete
	case b[0] != esc:
		return scanText(b)
	case len(b) == 1:
		return extent{size: 1, isOpen: true, timeout: escTimeout}
	case b[1] == esc:
		return scanDoubleEsc(b)
	case b[1] == '[':
		return scanCSI(b)
	case b[1] == 'O':
		return scanSS3(b)
	case !utf8.FullRune(b[1:]):
		return incomplete
	}
	_, size := utf8.DecodeRune(b[1:]) // a key with alt
	return extent{size: 1 + size}
}

func scanText(b []byte) extent {
	end := 0
	for utf8.FullRune(b[end:]) && b[end] != esc {
		_, size := utf8.DecodeRune(b[end:])
		if end+size > maxTextBytes {
			break
		}
		end += size
	}
	return extent{size: end}
}

// scanDoubleEsc tells alt with an arrow, as some terminals send it, from the esc key before something else.
func scanDoubleEsc(b []byte) extent {
	hasIntroducer := len(b) > 2 && isOneOf(b[2], "[O")
	switch {
	case len(b) == 2, len(b) == 3 && hasIntroducer:
		return extent{size: 1, isOpen: true, timeout: escTimeout}
	case hasIntroducer && isOneOf(b[3], "ABCD"):
		return extent{size: 4}
	}
	return extent{size: 1}
}

// scanSS3 scans ESC O and a letter: F1 to F4, or an arrow.
func scanSS3(b []byte) extent {
	switch {
	case len(b) == 2:
		return extent{size: 2, isOpen: true, timeout: altTimeout}
	case !isFinal(b[2]):
		return extent{size: 2}
	}
	return extent{size: 3, isJunk: !isOneOf(b[2], "ABCDPQRS")} // Bubble Tea knows no others
}

// scanCSI scans ESC [ with parameters and a final byte, and the sequences that break this rule.
func scanCSI(b []byte) extent {
	switch {
	case len(b) == 2:
		return extent{size: 2, isOpen: true, timeout: altTimeout}
	case b[2] == 'M' && len(b) < x10MouseBytes, b[2] == '[' && len(b) == 3:
		return incomplete
	case b[2] == 'M':
		return extent{size: x10MouseBytes}
	case b[2] == '[' && isOneOf(b[3], "ABCDE"): // F1 to F5 on Linux's console
		return extent{size: 4}
	case b[2] == 'O' && len(b) == 3: // the focus is lost, or an arrow follows
		return extent{size: 3, isOpen: true, timeout: altTimeout}
	case b[2] == 'O' && isOneOf(b[3], "ABCDabcd"):
		return extent{size: 4}
	}
	for i := 2; i < len(b); i++ {
		switch {
		case isFinal(b[i]):
			return extent{size: i + 1}
		case b[i] == '$' && b[2] != '?': // rxvt's keys with shift, of which Bubble Tea knows home and end
			return extent{size: i + 1, isJunk: i != 3 || !isOneOf(b[2], "78")}
		case b[i] < ' ' || b[i] > '?' || i == maxSequenceBytes:
			return extent{size: i, isJunk: true}
		}
	}
	return incomplete
}

func isFinal(c byte) bool { return c >= '@' && c <= '~' }

func isOneOf(c byte, set string) bool { return strings.IndexByte(set, c) >= 0 }

// matchTail reports whether b begins like a mouse event, a paste or an arrow without its esc, or still may. Nobody
// types these bytes in one burst.
func matchTail(b []byte) (isTail, mayBeTail bool) {
	for _, tail := range []string{"[<", "[200~", "[A", "[B", "[C", "[D"} {
		if bytes.HasPrefix(b, []byte(tail)) {
			return true, false
		}
		mayBeTail = mayBeTail || bytes.HasPrefix([]byte(tail), b)
	}
	return false, mayBeTail
}
