package hll

import (
	"encoding/binary"
	"math/bits"
)

// registerFor returns the register for an element, and the element's value for it: the number of zeros at the end of the hash without the index,
// plus one.
func registerFor(element []byte) (index int, run uint8) {
	h := murmurHash64A(element)
	rest := h>>indexBits | 1<<hashBits // so that the run of zeros ends somewhere
	return int(h & (RegisterCount - 1)), uint8(bits.TrailingZeros64(rest)) + 1
}

// murmurHash64A is MurmurHash64A with the seed that makes the sketches of all Redis servers comparable.
func murmurHash64A(data []byte) uint64 {
	const (
		seed  = 0xadc83b19
		mul   = 0xc6a4a7935bd1e995
		shift = 47
	)
	h := seed ^ uint64(len(data))*mul
	for ; len(data) >= 8; data = data[8:] {
		k := binary.LittleEndian.Uint64(data) * mul
		k ^= k >> shift
		h = (h ^ k*mul) * mul
	}
	if len(data) > 0 {
		var tail [8]byte
		copy(tail[:], data)
		h = (h ^ binary.LittleEndian.Uint64(tail[:])) * mul
	}
	h = (h ^ h>>shift) * mul
	return h ^ h>>shift
}
