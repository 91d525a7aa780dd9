package rdb

import "encoding/binary"

// The layout of a ziplist (before Redis 7.0): total bytes (4), offset of the last entry (4), number of entries (2; ziplistUnknownCount if there are
// too many), the entries, and ziplistEnd. An entry consists of the length of the entry before it (one byte, or ziplistBigPrevLen and four), its
// encoding, and its data.
const (
	ziplistHeaderLen    = 10
	ziplistUnknownCount = 0xffff
	ziplistEnd          = 0xff
	ziplistBigPrevLen   = 0xfe

	ziplistStr6   = 0x00 // 00xxxxxx
	ziplistStr14  = 0x40 // 01xxxxxx xxxxxxxx
	ziplistStr32  = 0x80 // and four bytes of length, big-endian
	ziplistInt16  = 0xc0
	ziplistInt32  = 0xd0
	ziplistInt64  = 0xe0
	ziplistInt24  = 0xf0
	ziplistInt8   = 0xfe
	ziplistImmMin = 0xf1 // 0 … 12 in the lower four bits, plus one
	ziplistImmMax = 0xfd
)

// ziplistElems checks a ziplist and appends its elements to dst. Strings point into blob, and numbers into mem.
func ziplistElems(dst [][]byte, mem *arena, blob []byte) ([][]byte, error) {
	if len(blob) < ziplistHeaderLen+1 {
		return dst, corruptError("malformed ziplist: %d bytes are too few", len(blob))
	}
	if n := binary.LittleEndian.Uint32(blob); uint64(n) != uint64(len(blob)) {
		return dst, corruptError("malformed ziplist: it says %d bytes and has %d", n, len(blob))
	}
	if blob[len(blob)-1] != ziplistEnd {
		return dst, corruptError("malformed ziplist: no end mark")
	}
	tail, want := binary.LittleEndian.Uint32(blob[4:]), int(binary.LittleEndian.Uint16(blob[8:]))
	before, last, prev := len(dst), ziplistHeaderLen, 0
	for at := ziplistHeaderLen; at < len(blob)-1; {
		elem, size, err := ziplistElem(mem, blob[at:len(blob)-1], prev)
		if err != nil {
			return dst, err
		}
		dst = append(dst, elem)
		last, prev, at = at, size, at+size
	}
	if int64(tail) != int64(last) {
		return dst, corruptError("malformed ziplist: it says its last entry is at %d, which is at %d", tail, last)
	}
	if got := len(dst) - before; want != ziplistUnknownCount && want != got {
		return dst, corruptError("malformed ziplist: it says %d entries and has %d", want, got)
	}
	return dst, nil
}

// ziplistElem reads the entry at the start of p. The entry before it has prev bytes.
func ziplistElem(mem *arena, p []byte, prev int) (elem []byte, size int, err error) {
	declared, head := int(p[0]), 1
	if declared == ziplistBigPrevLen && len(p) >= 5 {
		declared, head = int(binary.LittleEndian.Uint32(p[1:])), 5
	}
	if declared != prev {
		return nil, 0, corruptError("malformed ziplist: an entry says %d bytes are before it, it is %d", declared, prev)
	}
	elem, size, err = ziplistData(mem, p[head:])
	return elem, size + head, err
}

func ziplistData(mem *arena, p []byte) (elem []byte, size int, err error) {
	if len(p) == 0 {
		return nil, 0, errZiplistEnd()
	}
	c := p[0]
	switch {
	case c < ziplistStr14:
		return ziplistString(p, 1, int(c))
	case c < ziplistStr32 && len(p) >= 2:
		return ziplistString(p, 2, int(c&0x3f)<<8|int(p[1]))
	case c == ziplistStr32 && len(p) >= 5:
		return ziplistString(p, 5, int(binary.BigEndian.Uint32(p[1:])))
	case c >= ziplistImmMin && c <= ziplistImmMax:
		return mem.allocDecimal(int64(c&0x0f) - 1), 1, nil
	}
	width := map[byte]int{ziplistInt8: 1, ziplistInt16: 2, ziplistInt24: 3, ziplistInt32: 4, ziplistInt64: 8}[c]
	if width == 0 && c > ziplistStr32 {
		return nil, 0, corruptError("malformed ziplist: no encoding begins with %#02x", c)
	}
	if width == 0 || len(p) < 1+width {
		return nil, 0, errZiplistEnd()
	}
	return mem.allocDecimal(readSignedLE(p[1 : 1+width])), 1 + width, nil
}

func ziplistString(p []byte, head, n int) ([]byte, int, error) {
	if n > len(p)-head {
		return nil, 0, errZiplistEnd()
	}
	return p[head : head+n : head+n], head + n, nil
}

func errZiplistEnd() error { return corruptError("malformed ziplist: an entry runs over the end") }
