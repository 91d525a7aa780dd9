package rdb

import (
	"encoding/binary"
	"math"

	"redislab/node/redis/listpack"
	"redislab/node/redis/lzf"
)

// The two upper bits of a length's first byte.
const (
	len6               = 0 // the other six bits are the length
	len14              = 1 // the length is in these and the next byte
	lenWide            = 2 // the whole byte says whether four or eight bytes follow
	lenSpecialEncoding = 3 // not a length, but a string in a special encoding, which the six bits say

	len32 = 0x80
	len64 = 0x81
)

// The special encodings of strings: first as the whole byte, then without the two upper bits.
const (
	strInt8  = 0xc0
	strInt16 = 0xc1
	strInt32 = 0xc2
	strLZF   = 0xc3

	encInt8  = strInt8 & 0x3f
	encInt16 = strInt16 & 0x3f
	encInt32 = strInt32 & 0x3f
	encLZF   = strLZF & 0x3f
)

// minCompressLen is the length above which compression is tried.
const minCompressLen = 20

// maxRetainedScratch is the size above which a buffer for a value is not kept for the next one.
const maxRetainedScratch = 1 << 20

// Text is the type of a string argument.
type Text interface{ ~string | ~[]byte }

// Serializer holds what the Append functions need between calls: the compressor and a scratch buffer. Only one goroutine may use it at a
// time. What the functions append does not refer to it.
type Serializer struct {
	compress    bool
	lzf         lzf.Packer
	packScratch []byte // a listpack or intset under construction
	intScratch  []int64
	spill       func(dst []byte) []byte // writes what has been appended so far; nil to keep everything, see Encoder.AppendLarge
}

// maybeSpill is called between the elements of a value. It may write out what has been appended so far.
func (s *Serializer) maybeSpill(dst []byte) []byte {
	if s.spill == nil || len(dst) < writeBufferSize {
		return dst
	}
	return s.spill(dst)
}

// NewSerializer returns a Serializer. With compress, strings of more than 20 bytes are compressed with LZF if that makes them shorter
// (rdbcompression).
func NewSerializer(compress bool) *Serializer { return &Serializer{compress: compress} }

// AppendLen appends a length.
func AppendLen(dst []byte, n uint64) []byte {
	switch {
	case n < 1<<6:
		return append(dst, byte(n))
	case n < 1<<14:
		return append(dst, byte(n>>8)|len14<<6, byte(n))
	case n <= math.MaxUint32:
		return binary.BigEndian.AppendUint32(append(dst, len32), uint32(n))
	}
	return binary.BigEndian.AppendUint64(append(dst, len64), n)
}

// AppendString appends a string as Redis stores every string: as a number if it is one, or compressed if that makes it shorter. The result
// is also the value of TypeString.
func AppendString[T Text](dst []byte, s *Serializer, text T) []byte {
	return s.appendString(dst, unsafeBytes(text))
}

func (s *Serializer) appendString(dst, b []byte) []byte {
	dst = s.maybeSpill(dst)
	if len(b) <= 11 {
		if n, ok := listpack.ParseInt(b); ok {
			if p, ok := appendIntEncoded(dst, n); ok {
				return p
			}
		}
	}
	if s.compress && len(b) > minCompressLen {
		if c := s.lzf.Pack(b); c != nil {
			dst = append(dst, strLZF)
			dst = AppendLen(dst, uint64(len(c)))
			dst = AppendLen(dst, uint64(len(b)))
			return append(dst, c...)
		}
	}
	return appendPlain(dst, b)
}

// appendPack appends what was built in the memory of s.packScratch, and keeps that memory for the next time.
func (s *Serializer) appendPack(dst, pack []byte) []byte {
	s.packScratch = pack[:0]
	if cap(pack) > maxRetainedScratch {
		s.packScratch = nil
	}
	return s.appendString(dst, pack)
}

func appendPlain(dst, b []byte) []byte {
	return append(AppendLen(dst, uint64(len(b))), b...)
}

func appendIntEncoded(dst []byte, n int64) ([]byte, bool) {
	switch {
	case n == int64(int8(n)):
		return append(dst, strInt8, byte(n)), true
	case n == int64(int16(n)):
		return binary.LittleEndian.AppendUint16(append(dst, strInt16), uint16(n)), true
	case n == int64(int32(n)):
		return binary.LittleEndian.AppendUint32(append(dst, strInt32), uint32(n)), true
	}
	return dst, false
}
