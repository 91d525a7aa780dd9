// Package terminput hands a terminal's input to Bubble Tea in whole keys, mouse events, pastes and characters.
//
// Bubble Tea v1 reads 256 bytes at a time, and parses each read by itself. If a read ends within an escape sequence,
// the rest is typed as text. If it ends within a character, the character is lost. So every program reads through this
// package: [Open] is for a local terminal, and [FromStream] for SSH.
package terminput

import (
	"bytes"
	"errors"
	"time"
)

// Only bytes that are also a key by themselves have a timeout. The rest of any other sequence or character is sure to
// come, however slow the link is.
const (
	escTimeout = 50 * time.Millisecond // for the esc key, which must act at once
	altTimeout = 2 * time.Second       // for alt+[ and alt+O, which no screen uses
	noTimeout  = time.Duration(-1)
)

// ErrPasteTooLong reports that the Reader drops a paste, up to its end. Reading can continue.
var ErrPasteTooLong = errors.New("the paste is too long")

// source is where a Reader gets its bytes.
type source interface {
	// read returns the next bytes, or none if the timeout passes first. Bytes that already wait beat the timeout.
	read(timeout time.Duration) ([]byte, error)
	// stop makes read return io.EOF. It may be called during a read.
	stop()
}

// Reader holds back an incomplete escape sequence, paste or character. At the end of the input, it drops them.
// Only Close may be called concurrently.
type Reader struct {
	// MaxPasteBytes limits the text of a paste. Zero means no limit.
	MaxPasteBytes int

	source    source
	held      []byte // read from the source, and not yet returned by Next
	unread    []byte // returned by Next, and not yet by Read
	afterEsc  bool   // the last piece was an esc that nothing followed in time
	skipPaste bool   // held begins within a paste that is too long
}

// Read returns the next piece, or as much of it as fits. It never returns parts of two pieces.
func (r *Reader) Read(p []byte) (n int, err error) {
	if len(r.unread) == 0 {
		r.unread, err = r.Next()
	}
	n = copy(p, r.unread)
	r.unread = r.unread[n:]
	return n, err
}

// Close ends the reading. It doesn't close the terminal or stream.
func (r *Reader) Close() error {
	r.source.stop()
	return nil
}

// Next returns the next piece: one escape sequence, one paste with its marks, or a run of whole characters.
// Bubble Tea reads a piece correctly if it gets no other bytes in the same read.
func (r *Reader) Next() ([]byte, error) {
	if r.skipPaste {
		if _, err := r.finishPaste(); err != nil {
			return nil, err
		}
	}
	if r.afterEsc {
		if err := r.rejoinEsc(); err != nil {
			return nil, err
		}
	}
	for {
		next := scan(r.held)
		if next.isOpen {
			hasMore, err := r.fill(next.timeout)
			if err != nil {
				return nil, err
			}
			if hasMore {
				continue
			}
			r.afterEsc = len(r.held) == 1
		}
		if bytes.HasPrefix(r.held, pasteStart) {
			return r.finishPaste()
		}
		piece := r.take(next.size)
		if !next.isJunk {
			return piece, nil
		}
	}
}

// fill adds the source's next bytes to the held ones, and reports whether any came in time.
func (r *Reader) fill(timeout time.Duration) (bool, error) {
	more, err := r.source.read(timeout)
	r.held = append(r.held, more...)
	return len(more) > 0, err
}

func (r *Reader) take(n int) []byte {
	piece := r.held[:n:n]
	r.held = r.held[n:]
	return piece
}

// finishPaste reads up to the end of a paste, and returns the paste. It keeps little of a paste that it skips.
func (r *Reader) finishPaste() ([]byte, error) {
	for searched := 0; ; {
		at := bytes.Index(r.held[searched:], pasteEnd)
		hasEnd := at >= 0
		if hasEnd {
			searched += at
		} else {
			searched = max(0, len(r.held)-len(pasteEnd)+1) // the mark may have begun
		}
		isTooLong := r.MaxPasteBytes > 0 && searched-len(pasteStart) > r.MaxPasteBytes
		switch {
		case isTooLong && !r.skipPaste:
			r.skipPaste = true
			return nil, ErrPasteTooLong
		case hasEnd:
			r.skipPaste = false
			return r.take(searched + len(pasteEnd)), nil
		case r.skipPaste:
			r.take(searched)
			searched = 0
		}
		if _, err := r.fill(noTimeout); err != nil {
			return nil, err
		}
	}
}

// rejoinEsc handles a link that stalled just after a sequence's first byte. That byte has acted as the esc key, but the
// rest must not be typed as text. So it gets an esc again.
func (r *Reader) rejoinEsc() error {
	r.afterEsc = false
	for timeout := noTimeout; ; timeout = escTimeout {
		hasMore, err := r.fill(timeout)
		if !hasMore {
			return err
		}
		isTail, mayBeTail := matchTail(r.held)
		if isTail {
			r.held = append([]byte{esc}, r.held...)
		}
		if !mayBeTail {
			return nil
		}
	}
}
