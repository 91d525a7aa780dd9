// Package listpack reads and writes Redis's listpack, which packs strings and numbers into one block of memory. Each element's length is stored both
// before and after it, so a listpack can be traversed in either direction. RDB files store small hashes, sorted sets and lists this way, and streams
// use the format in memory too.
//
//	p := listpack.Begin(nil)
//	p = listpack.Append(p, []byte("colour"))
//	p = listpack.AppendInt(p, 7)
//	p = listpack.Finish(p, 0, 2)
//	for at := listpack.FirstPos; at < listpack.EndPos(p); {
//		var e listpack.Elem
//		e, at = listpack.At(p, at)
//		fmt.Println(string(e.Append(nil)))
//	}
//
// The manual doesn't show this package's names, so it promises nothing.
package listpack

import (
	"encoding/binary"
	"math"
	"strconv"
)

// The layout of a listpack: total bytes (4), number of elements (2; unknownCount if there are too many), the elements, and endMark. An element
// is its encoding with its data, followed by the length of that, written so that it can be read from the end.
const (
	FirstPos = 6 // position of the first element

	unknownCount = math.MaxUint16
	endMark      = 0xff

	encUint7    = 0x00 // 0xxxxxxx
	encString6  = 0x80 // 10xxxxxx
	encInt13    = 0xc0 // 110xxxxx xxxxxxxx
	encString12 = 0xe0 // 1110xxxx xxxxxxxx
	encString32 = 0xf0 // and four bytes of length
	encInt16    = 0xf1
	encInt24    = 0xf2
	encInt32    = 0xf3
	encInt64    = 0xf4
)

// Begin starts a listpack at the end of dst. Finish must be called after the last element.
func Begin(dst []byte) []byte { return append(dst, make([]byte, FirstPos)...) }

// Finish completes the listpack that begins at start and has count elements.
func Finish(dst []byte, start, count int) []byte {
	dst = append(dst, endMark)
	setHeader(dst[start:], count)
	return dst
}

func setHeader(p []byte, count int) {
	binary.LittleEndian.PutUint32(p, uint32(len(p)))
	binary.LittleEndian.PutUint16(p[4:], uint16(min(count, unknownCount)))
}

// Append appends an element, as a number if it is one.
func Append(dst, elem []byte) []byte {
	if n, ok := ParseInt(elem); ok {
		return AppendInt(dst, n)
	}
	start := len(dst)
	switch n := len(elem); {
	case n < 1<<6:
		dst = append(dst, encString6|byte(n))
	case n < 1<<12:
		dst = append(dst, encString12|byte(n>>8), byte(n))
	default:
		dst = binary.LittleEndian.AppendUint32(append(dst, encString32), uint32(n))
	}
	dst = append(dst, elem...)
	return appendBacklen(dst, len(dst)-start)
}

// AppendInt appends a number in the shortest form.
func AppendInt(dst []byte, n int64) []byte {
	u := uint64(n)
	switch {
	case n >= 0 && n < 1<<7:
		return append(dst, byte(n), 1)
	case n >= -1<<12 && n < 1<<12:
		return append(dst, encInt13|byte(u>>8)&0x1f, byte(u), 2)
	case n == int64(int16(n)):
		return append(dst, encInt16, byte(u), byte(u>>8), 3)
	case n >= -1<<23 && n < 1<<23:
		return append(dst, encInt24, byte(u), byte(u>>8), byte(u>>16), 4)
	case n == int64(int32(n)):
		return append(binary.LittleEndian.AppendUint32(append(dst, encInt32), uint32(n)), 5)
	}
	return append(binary.LittleEndian.AppendUint64(append(dst, encInt64), u), 9)
}

// BacklenSize returns the number of bytes for the length n of an element. The limits are Redis's; from the second on they are one less than
// they could be.
func BacklenSize(n int) int {
	switch {
	case n <= 127:
		return 1
	case n < 16383:
		return 2
	case n < 2097151:
		return 3
	case n < 268435455:
		return 4
	}
	return 5
}

// appendBacklen appends n in groups of seven bits, the highest first. All groups but the first are marked, so that a reader from the end
// knows where to stop.
func appendBacklen(dst []byte, n int) []byte {
	size := BacklenSize(n)
	for i := size - 1; i >= 0; i-- {
		b := byte(n>>(7*i)) & 0x7f
		if i != size-1 {
			b |= 0x80
		}
		dst = append(dst, b)
	}
	return dst
}

// ParseInt parses a 64 bit integer. It accepts only the form in which integers are printed.
func ParseInt(b []byte) (int64, bool) {
	if len(b) == 0 || len(b) > 20 {
		return 0, false
	}
	if b[0] > '9' || b[0] < '-' {
		return 0, false
	}
	digits := b
	if b[0] == '-' {
		digits = b[1:]
	}
	if len(digits) == 0 || digits[0] == '0' && len(b) > 1 {
		return 0, false
	}
	var n uint64
	for _, c := range digits {
		c -= '0'
		if c > 9 || n > (math.MaxUint64-uint64(c))/10 {
			return 0, false
		}
		n = n*10 + uint64(c)
	}
	if len(digits) < len(b) {
		return int64(-n), n <= 1<<63
	}
	return int64(n), n < 1<<63
}

// Elem is an element. It is a number if Text is nil, otherwise text.
type Elem struct {
	Text []byte
	Int  int64
}

// Append appends the element as text.
func (e Elem) Append(dst []byte) []byte {
	if e.Text != nil {
		return append(dst, e.Text...)
	}
	return strconv.AppendInt(dst, e.Int, 10)
}
