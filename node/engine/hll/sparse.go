package hll

import (
	"fmt"
	"slices"
	"strings"
)

// A sparse sketch is a list of runs of equal registers, in one or two bytes each:
//
//	00xxxxxx           1 to 64 zeros
//	01xxxxxx xxxxxxxx  1 to 16384 zeros
//	1vvvvvxx           1 to 4 registers with a value of 1 to 32
const (
	maxShortZeroRun = 64
	maxValueRun     = 4
	maxSparseValue  = 32

	opLongZeros = 0x40
	opValue     = 0x80
)

// sparseRun is one entry of the list.
type sparseRun struct {
	registerCount int
	value         uint8 // 0 for zeros
	encodedLen    int
}

// runAt returns the run at the start of b. Its size is 0 if the run is cut off.
func runAt(b []byte) sparseRun {
	switch first := b[0]; {
	case first&opValue != 0:
		return sparseRun{int(first&3) + 1, first>>2&(maxSparseValue-1) + 1, 1}
	case first&opLongZeros == 0:
		return sparseRun{int(first) + 1, 0, 1}
	case len(b) > 1:
		return sparseRun{int(first&^opLongZeros)<<8 + int(b[1]) + 1, 0, 2}
	}
	return sparseRun{}
}

func appendZeros(b []byte, size int) []byte {
	switch {
	case size == 0:
		return b
	case size <= maxShortZeroRun:
		return append(b, byte(size-1))
	}
	return append(b, opLongZeros|byte((size-1)>>8), byte(size-1))
}

func valueRun(value uint8, size int) byte { return opValue | (value-1)<<2 | byte(size-1) }

func appendValueRun(b []byte, value uint8, size int) []byte {
	if size == 0 {
		return b
	}
	return append(b, valueRun(value, size))
}

// eachRun visits the runs of a sparse sketch.
func eachRun(b []byte, fn func(first, size int, value uint8)) error {
	first := 0
	for b = b[headerLen:]; len(b) > 0; {
		r := runAt(b)
		if r.registerCount == 0 || first+r.registerCount > RegisterCount {
			return ErrCorrupt
		}
		fn(first, r.registerCount, r.value)
		first += r.registerCount
		b = b[r.encodedLen:]
	}
	if first != RegisterCount {
		return ErrCorrupt
	}
	return nil
}

// updateSparse splits the run that contains the register. If the sketch would become too long, or the value does not fit, it makes the
// sketch dense.
func updateSparse(b []byte, index int, value uint8, limit int) (out []byte, changed bool, err error) {
	if value > maxSparseValue {
		return convertAndUpdate(b, index, value)
	}
	at, before, first := headerLen, headerLen, 0
	var r sparseRun
	for at < len(b) {
		if r = runAt(b[at:]); r.registerCount == 0 || index < first+r.registerCount {
			break
		}
		before = at
		at += r.encodedLen
		first += r.registerCount
	}
	switch {
	case at >= len(b) || r.registerCount == 0:
		return b, false, ErrCorrupt
	case r.value >= value:
		return b, false, nil
	}
	var few [5]byte
	parts := few[:0]
	if left, right := index-first, first+r.registerCount-1-index; r.value > 0 {
		parts = appendValueRun(appendValueRun(appendValueRun(parts, r.value, left), value, 1), r.value, right)
	} else {
		parts = appendZeros(appendValueRun(appendZeros(parts, left), value, 1), right)
	}
	if more := len(parts) - r.encodedLen; more > 0 && len(b)+more > limit {
		return convertAndUpdate(b, index, value)
	}
	b = slices.Replace(b, at, at+r.encodedLen, parts...)
	b = mergeRuns(b, before)
	InvalidateCount(b)
	return b, true, nil
}

func convertAndUpdate(b []byte, index int, value uint8) (out []byte, changed bool, err error) {
	if out, err = ToDense(b); err != nil {
		return b, false, err
	}
	return out, updateDense(out[headerLen:], index, value), nil
}

// runsToMerge is how many runs are checked after a change, because it may have made them equal to their neighbours.
const runsToMerge = 5

// mergeRuns merges neighbouring runs with the same value, from a position in the list on.
func mergeRuns(b []byte, at int) []byte {
	for n := 0; n < runsToMerge && at < len(b); n++ {
		r := runAt(b[at:])
		if r.value > 0 && at+1 < len(b) {
			next := runAt(b[at+1:])
			if next.value == r.value && r.registerCount+next.registerCount <= maxValueRun {
				b[at+1] = valueRun(r.value, r.registerCount+next.registerCount)
				b = slices.Delete(b, at, at+1)
				continue
			}
		}
		at += r.encodedLen
	}
	return b
}

// DescribeRuns describes a sparse sketch as PFDEBUG DECODE does: z and Z are zeros in one or two bytes, v are values.
func DescribeRuns(b []byte) string {
	var words []string
	for b = b[headerLen:]; len(b) > 0; {
		r := runAt(b)
		switch {
		case r.registerCount == 0:
			return strings.Join(words, " ")
		case r.value > 0:
			words = append(words, fmt.Sprintf("v:%d,%d", r.value, r.registerCount))
		case r.encodedLen == 1:
			words = append(words, fmt.Sprintf("z:%d", r.registerCount))
		default:
			words = append(words, fmt.Sprintf("Z:%d", r.registerCount))
		}
		b = b[r.encodedLen:]
	}
	return strings.Join(words, " ")
}
