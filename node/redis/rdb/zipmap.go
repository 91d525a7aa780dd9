package rdb

import "encoding/binary"

// The layout of a zipmap (before Redis 2.6): number of pairs (1 byte; zipmapUnknownCount or more if there are too many), the pairs, and zipmapEnd. A pair
// consists of the length and bytes of the field, the length of the value, the number of unused bytes after the value (1 byte), the value,
// and the unused bytes. A length is one byte, or zipmapBigLen and four.
const (
	zipmapUnknownCount = 254
	zipmapBigLen       = 254
	zipmapEnd          = 255
)

// zipmapElems checks a zipmap and appends its fields and values to dst. They point into blob.
func zipmapElems(dst [][]byte, _ *arena, blob []byte) ([][]byte, error) {
	if len(blob) < 2 || blob[len(blob)-1] != zipmapEnd {
		return dst, corruptError("malformed zipmap: no end mark")
	}
	want, before := int(blob[0]), len(dst)
	for p := blob[1 : len(blob)-1]; len(p) > 0; {
		field, rest, err := zipmapString(p, 0)
		if err != nil {
			return dst, err
		}
		value, rest, err := zipmapString(rest, 1)
		if err != nil {
			return dst, err
		}
		dst, p = append(dst, field, value), rest
	}
	if got := (len(dst) - before) / 2; want < zipmapUnknownCount && want != got {
		return dst, corruptError("malformed zipmap: it says %d pairs and has %d", want, got)
	}
	return dst, nil
}

// zipmapString reads a field (free is 0) or a value (free is 1, for the byte that counts the unused ones).
func zipmapString(p []byte, free int) (s, rest []byte, err error) {
	n, head := 0, 1
	if len(p) > 0 {
		n = int(p[0])
	}
	if n == zipmapBigLen && len(p) >= 5 {
		n, head = int(binary.LittleEndian.Uint32(p[1:])), 5
	}
	head += free
	if len(p) < head || n > len(p)-head {
		return nil, nil, corruptError("malformed zipmap: a string runs over the end")
	}
	unused := 0
	if free > 0 {
		unused = int(p[head-1])
	}
	if unused > len(p)-head-n {
		return nil, nil, corruptError("malformed zipmap: a string runs over the end")
	}
	return p[head : head+n : head+n], p[head+n+unused:], nil
}
