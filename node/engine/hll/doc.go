// Package hll estimates the number of distinct elements using little memory. Its HyperLogLog is byte-for-byte the one that Redis stores in a string.
//
//	sketch := hll.New()
//	sketch, changed, err := hll.Add(sketch, []byte("alice"), 3000)
//	n, err := hll.Count(sketch) // 1
//
// Each element is hashed. The low bits of the hash select one of 16384 registers, which records the longest run of zeros seen in the remaining bits.
// A sketch starts out sparse, as runs of equal registers. It switches to the dense encoding, with 6 bits per register, when that is shorter or a
// register's value grows too large.
//
// The manual doesn't show this package's names, so it promises nothing.
package hll

import (
	"encoding/binary"
	"errors"
)

// RegisterCount is the number of registers in a sketch.
const RegisterCount = 1 << indexBits

const (
	indexBits = 14
	hashBits  = 64 - indexBits

	headerLen         = 16
	encodingOffset    = 4
	cachedCountOffset = 8
	denseLen          = headerLen + RegisterCount*registerBits/8

	encodingDense  = 0
	encodingSparse = 1
)

const magic = "HYLL"

// ErrCorrupt means that the runs of a sketch do not add up.
var ErrCorrupt = errors.New("corrupted HLL object detected")

// New returns an empty sketch.
func New() []byte {
	b := append(make([]byte, 0, 2*headerLen), magic...)
	b = append(b, encodingSparse)
	b = append(b, make([]byte, headerLen-len(b))...)
	return appendZeros(b, RegisterCount)
}

// Valid reports whether b looks like a sketch. The runs of a sparse sketch are checked only when they are read.
func Valid(b []byte) bool {
	if len(b) < headerLen || string(b[:encodingOffset]) != magic {
		return false
	}
	return b[encodingOffset] == encodingSparse || b[encodingOffset] == encodingDense && len(b) == denseLen
}

// IsSparse reports whether a sketch is in its sparse form.
func IsSparse(b []byte) bool { return b[encodingOffset] == encodingSparse }

// staleCountBit is the bit of the count in the header that says that the count must be computed again.
const staleCountBit = 1 << 63

// CachedCount returns the count that is stored in the sketch. ok is false if the sketch has changed since.
func CachedCount(b []byte) (n uint64, ok bool) {
	n = binary.LittleEndian.Uint64(b[cachedCountOffset:])
	return n, n&staleCountBit == 0
}

// SetCachedCount stores a count in the sketch.
func SetCachedCount(b []byte, n uint64) { binary.LittleEndian.PutUint64(b[cachedCountOffset:], n) }

// InvalidateCount marks the count in the sketch as out of date.
func InvalidateCount(b []byte) { b[headerLen-1] |= staleCountBit >> 56 }

// Add adds an element and returns the sketch, which may be another slice. It stays sparse up to limit bytes.
func Add(b, element []byte, limit int) (out []byte, changed bool, err error) {
	index, run := registerFor(element)
	return UpdateRegister(b, index, run, limit)
}

// UpdateRegister sets a register if value is greater than the value that it has.
func UpdateRegister(b []byte, index int, value uint8, limit int) (out []byte, changed bool, err error) {
	if IsSparse(b) {
		return updateSparse(b, index, value, limit)
	}
	return b, updateDense(b[headerLen:], index, value), nil
}
