package repl

import (
	"bytes"
	"sort"
)

// Backlog holds the part of the replication stream that somebody may still need: the last bytes, for replicas that reconnect, and what the
// slowest replica has not been sent yet. All replicas share these bytes. Offsets count the bytes of the stream from 1, as in Redis.
type Backlog struct {
	size       int
	nextOffset int64 // offset the next byte will get
	histLen    int   // bytes before next that a replica may continue from, size at most
	blocks     []backlogBlock
}

// backlogBlock is a piece of the stream. Its bytes never change, but more may be appended.
type backlogBlock struct {
	first int64 // offset of its first byte
	size  int   // bytes when it is full
	data  []byte
}

func (b *backlogBlock) end() int64 { return b.first + int64(len(b.data)) }

// blockSize is the size of a block. A small backlog has smaller ones, so that it still consists of several.
const blockSize = 64 << 10

// NewBacklog returns a backlog of size bytes. The first byte appended will have offset next.
func NewBacklog(size int, next int64) *Backlog { return &Backlog{size: size, nextOffset: next} }

// Append adds bytes of the stream.
func (b *Backlog) Append(p []byte) {
	b.nextOffset += int64(len(p))
	b.histLen = min(b.histLen+len(p), b.size)
	for len(p) > 0 {
		last := len(b.blocks) - 1
		if last < 0 || len(b.blocks[last].data) == b.blocks[last].size {
			if last > 0 && bytes.Equal(b.blocks[last].data, b.blocks[last-1].data) {
				b.blocks[last].data = b.blocks[last-1].data // so a lab can fill a large buffer with little memory
			}
			size := min(max(b.size/16, 1<<10), blockSize)
			block := backlogBlock{first: b.nextOffset - int64(len(p)), size: size}
			if last >= 0 { // the first block grows with its bytes, since most nodes of a lab get few
				block.data = make([]byte, 0, size)
			}
			b.blocks = append(b.blocks, block)
			last++
		}
		data := &b.blocks[last].data
		n := min(len(p), b.blocks[last].size-len(*data))
		*data = append(*data, p[:n]...)
		p = p[n:]
	}
}

// Trim frees the blocks that nobody needs: those before the last size bytes and before wanted, the offset that the slowest replica reads
// next.
func (b *Backlog) Trim(wanted int64) {
	wanted = min(wanted, b.FirstOffset())
	gone := 0
	for gone < len(b.blocks) && b.blocks[gone].end() <= wanted {
		b.blocks[gone] = backlogBlock{}
		gone++
	}
	b.blocks = b.blocks[gone:]
}

// FirstOffset returns the offset of the oldest byte held for reconnecting replicas (repl_backlog_first_byte_offset).
func (b *Backlog) FirstOffset() int64 { return b.nextOffset - int64(b.histLen) }

// NextOffset returns the offset that the next byte will get.
func (b *Backlog) NextOffset() int64 { return b.nextOffset }

// Len returns the number of bytes held for reconnecting replicas (repl_backlog_histlen).
func (b *Backlog) Len() int { return b.histLen }

// HeldBytes returns the number of bytes held for any replica.
func (b *Backlog) HeldBytes() int64 {
	if len(b.blocks) == 0 {
		return 0
	}
	return b.nextOffset - b.blocks[0].first
}

// Size returns how many of the last bytes the backlog keeps.
func (b *Backlog) Size() int { return b.size }

// Has reports whether a replica can continue at offset: the byte there is held, or it is the next one.
func (b *Backlog) Has(offset int64) bool { return offset >= b.FirstOffset() && offset <= b.nextOffset }

// At returns bytes of the stream from offset on, as many as are contiguous in memory, or nil if there are none. They belong to the backlog
// and never change.
func (b *Backlog) At(offset int64) []byte {
	i := sort.Search(len(b.blocks), func(i int) bool { return b.blocks[i].end() > offset })
	if i == len(b.blocks) || offset < b.blocks[i].first {
		return nil
	}
	data := b.blocks[i].data[offset-b.blocks[i].first:]
	return data[:len(data):len(data)]
}

// Resize changes the size. It keeps as many of the last bytes as fit.
func (b *Backlog) Resize(size int) {
	b.size = size
	b.histLen = min(b.histLen, size)
}
