package store

import (
	"slices"

	"redislab/node/lzf"
)

// With list-compress-depth, all chunks of a list are compressed except this many at each end, where lists are used most. Like Redis, we
// leave nodes smaller than leastCompressed bytes as they are.

// leastCompressed is the size from which Redis compresses a node.
const leastCompressed = 48

// open returns the chunk for reading. If it is compressed, that is an uncompressed copy, in which everything has the same position each
// time.
func (c *chunk) open() *chunk {
	if c.raw == 0 {
		return c
	}
	out := make([]byte, c.raw)
	if err := lzf.Unpack(out, c.buf); err != nil {
		panic("store: a chunk of a list does not unpack: " + err.Error()) // only squeeze writes them
	}
	return &chunk{pack: pack{buf: out, n: c.n}, lp: c.lp, plain: c.plain}
}

// unpack replaces chunk i by its uncompressed form, ready to be changed.
func (l *List) unpack(i int) *chunk {
	old := l.chunks()[i]
	c := old.open()
	c.stamp = l.stamp
	l.bytes += c.size() - old.size()
	l.chunks()[i] = c
	return c
}

// inside reports whether chunk i should be compressed.
func (l *List) inside(i int) bool { return i >= l.depth && i < len(l.chunks())-l.depth }

// squeeze compresses the chunks that should be compressed, after a change.
func (l *List) squeeze(p *lzf.Packer) {
	if l.depth == 0 {
		return
	}
	last := len(l.chunks()) - 1
	if l.fresh > 1 {
		for i := l.depth; i <= last-l.depth; i++ {
			l.compress(i, p)
		}
	}
	l.fresh = 0
	for i := range min(l.depth+1, last+1) {
		for _, at := range [2]int{i, last - i} {
			if l.inside(at) {
				l.compress(at, p)
			} else if l.chunks()[at].raw > 0 {
				l.unpack(at)
			}
		}
	}
}

// compress replaces chunk i by a compressed one. It does not change the old one, which may be lent.
func (l *List) compress(i int, p *lzf.Packer) {
	c := l.chunks()[i]
	plain := c.buf[c.head:]
	if c.raw > 0 || len(plain) < leastCompressed || len(plain) >= plainChunk {
		return
	}
	packed := p.Pack(plain)
	if packed == nil {
		return
	}
	l.bytes -= c.size()
	c = &chunk{pack: pack{buf: slices.Clip(slices.Clone(packed)), n: c.n}, lp: c.lp, stamp: l.stamp, raw: uint32(len(plain)), plain: c.plain}
	l.bytes += c.size()
	l.chunks()[i] = c
}

// Compressed reports whether the list keeps its inner nodes compressed.
func (l *List) Compressed() bool { return l.depth > 0 }
