package rdb

import (
	"encoding/binary"
	"slices"
)

// The layout of an intset: bytes per number (4 bytes: it is 2, 4 or 8), number of numbers (4 bytes), and the numbers in ascending order,
// each once. Everything is little-endian.
const intsetHeaderLen = 8

// appendIntset appends the intset of values. It sorts values.
func appendIntset(dst []byte, values []int64) []byte {
	if !slices.IsSorted(values) {
		slices.Sort(values)
	}
	width := 2
	if n := len(values); n > 0 {
		width = max(intsetWidth(values[0]), intsetWidth(values[n-1]))
	}
	dst = binary.LittleEndian.AppendUint32(dst, uint32(width))
	dst = binary.LittleEndian.AppendUint32(dst, uint32(len(values)))
	for _, v := range values {
		switch width {
		case 2:
			dst = binary.LittleEndian.AppendUint16(dst, uint16(v))
		case 4:
			dst = binary.LittleEndian.AppendUint32(dst, uint32(v))
		default:
			dst = binary.LittleEndian.AppendUint64(dst, uint64(v))
		}
	}
	return dst
}

func intsetWidth(v int64) int {
	switch {
	case v == int64(int16(v)):
		return 2
	case v == int64(int32(v)):
		return 4
	}
	return 8
}

// intsetElems checks an intset and appends its numbers to dst as decimal text, which is stored in mem.
func intsetElems(dst [][]byte, mem *arena, blob []byte) ([][]byte, error) {
	if len(blob) < intsetHeaderLen {
		return dst, corruptError("malformed intset: %d bytes are too few", len(blob))
	}
	width, count := binary.LittleEndian.Uint32(blob), binary.LittleEndian.Uint32(blob[4:])
	if width != 2 && width != 4 && width != 8 {
		return dst, corruptError("malformed intset: numbers of %d bytes", width)
	}
	nums := blob[intsetHeaderLen:]
	if uint64(len(nums)) != uint64(width)*uint64(count) {
		return dst, corruptError("malformed intset: %d bytes for %d numbers of %d", len(nums), count, width)
	}
	var prev int64
	for i := 0; i < len(nums); i += int(width) {
		v := readSignedLE(nums[i : i+int(width)])
		if i > 0 && v <= prev {
			return dst, corruptError("malformed intset: %d comes after %d", v, prev)
		}
		dst, prev = append(dst, mem.allocDecimal(v)), v
	}
	return dst, nil
}

// readSignedLE reads a little-endian integer of any length up to eight bytes.
func readSignedLE(p []byte) int64 {
	var u uint64
	for i, b := range p {
		u |= uint64(b) << (8 * i)
	}
	shift := 64 - 8*len(p)
	return int64(u<<shift) >> shift
}
