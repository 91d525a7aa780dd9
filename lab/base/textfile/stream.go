package textfile

import (
	"bufio"
	"encoding/binary"
	"io"
	"unicode/utf16"
	"unicode/utf8"
)

// NewReader returns the text of r in UTF-8, for input that is too large for [Decode]. It judges the encoding by the first bytes. Unlike
// Decode, it passes on line ends, byte order marks and invalid bytes, since a log with one damaged line is still of use.
func NewReader(r io.Reader) io.Reader {
	in := bufio.NewReader(r)
	head, _ := in.Peek(512) // the first Read reports the error
	if order := utf16ByteOrder(head); order != nil {
		return &utf16Reader{in: in, order: order}
	}
	return in
}

type utf16Reader struct {
	in      *bufio.Reader
	order   binary.ByteOrder
	decoded []byte // not returned yet
}

func (u *utf16Reader) Read(p []byte) (int, error) {
	for len(u.decoded) == 0 {
		data, err := u.in.Peek(u.in.Size())
		if len(data) < 2 {
			return 0, err
		}
		used := 0
		u.decoded = make([]byte, 0, len(data))
		for ; used+4 <= len(data) || err != nil && used+2 <= len(data); used += 2 { // a pair must not be split
			r := rune(u.order.Uint16(data[used:]))
			if utf16.IsSurrogate(r) && used+4 <= len(data) {
				if pair := utf16.DecodeRune(r, rune(u.order.Uint16(data[used+2:]))); pair != utf8.RuneError {
					r, used = pair, used+2
				}
			}
			u.decoded = utf8.AppendRune(u.decoded, r)
		}
		_, _ = u.in.Discard(used) // these bytes are buffered
	}
	n := copy(p, u.decoded)
	u.decoded = u.decoded[n:]
	return n, nil
}
