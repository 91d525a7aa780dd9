// Package sparse queues bytes without storing their long runs of zeros. Two thirds of a packet of the cluster bus are zeros, and when a
// simulated cluster of 100 nodes starts, 20,000 packets are under way at once.
//
//	var q sparse.Queue
//	q.WriteSparse(packet)
//	n := q.Take(buf)
//
// The manual doesn't show this package's names, so it promises nothing.
package sparse

import (
	"bytes"
	"encoding/binary"
)

// Queue is a first-in, first-out queue of bytes. The zero value is empty.
type Queue struct {
	records      bytes.Buffer // each has a header, and the bytes that come before its zeros
	size         int
	plain, zeros uint16 // what is left of the record that Take has begun
}

const (
	headerSize = 4         // the number of plain bytes and the number of zeros, 16 bits each
	maxRecord  = 1<<16 - 8 // bytes that a record stands for
	word       = 8         // zeros are found a word at a time
)

// Len returns the number of bytes in the queue.
func (q *Queue) Len() int { return q.size }

// Cap returns the number of bytes of memory that the queue holds.
func (q *Queue) Cap() int { return q.records.Cap() }

// Grow makes room for n more bytes of memory.
func (q *Queue) Grow(n int) { q.records.Grow(n) }

// WritePlain adds p to the queue as it is.
func (q *Queue) WritePlain(p []byte) {
	q.records.Grow(len(p) + headerSize*(len(p)/maxRecord+1))
	for len(p) > 0 {
		n := min(len(p), maxRecord)
		q.add(p[:n], 0)
		p = p[n:]
	}
}

// WriteSparse adds p to the queue. It takes longer than WritePlain, and less memory if p has runs of zeros.
func (q *Queue) WriteSparse(p []byte) {
	room := 0
	for rest := p; len(rest) > 0; {
		plain, zeros := nextRecord(rest)
		room, rest = room+headerSize+plain, rest[plain+zeros:]
	}
	q.records.Grow(room)
	for len(p) > 0 {
		plain, zeros := nextRecord(p)
		q.add(p[:plain], zeros)
		p = p[plain+zeros:]
	}
}

// nextRecord returns how many bytes of p come before its first run of zeros, and the length of that run.
func nextRecord(p []byte) (plain, zeros int) {
	p = p[:min(len(p), maxRecord)]
	for len(p) >= word && binary.LittleEndian.Uint64(p) != 0 {
		p, plain = p[word:], plain+word
	}
	if len(p) < word {
		return plain + len(p), 0
	}
	for len(p) >= word && binary.LittleEndian.Uint64(p) == 0 {
		p, zeros = p[word:], zeros+word
	}
	return plain, zeros
}

func (q *Queue) add(plain []byte, zeros int) {
	var header [headerSize]byte
	binary.LittleEndian.PutUint16(header[:], uint16(len(plain)))
	binary.LittleEndian.PutUint16(header[2:], uint16(zeros))
	q.records.Write(header[:])
	q.records.Write(plain)
	q.size += len(plain) + zeros
}

// Take moves the oldest bytes to p, as many as fit, and returns their number.
func (q *Queue) Take(p []byte) int {
	p = p[:min(len(p), q.size)]
	for rest := p; len(rest) > 0; {
		if q.plain == 0 && q.zeros == 0 {
			header := q.records.Next(headerSize)
			q.plain, q.zeros = binary.LittleEndian.Uint16(header), binary.LittleEndian.Uint16(header[2:])
		}
		plain := copy(rest, q.records.Next(min(int(q.plain), len(rest))))
		zeros := min(int(q.zeros), len(rest)-plain)
		clear(rest[plain : plain+zeros])
		q.plain, q.zeros, rest = q.plain-uint16(plain), q.zeros-uint16(zeros), rest[plain+zeros:]
	}
	q.size -= len(p)
	return len(p)
}
