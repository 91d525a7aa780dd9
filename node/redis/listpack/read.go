package listpack

import (
	"encoding/binary"
	"errors"
	"fmt"
)

// ErrMalformed is wrapped by all errors.
var ErrMalformed = errors.New("malformed listpack")

func malformed(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrMalformed, fmt.Sprintf(format, args...))
}

// Elements checks the header and the end of a listpack, and returns its elements for Read. count is how many there should be, -1 if the
// header does not say.
func Elements(p []byte) (elems []byte, count int, err error) {
	if len(p) < FirstPos+1 {
		return nil, 0, malformed("%d bytes are too few", len(p))
	}
	if n := binary.LittleEndian.Uint32(p); uint64(n) != uint64(len(p)) {
		return nil, 0, malformed("it says %d bytes and has %d", n, len(p))
	}
	if p[len(p)-1] != endMark {
		return nil, 0, malformed("no end mark")
	}
	count = int(binary.LittleEndian.Uint16(p[4:]))
	if count == unknownCount {
		count = -1
	}
	return p[FirstPos : len(p)-1], count, nil
}

// CheckCount compares the number of elements that were read with what Elements returned.
func CheckCount(want, got int) error {
	if want >= 0 && want != got {
		return malformed("it says %d elements and has %d", want, got)
	}
	return nil
}

// Read returns the first element in elems and the number of bytes it takes. elems may have any content.
func Read(elems []byte) (e Elem, size int, err error) {
	if e, size, err = decode(elems); err != nil {
		return e, 0, err
	}
	var room [5]byte
	want := appendBacklen(room[:0], size)
	if len(elems)-size < len(want) || string(elems[size:size+len(want)]) != string(want) {
		return e, 0, malformed("an element's length from behind is not that from before")
	}
	return e, size + len(want), nil
}

var errOverrun = malformed("an element runs over the end")

// decode returns the element at the start of p, and its length without the length at its end.
func decode(p []byte) (e Elem, size int, err error) {
	if len(p) == 0 {
		return e, 0, errOverrun
	}
	c := p[0]
	if c > encInt64 {
		return e, 0, malformed("no encoding begins with %#02x", c)
	}
	if c&0x80 == encUint7 {
		return Elem{Int: int64(c)}, 1, nil
	}
	if size = encodingSize(c); len(p) < size {
		return e, 0, errOverrun
	}
	switch {
	case c&0xe0 == encInt13:
		return Elem{Int: int64(int16(uint16(c)<<11|uint16(p[1])<<3)) >> 3}, size, nil
	case c == encInt16:
		return Elem{Int: int64(int16(binary.LittleEndian.Uint16(p[1:])))}, size, nil
	case c == encInt24:
		return Elem{Int: int64(int32(uint32(p[1])<<8|uint32(p[2])<<16|uint32(p[3])<<24) >> 8)}, size, nil
	case c == encInt32:
		return Elem{Int: int64(int32(binary.LittleEndian.Uint32(p[1:])))}, size, nil
	case c == encInt64:
		return Elem{Int: int64(binary.LittleEndian.Uint64(p[1:]))}, size, nil
	}
	n := textSize(p)
	if n > len(p)-size {
		return e, 0, errOverrun
	}
	return Elem{Text: p[size : size+n : size+n]}, size + n, nil
}

// encodingSize returns the length of an element's encoding without its text.
func encodingSize(c byte) int {
	switch {
	case c&0x80 == encUint7, c&0xc0 == encString6:
		return 1
	case c&0xe0 == encInt13, c&0xf0 == encString12:
		return 2
	}
	return [...]int{5, 3, 4, 5, 9}[c-encString32]
}

// textSize returns the length of an element's text, 0 for a number.
func textSize(p []byte) int {
	switch c := p[0]; {
	case c&0xc0 == encString6:
		return int(c & 0x3f)
	case c&0xf0 == encString12:
		return int(c&0x0f)<<8 | int(p[1])
	case c == encString32:
		return int(binary.LittleEndian.Uint32(p[1:]))
	}
	return 0
}

func encodedSize(p []byte) int { return encodingSize(p[0]) + textSize(p) }
