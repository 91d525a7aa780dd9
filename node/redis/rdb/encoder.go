package rdb

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"io"
)

// writeBufferSize is how much an Encoder collects before it writes.
const writeBufferSize = 64 << 10

// Options are the directives of redis.conf about writing, and the version of the format.
type Options struct {
	Compress bool // rdbcompression
	Checksum bool // rdbchecksum
	Version  int  // for the header; 0 means Version10
}

// Encoder writes an RDB file. After an error it writes nothing more, and every method returns that error. So it is enough to check the
// error of Close.
type Encoder struct {
	w        io.Writer
	s        *Serializer
	buf      []byte
	crc      uint64
	checksum bool
	version  int
	size     int64
	err      error
}

// NewEncoder returns an Encoder that writes to w.
func NewEncoder(w io.Writer, o Options) *Encoder {
	return &Encoder{w: w, s: NewSerializer(o.Compress), checksum: o.Checksum, version: cmp.Or(o.Version, Version10)}
}

// Header writes the signature with the version.
func (e *Encoder) Header() error {
	format := redisSignature + "%04d"
	if e.version == Version80 {
		format = valkeySignature + "%03d"
	}
	return e.Append(func(dst []byte, _ *Serializer) []byte { return fmt.Appendf(dst, format, e.version) })
}

// Aux writes a fact about the file, such as "redis-ver".
func (e *Encoder) Aux(key, val string) error {
	return e.Append(func(dst []byte, s *Serializer) []byte {
		return AppendString(AppendString(append(dst, opAux), s, key), s, val)
	})
}

// SelectDB writes which database the following keys belong to.
func (e *Encoder) SelectDB(db int) error {
	return e.Append(func(dst []byte, _ *Serializer) []byte { return AppendSelectDB(dst, db) })
}

// ResizeDB writes how many keys the reader should make room for, and how many of them expire.
func (e *Encoder) ResizeDB(keys, expires uint64) error {
	return e.Append(func(dst []byte, _ *Serializer) []byte { return AppendResizeDB(dst, keys, expires) })
}

// Append calls fn to append to the Encoder's buffer, with the Encoder's Serializer:
//
//	e.Append(func(dst []byte, s *rdb.Serializer) []byte {
//		return rdb.AppendString(rdb.AppendKey(dst, s, rdb.Meta{}, rdb.TypeString, "k"), s, "v")
//	})
func (e *Encoder) Append(fn func(dst []byte, s *Serializer) []byte) error {
	if e.err != nil {
		return e.err
	}
	e.buf = fn(e.buf, e.s)
	if len(e.buf) >= writeBufferSize {
		return e.Flush()
	}
	return nil
}

// AppendLarge is Append for a value of any size: it writes what fn appends piece by piece. The numbers of elements that fn gives must
// therefore be right.
func (e *Encoder) AppendLarge(fn func(dst []byte, s *Serializer) []byte) error {
	e.s.spill = func(dst []byte) []byte {
		e.put(dst)
		return dst[:0]
	}
	defer func() { e.s.spill = nil }()
	return e.Append(fn)
}

// Write writes records that the Append functions have made elsewhere.
func (e *Encoder) Write(records []byte) (int, error) {
	if len(e.buf)+len(records) < writeBufferSize && e.err == nil {
		e.buf = append(e.buf, records...)
		return len(records), nil
	}
	if err := e.Flush(); err != nil {
		return 0, err
	}
	if e.put(records); e.err != nil {
		return 0, e.err
	}
	return len(records), nil
}

// Flush writes what is in the buffer.
func (e *Encoder) Flush() error {
	if len(e.buf) > 0 {
		e.put(e.buf)
		e.buf = e.buf[:0]
		if cap(e.buf) > maxRetainedScratch {
			e.buf = nil
		}
	}
	return e.err
}

// Close writes the end mark, the checksum and what is in the buffer. It does not close the writer.
func (e *Encoder) Close() error {
	e.Append(func(dst []byte, _ *Serializer) []byte { return append(dst, opEOF) })
	if err := e.Flush(); err != nil {
		return err
	}
	e.buf = binary.LittleEndian.AppendUint64(e.buf, e.crc)
	return e.Flush()
}

func (e *Encoder) put(p []byte) {
	if e.err != nil {
		return
	}
	if e.checksum {
		e.crc = CRC64(e.crc, p)
	}
	n, err := e.w.Write(p)
	e.size += int64(n)
	if err == nil && n < len(p) {
		err = io.ErrShortWrite
	}
	if err != nil {
		e.err = fmt.Errorf("rdb: writing at byte %d: %w", e.size, err)
	}
}
