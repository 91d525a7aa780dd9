package store

import (
	"bytes"

	"redislab/node/redis/listpack"
)

// listpackSize returns the number of bytes an element takes in a Redis listpack.
func listpackSize(b []byte) int {
	n := 0
	switch v, isInt := ParseInt(b); {
	case isInt:
		n = listpackInt(v)
	case len(b) < 1<<6:
		n = 1 + len(b)
	case len(b) < 1<<12:
		n = 2 + len(b)
	default:
		n = 5 + len(b)
	}
	return n + listpack.BacklenSize(n)
}

func listpackInt(v int64) int {
	switch {
	case v >= 0 && v <= 127:
		return 1
	case v >= -4096 && v <= 4095:
		return 2
	case v >= -1<<15 && v < 1<<15:
		return 3
	case v >= -1<<23 && v < 1<<23:
		return 4
	case v >= -1<<31 && v < 1<<31:
		return 5
	}
	return 9
}

// Delete removes count elements from index i on. All of them must exist.
func (l *List) Delete(i, count int) {
	for count > 0 {
		at, from := l.locate(i)
		c := l.chunks()[at].decompressed()
		if from == c.headroom && count >= c.n {
			count -= c.n
			l.dropSlots(at, at+1)
			continue
		}
		gone, lp, to := 0, 0, from
		for gone < count && to < len(c.buf) {
			b, next := c.at(to)
			lp += listpackSize(b)
			to = next
			gone++
		}
		l.removeFromChunk(at, from, to, gone, lp)
		count -= gone
	}
}

// Trim keeps the elements from index start up to, but not including, stop.
func (l *List) Trim(start, stop int) {
	l.Delete(stop, l.n-stop)
	l.Delete(0, start)
}

// DeleteEqual removes up to limit elements equal to b, all if limit is 0, and returns how many it removed. It starts at the tail if
// backward is set.
func (l *List) DeleteEqual(b []byte, limit int, backward bool) int {
	if limit <= 0 {
		limit = l.n
	}
	gone := 0
	if backward {
		for at := len(l.chunks()) - 1; at >= 0 && gone < limit; at-- {
			gone += l.deleteInChunkBackward(at, b, limit-gone)
		}
		return gone
	}
	for at := 0; at < len(l.chunks()) && gone < limit; {
		chunks := len(l.chunks())
		gone += l.deleteInChunk(at, b, limit-gone)
		if len(l.chunks()) == chunks {
			at++
		}
	}
	return gone
}

func (l *List) deleteInChunk(at int, b []byte, limit int) int {
	c, gone := l.chunks()[at].decompressed(), 0
	lp := listpackSize(b)
	for pos := c.headroom; pos < len(c.buf) && gone < limit; {
		e, next := c.at(pos)
		if !bytes.Equal(e, b) {
			pos = next
			continue
		}
		gone++
		last, behind := c.n == 1, len(c.buf)-next
		l.removeFromChunk(at, pos, next, 1, lp)
		if last {
			break
		}
		c = l.chunks()[at]
		pos = len(c.buf) - behind
	}
	return gone
}

func (l *List) deleteInChunkBackward(at int, b []byte, limit int) int {
	c, gone := l.chunks()[at].decompressed(), 0
	lp := listpackSize(b)
	for pos := len(c.buf); pos > c.headroom && gone < limit; {
		from := c.prevPos(pos)
		e, next := c.at(from)
		if !bytes.Equal(e, b) {
			pos = from
			continue
		}
		gone++
		last, ahead := c.n == 1, from-c.headroom
		l.removeFromChunk(at, from, next, 1, lp)
		if last {
			break
		}
		c = l.chunks()[at]
		pos = c.headroom + ahead
	}
	return gone
}
