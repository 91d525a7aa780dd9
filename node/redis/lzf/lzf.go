// Package lzf implements the LZF compression that Redis uses. Its output is byte-for-byte identical to Redis's.
//
//	var p lzf.Packer
//	packed := p.Pack(text) // nil if it is not worth it
//	out := make([]byte, len(text))
//	err := lzf.Unpack(out, packed)
//
// The manual doesn't show this package's names, so it promises nothing.
package lzf

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math/bits"
)

// ErrMalformed is wrapped by every error of Unpack.
var ErrMalformed = errors.New("malformed LZF")

func malformed(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrMalformed, fmt.Sprintf(format, args...))
}

// maxRetainedOutput is the size up to which a Packer keeps its buffer for the next string.
const maxRetainedOutput = 1 << 20

// A control byte below 32 is followed by literal bytes, one more than its value. Any other control byte begins a back reference. Its upper
// three bits hold the length (7: one more byte follows, to be added). Its lower five bits hold the upper bits of the distance, and the next
// byte holds the rest.
const (
	tableBits     = 16
	maxLiteralRun = 1 << 5       // literals in one run
	MaxDist       = 1 << 13      // distance of a reference
	maxMatch      = 1<<8 + 1<<3  // bytes of a reference
	maxInput      = 1 << 30      // longer input is not compressed
	MaxRatio      = maxMatch / 3 // three bytes make at most that many times more
)

// Packer compresses strings. Its choices (table size, hash, which positions are remembered) are those of the library in Redis, so that the
// same string gives the same bytes.
type Packer struct {
	// hashTable holds base + position of the last place with each hash. Values below base are from earlier strings, so nothing need be cleared
	// between strings.
	hashTable *[1 << tableBits]uint32
	base      uint32
	out       []byte
}

// isShortAndUnique reports whether in is short and repeats too little to get smaller: each repetition of three bytes saves one byte at
// most. So the snapshot of an empty node, whose longest string is a replication ID, needs no table of 256 KB.
func isShortAndUnique(in []byte) bool {
	if len(in) > 64 {
		return false
	}
	repeats := 0
	for i := 1; i+3 <= len(in); i++ {
		if bytes.Contains(in[:i+2], in[i:i+3]) {
			repeats++
		}
	}
	return repeats < 4
}

// prepareTable makes the table ready for an input of n bytes.
func (z *Packer) prepareTable(n int) {
	if z.hashTable == nil {
		z.hashTable = new([1 << tableBits]uint32)
		z.base = 1
	}
	if uint64(z.base)+uint64(n) >= 1<<32 {
		clear(z.hashTable[:])
		z.base = 1
	}
}

// Pack returns the compressed form of in, which is valid until the next call. It returns nil if that would save less than four bytes, the
// least for which Redis compresses.
func (z *Packer) Pack(in []byte) []byte {
	limit := len(in) - 4
	if limit <= 0 || len(in) > maxInput || z.hashTable == nil && isShortAndUnique(in) {
		return nil
	}
	out := z.out
	if cap(out) < limit {
		out = make([]byte, limit+limit/4)
		if limit <= maxRetainedOutput {
			z.out = out
		}
	}
	z.prepareTable(len(in))
	n := z.compress(out[:limit], in)
	z.base += uint32(len(in))
	if n == 0 {
		return nil
	}
	return out[:n]
}

// compress writes the compressed form of in to out and returns its length, or 0 if out is too short. It writes literals only when a reference or
// the end follows, so that data that cannot be compressed is never copied.
func (z *Packer) compress(out, in []byte) int {
	op, start, ip := 0, 0, 0 // end of the output; start of the literals to be written; position in the input
	last := len(in) - 2      // positions before it have three bytes
	for ip < last {
		var ref int
		if ip, ref = z.findMatch(in, ip); ip == last {
			break
		}
		if op+literalRunsLen(ip-start)+4 >= len(out) {
			return 0
		}
		op = putLiteralRuns(out, op, in[start:ip])
		length := matchLen(in, ref, ip)
		op = putBackReference(out, op, ip-ref-1, length)
		ip += length
		start = ip
		if ip >= last {
			break
		}
		z.recordPosition(in, ip-2)
		z.recordPosition(in, ip-1)
	}
	// Up to two bytes at the end were never looked at. The library makes sure that there is room for them.
	seen := max(last-start, 0)
	if op+seen+seen/maxLiteralRun+4 > len(out) {
		return 0
	}
	return putLiteralRuns(out, op, in[start:])
}

// findMatch returns the first position from ip on whose three bytes also occur earlier, at ref. If there is none, it returns the last position
// that has three bytes.
func (z *Packer) findMatch(in []byte, ip int) (at, ref int) {
	table, base := z.hashTable, z.base
	pos := base + uint32(ip)
	h := uint32(in[ip])<<8 | uint32(in[ip+1])
	for _, c := range in[ip+2:] {
		h = h<<8 | uint32(c)
		slot := &table[hash(h)]
		known := *slot
		*slot = pos
		if known > base && pos-known <= MaxDist {
			r := int(known - base)
			if in[r+2] == c && in[r+1] == byte(h>>8) && in[r] == byte(h>>16) {
				return int(pos - base), r
			}
		}
		pos++
	}
	return int(pos - base), 0
}

