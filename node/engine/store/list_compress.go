package store

import (
	"slices"

	"redislab/node/redis/lzf"
)

// With list-compress-depth, all chunks of a list are compressed except this many at each end, where lists are used most. Like Redis, we
// leave nodes smaller than minCompressedSize bytes as they are.

// minCompressedSize is the size from which Redis compresses a node.
const minCompressedSize = 48

// decompressed returns the chunk for reading. If it is compressed, that is an uncompressed copy, in which everything has the same position each
// time.
func (c *listNode) decompressed() *listNode {
	if c.uncompressedLen == 0 {
		return c
	}
	out := make([]byte, c.uncompressedLen)
	if err := lzf.Unpack(out, c.buf); err != nil {
		panic("store: a chunk of a list does not unpack: " + err.Error()) // only squeeze writes them
	}
	return &listNode{packedList: packedList{buf: out, n: c.n}, listpackBytes: c.listpackBytes, isPlain: c.isPlain}
}

// decompress replaces chunk i by its uncompressed form, ready to be changed.
func (l *List) decompress(i int) *listNode {
	old := l.chunks()[i]
	c := old.decompressed()
	c.loanStamp = l.loanStamp
	l.bytes += c.size() - old.size()
	l.chunks()[i] = c
	return c
}

// shouldCompress reports whether chunk i should be compressed.
func (l *List) shouldCompress(i int) bool {
	return i >= l.compressDepth && i < len(l.chunks())-l.compressDepth
}

// compressInner compresses the chunks that should be compressed, after a change.
func (l *List) compressInner(p *lzf.Packer) {
	if l.compressDepth == 0 {
		return
	}
	last := len(l.chunks()) - 1
	if l.newChunks > 1 {
		for i := l.compressDepth; i <= last-l.compressDepth; i++ {
			l.compress(i, p)
		}
	}
	l.newChunks = 0
	for i := range min(l.compressDepth+1, last+1) {
		for _, at := range [2]int{i, last - i} {
			if l.shouldCompress(at) {
				l.compress(at, p)
			} else if l.chunks()[at].uncompressedLen > 0 {
				l.decompress(at)
			}
		}
	}
}

// compress replaces chunk i by a compressed one. It does not change the old one, which may be lent.
func (l *List) compress(i int, p *lzf.Packer) {
	c := l.chunks()[i]
	plain := c.buf[c.headroom:]
	if c.uncompressedLen > 0 || len(plain) < minCompressedSize || len(plain) >= defaultPlainThreshold {
		return
	}
	packed := p.Pack(plain)
	if packed == nil {
		return
	}
	l.bytes -= c.size()
	c = &listNode{packedList: packedList{buf: slices.Clip(slices.Clone(packed)), n: c.n}, listpackBytes: c.listpackBytes, loanStamp: l.loanStamp, uncompressedLen: uint32(len(plain)), isPlain: c.isPlain}
	l.bytes += c.size()
	l.chunks()[i] = c
}

// Compressed reports whether the list keeps its inner nodes compressed.
func (l *List) Compressed() bool { return l.compressDepth > 0 }
