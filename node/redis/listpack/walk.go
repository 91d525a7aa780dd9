package listpack

import (
	"encoding/binary"
	"slices"
)

// The functions in this file trust the listpack: it was made here, or Read has checked all of it.

// EndPos returns the position after the last element.
func EndPos(p []byte) int { return len(p) - 1 }

// At returns the element at a position, which points into p, and the position of the next one.
func At(p []byte, at int) (e Elem, next int) {
	c := p[at]
	switch {
	case c < encString6:
		return Elem{Int: int64(c)}, at + 2
	case c < encInt13:
		end := at + 1 + int(c&0x3f)
		return Elem{Text: p[at+1 : end : end]}, end + 1
	}
	e, size, _ := decode(p[at:])
	return e, at + size + BacklenSize(size)
}

// Skip returns the position n elements further on.
func Skip(p []byte, at, n int) int {
	for ; n > 0; n-- {
		if c := p[at]; c < encString6 {
			at += 2
		} else if c < encInt13 {
			at += 2 + int(c&0x3f)
		} else {
			size := encodedSize(p[at:])
			at += size + BacklenSize(size)
		}
	}
	return at
}

// PrevPos returns the position of the element that ends at a position.
func PrevPos(p []byte, at int) int {
	n, shift := 0, 0
	for {
		at--
		c := p[at]
		n |= int(c&0x7f) << shift
		if c&0x80 == 0 {
			return at - n
		}
		shift += 7
	}
}

// SetInt replaces the element at a position by a number, and returns the listpack.
func SetInt(p []byte, at int, n int64) []byte {
	var room [11]byte
	elem := AppendInt(room[:0], n)
	next := Skip(p, at, 1)
	if next-at == len(elem) {
		copy(p[at:], elem)
		return p
	}
	p = slices.Replace(p, at, next, elem...)
	binary.LittleEndian.PutUint32(p, uint32(len(p)))
	return p
}

// RemoveEndMark removes the end mark, so that elements can be appended. Close must be called afterwards.
func RemoveEndMark(p []byte) []byte { return p[:len(p)-1] }

// Close completes a listpack that was reopened; more is the number of elements added since.
func Close(p []byte, more int) []byte {
	count := int(binary.LittleEndian.Uint16(p[4:]))
	if count != unknownCount {
		count += more
	}
	p = append(p, endMark)
	setHeader(p, count)
	return p
}