func (z *Packer) recordPosition(in []byte, ip int) {
	h := uint32(in[ip])<<16 | uint32(in[ip+1])<<8 | uint32(in[ip+2])
	z.hashTable[hash(h)] = z.base + uint32(ip)
}

// hash returns the index in the table for the three bytes in h's lower 24 bits.
func hash(h uint32) uint16 { return uint16(h>>8 - h*5) }

// literalRunsLen returns the space that n literals take.
func literalRunsLen(n int) int { return n + (n+maxLiteralRun-1)/maxLiteralRun }

// putLiteralRuns writes literals, for which there must be room, and returns the new end of the output.
func putLiteralRuns(out []byte, op int, lit []byte) int {
	if n := len(lit); n <= Step-1 && cap(lit) >= Step && len(out)-op > Step {
		if n == 0 {
			return op
		}
		out[op] = byte(n - 1)
		*(*[Step]byte)(out[op+1:]) = *(*[Step]byte)(lit[:Step])
		return op + 1 + n
	}
	for len(lit) > 0 {
		n := min(len(lit), maxLiteralRun)
		out[op] = byte(n - 1)
		op += 1 + copy(out[op+1:], lit[:n])
		lit = lit[n:]
	}
	return op
}

func putBackReference(out []byte, op, dist, length int) int {
	length -= 2
	if length < 7 {
		out[op] = byte(dist>>8 + length<<5)
		out[op+1] = byte(dist)
		return op + 2
	}
	out[op] = byte(dist>>8 + 7<<5)
	out[op+1] = byte(length - 7)
	out[op+2] = byte(dist)
	return op + 3
}

// matchLen returns how many bytes at ref and ip count as equal; three always are. The library compares the first 16 that follow without
// regard to its limit, if that is above 16.
func matchLen(in []byte, ref, ip int) int {
	limit := min(len(in)-ip-2, maxMatch)
	n := 0
	if limit >= 11-2 { // most matches are short
		x := binary.LittleEndian.Uint64(in[ref+3:]) ^ binary.LittleEndian.Uint64(in[ip+3:])
		if x != 0 {
			return min(3+bits.TrailingZeros64(x)/8, max(limit, 3))
		}
	}
	n = commonPrefixLen(in[ref:], in[ip:])
	switch {
	case limit <= 16:
		return max(3, min(n, limit))
	case n <= 18:
		return n
	}
	return max(19, min(n, limit))
}

// commonPrefixLen returns the number of equal bytes, up to a few more than a reference can span.
func commonPrefixLen(a, b []byte) int {
	end := min(len(b), maxMatch+8)
	a, b = a[:end], b[:end]
	n := 0
	for ; n+8 <= len(b) && n+8 <= len(a); n += 8 {
		x := binary.LittleEndian.Uint64(a[n:]) ^ binary.LittleEndian.Uint64(b[n:])
		if x != 0 {
			return n + bits.TrailingZeros64(x)/8
		}
	}
	for n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

// Unpack fills out exactly with the uncompressed form of in. It may overwrite what is between out's length and its capacity. With Step
// bytes there, short copies are fast up to the end.
func Unpack(out, in []byte) error {
	op, ip := 0, 0
	room := out[:cap(out)]
	for ip < len(in) {
		ctrl := int(in[ip])
		ip++
		if ctrl < maxLiteralRun {
			n := ctrl + 1
			if n > len(in)-ip || n > len(out)-op {
				return malformed("a run of %d literals has no room", n)
			}
			if from, to := in[ip:], room[op:]; n <= Step && len(from) >= Step && len(to) >= Step {
				*(*[Step]byte)(to) = *(*[Step]byte)(from)
			} else {
				copy(to, from[:n])
			}
			ip, op = ip+n, op+n
			continue
		}
		n, need := ctrl>>5, 1
		if n == 7 {
			need = 2
		}
		if need > len(in)-ip {
			return malformed("the last reference is cut off")
		}
		if n == 7 {
			n += int(in[ip])
			ip++
		}
		ref := op - (ctrl&0x1f<<8 | int(in[ip])) - 1
		ip++
		n += 2
		if ref < 0 || n > len(out)-op {
			return malformed("a reference points outside of the string")
		}
		copyOverlapping(room, ref, op, n)
		op += n
	}
	if op != len(out) {
		return malformed("%d bytes come out where %d were announced", op, len(out))
	}
	return nil
}

// Step is how many bytes are copied for a short run or reference if there is room. Copying a fixed number takes one instruction, and the
// next output overwrites what was too much.
const Step = 16

// copyOverlapping copies n bytes from ref to op as a loop over single bytes would: bytes that were just written may be read again.
func copyOverlapping(out []byte, ref, op, n int) {
	if n <= Step && op-ref >= Step && len(out)-op >= Step {
		*(*[Step]byte)(out[op:]) = *(*[Step]byte)(out[ref:])
		return
	}
	for n > 0 {
		c := copy(out[op:op+min(n, op-ref)], out[ref:op])
		op, n = op+c, n-c
	}
}
