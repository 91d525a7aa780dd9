package command

import (
	"encoding/binary"
	"math/bits"
	"strings"
)

// specIndex finds Specs by name, in upper or lower case, without allocating. It is an open hash table that is at most one
// third full and does not change while it is read.
type specIndex struct {
	mask  uint64
	slots []indexSlot
}

type indexSlot struct {
	name  string // lower case
	upper string // what most clients send, for a quick comparison
	spec  *Spec
}

func newSpecIndex(room int) *specIndex {
	size := 8
	for size < 3*room {
		size *= 2
	}
	return &specIndex{mask: uint64(size - 1), slots: make([]indexSlot, size)}
}

func (x *specIndex) find(name []byte) *Spec {
	for i := hashName(name) & x.mask; ; i = (i + 1) & x.mask {
		s := &x.slots[i]
		if s.spec == nil {
			return nil
		}
		if len(s.name) != len(name) {
			continue
		}
		if s.upper == string(name) || s.name == string(name) || equalFold(s.name, name) {
			return s.spec
		}
	}
}

// add reports whether the name was new. The index must have been made large enough for it.
func (x *specIndex) add(name string, spec *Spec) bool {
	i := hashName([]byte(name)) & x.mask
	for ; x.slots[i].spec != nil; i = (i + 1) & x.mask {
		if x.slots[i].name == name {
			return false
		}
	}
	x.slots[i] = indexSlot{name, strings.ToUpper(name), spec}
	return true
}

const lowercaseMask = 0x2020202020202020

// hashName mixes the first and the last eight bytes and the length. Setting the bit in which
// upper and lower case letters differ also makes some other bytes equal; equalFold compares exactly.
func hashName(b []byte) uint64 {
	var head, tail uint64
	switch n := len(b); {
	case n >= 8:
		head = binary.LittleEndian.Uint64(b)
		tail = binary.LittleEndian.Uint64(b[n-8:])
	case n >= 4:
		head = uint64(binary.LittleEndian.Uint32(b))
		tail = uint64(binary.LittleEndian.Uint32(b[n-4:]))
	case n > 0:
		head = uint64(b[0])<<16 | uint64(b[n/2])<<8 | uint64(b[n-1])
	}
	hi, lo := bits.Mul64((head|lowercaseMask)^0x9e3779b97f4a7c15, (tail|lowercaseMask)^0xbf58476d1ce4e5b9^uint64(len(b))<<56)
	return hi ^ lo
}

// equalFold reports whether b is the lower case name, ignoring the case of ASCII letters. Both have the same length.
func equalFold(lower string, b []byte) bool {
	for i := range b {
		c := b[i]
		if c-'A' < 26 {
			c |= 0x20
		}
		if c != lower[i] {
			return false
		}
	}
	return true
}
