package rdb

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"math"

	"redislab/node/redis/lzf"
)

// maxPrealloc is how much memory may be reserved for a length before its bytes have been seen.
const maxPrealloc = 1 << 20

// reader reads primitives from a window onto a bufio.Reader's buffer. Small strings thus need no copy, and nothing beyond what is used is
// taken from the source.
type reader struct {
	version          int           // of the format
	src              *bufio.Reader // nil when the window holds everything
	window           []byte
	pos              int
	windowOffset     int64 // offset of window[0]
	crc              uint64
	computesChecksum bool
	valueArena       arena  // the parts of the current value
	raw, unpacked    []byte // for a string that is valid until the next one
	digits           [20]byte
	progress         func(int64) error
	progressInterval int64
	nextProgressAt   int64 // offset at which progress is due
}

func (r *reader) offset() int64 { return r.windowOffset + int64(r.pos) }

// discardRead removes what was read from the window, and adds it to the checksum.
func (r *reader) discardRead() {
	if r.computesChecksum {
		r.crc = CRC64(r.crc, r.window[:r.pos])
	}
	if r.src != nil {
		r.src.Discard(r.pos) // cannot fail: that much is buffered
	}
	r.windowOffset += int64(r.pos)
	r.window, r.pos = r.window[r.pos:], 0
}

// fill makes at least n bytes available. n must be small.
func (r *reader) fill(n int) error {
	if len(r.window)-r.pos >= n {
		return nil
	}
	if r.src == nil {
		return ErrTruncated
	}
	r.discardRead()
	if r.progress != nil && r.windowOffset >= r.nextProgressAt {
		r.nextProgressAt = r.windowOffset + r.progressInterval
		if err := r.progress(r.windowOffset); err != nil {
			return err
		}
	}
	_, err := r.src.Peek(n)
	r.window, _ = r.src.Peek(r.src.Buffered())
	if len(r.window) >= n {
		return nil
	}
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return ErrTruncated
	}
	return err
}

func (r *reader) readByte() (byte, error) {
	if r.pos == len(r.window) {
		if err := r.fill(1); err != nil {
			return 0, err
		}
	}
	r.pos++
	return r.window[r.pos-1], nil
}

// readFixed returns n bytes, which are valid until the next read. n must be small.
func (r *reader) readFixed(n int) ([]byte, error) {
	if err := r.fill(n); err != nil {
		return nil, err
	}
	r.pos += n
	return r.window[r.pos-n : r.pos], nil
}

func (r *reader) readUint64() (uint64, error) {
	p, err := r.readFixed(8)
	if err != nil {
		return 0, err
	}
	return binary.LittleEndian.Uint64(p), nil
}

// readLengthOrEncoding reads a length, or the number of a special encoding.
func (r *reader) readLengthOrEncoding() (n uint64, special bool, err error) {
	c, err := r.readByte()
	if err != nil {
		return 0, false, err
	}
	switch c >> 6 {
	case len6:
		return uint64(c), false, nil
	case lenSpecialEncoding:
		return uint64(c & 0x3f), true, nil
	case len14:
		low, err := r.readByte()
		return uint64(c&0x3f)<<8 | uint64(low), false, err
	}
	switch c {
	case len32:
		p, err := r.readFixed(4)
		if err != nil {
			return 0, false, err
		}
		return uint64(binary.BigEndian.Uint32(p)), false, nil
	case len64:
		p, err := r.readFixed(8)
		if err != nil {
			return 0, false, err
		}
		return binary.BigEndian.Uint64(p), false, nil
	}
	return 0, false, corruptError("no length begins with %#02x", c)
}

// readLength reads a length.
func (r *reader) readLength() (uint64, error) {
	n, special, err := r.readLengthOrEncoding()
	if err == nil && special {
		return 0, corruptError("a string's encoding stands in the place of a length")
	}
	return n, err
}

// readString reads a string. With keep it is valid as long as the current value, otherwise until the next read.
func (r *reader) readString(keep bool) ([]byte, error) {
	n, special, err := r.readLengthOrEncoding()
	if err != nil {
		return nil, err
	}
	if !special {
		return r.readBytes(n, keep)
	}
	return r.readEncodedString(n, keep)
}

// readEncodedString reads a string whose special encoding is known.
func (r *reader) readEncodedString(encoding uint64, keep bool) ([]byte, error) {
	switch encoding {
	case encInt8, encInt16, encInt32:
		p, err := r.readFixed(1 << encoding)
		if err != nil {
			return nil, err
		}
		return r.decimal(readSignedLE(p), keep), nil
	case encLZF:
		return r.readLZFString(keep)
	}
	return nil, corruptError("unknown string encoding %d", encoding)
}

func (r *reader) decimal(n int64, keep bool) []byte {
	if keep {
		return r.valueArena.allocDecimal(n)
	}
	return appendDecimal(r.digits[:0], n)
}

// readBytes reads n bytes.
func (r *reader) readBytes(n uint64, keep bool) ([]byte, error) {
	if n <= uint64(len(r.window)-r.pos) {
		p := r.window[r.pos : r.pos+int(n) : r.pos+int(n)]
		r.pos += int(n)
		if keep {
			p = append(r.valueArena.alloc(int(n))[:0], p...)
		}
		return p, nil
	}
	if n > math.MaxInt {
		return nil, corruptError("a string of %d bytes", n)
	}
	if r.src == nil {
		return nil, ErrTruncated // nothing will follow, so no memory is needed for it
	}
	if keep {
		return r.readLarge(r.valueArena.alloc(int(min(n, maxPrealloc)))[:0], int(n))
	}
	if r.raw == nil || cap(r.raw) > maxRetainedScratch {
		r.raw = make([]byte, 0, min(n, maxPrealloc))
	}
	p, err := r.readLarge(r.raw[:0], int(n))
	r.raw = p
	return p, err
}

// readLarge reads n bytes into dst, which grows as they arrive.
func (r *reader) readLarge(dst []byte, n int) ([]byte, error) {
	for len(dst) < n {
		if err := r.fill(1); err != nil {
			return dst, err
		}
		p := r.window[r.pos:]
		p = p[:min(len(p), n-len(dst))]
		if room := len(dst) + len(p); room > cap(dst) {
			grown := make([]byte, len(dst), min(n, max(room, 2*cap(dst))))
			copy(grown, dst)
			dst = grown
		}
		dst = append(dst, p...)
		r.pos += len(p)
	}
	return dst, nil
}

func (r *reader) readLZFString(keep bool) ([]byte, error) {
	packed, err := r.readLength()
	if err != nil {
		return nil, err
	}
	n, err := r.readLength()
	if err != nil {
		return nil, err
	}
	if n > math.MaxInt-maxPrealloc || packed > math.MaxInt || n/lzf.MaxRatio > packed {
		return nil, corruptError("malformed LZF: %d bytes cannot come out of %d", n, packed)
	}
	in, err := r.readBytes(packed, false)
	if err != nil {
		return nil, err
	}
	var out []byte
	switch {
	case keep:
		out = r.valueArena.alloc(int(n) + lzf.Step)[:n]
	case cap(r.unpacked) >= int(n)+lzf.Step && cap(r.unpacked) <= maxRetainedScratch:
		out = r.unpacked[:n]
	default:
		out = make([]byte, n, n+1<<10)
		r.unpacked = out
	}
	if err := lzf.Unpack(out, in); err != nil {
		return nil, corruptError("%v", err)
	}
	return out, nil
}
