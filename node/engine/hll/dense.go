package hll

import "encoding/binary"

const (
	registerBits = 6
	registerMax  = 1<<registerBits - 1
)

// denseRegister returns a register of a dense sketch. r must begin after the header.
func denseRegister(r []byte, index int) uint8 {
	at, shift := index*registerBits/8, index*registerBits%8
	two := uint16(r[at])
	if at+1 < len(r) {
		two |= uint16(r[at+1]) << 8
	}
	return uint8(two>>shift) & registerMax
}

func updateDense(r []byte, index int, value uint8) (changed bool) {
	if denseRegister(r, index) >= value {
		return false
	}
	at, shift := index*registerBits/8, index*registerBits%8
	if at+1 == len(r) { // the last register ends with the last byte
		r[at] = r[at]&^(registerMax<<shift) | value<<shift
		return true
	}
	two := binary.LittleEndian.Uint16(r[at:])
	binary.LittleEndian.PutUint16(r[at:], two&^(registerMax<<shift)|uint16(value)<<shift)
	return true
}

// ToDense returns the sketch in its dense form.
func ToDense(b []byte) ([]byte, error) {
	if !IsSparse(b) {
		return b, nil
	}
	out := make([]byte, denseLen)
	copy(out, b[:headerLen])
	out[encodingOffset] = encodingDense
	err := eachRun(b, func(first, size int, value uint8) {
		for i := first; value > 0 && i < first+size; i++ {
			updateDense(out[headerLen:], i, value)
		}
	})
	return out, err
}
