package resp

import "slices"

// A Writer with Full makes blocks. Output of any length is then written without being copied again, and can be sent and freed piece by
// piece. A block never ends within an element, except after its header.

// minBlockSize is how much Buf must hold before Full is called.
const minBlockSize = 16 << 10

// reserve makes sure that an element of size bytes is written to one block.
func (w *Writer) reserve(size int) {
	if len(w.Buf)+size > cap(w.Buf) {
		w.grow(size)
	}
}

func (w *Writer) grow(size int) {
	if w.Full != nil && len(w.Buf) >= minBlockSize {
		w.Full(size)
	}
	if size > minBlockSize {
		w.Buf = slices.Grow(w.Buf, size) // once, not for each part of the element
	}
}

// Split ends a block and continues in next, which must be empty.
func (w *Writer) Split(next []byte) {
	w.blocks = append(w.blocks, w.Buf)
	w.blockBytes += len(w.Buf)
	w.bufOffset += len(w.Buf)
	w.Buf = next
}

// Len returns the number of bytes that were written and not taken yet.
func (w *Writer) Len() int { return w.blockBytes + len(w.Buf) }

// Blocks returns the number of blocks that were written and not taken yet.
func (w *Writer) Blocks() int {
	if len(w.Buf) == 0 {
		return len(w.blocks)
	}
	return len(w.blocks) + 1
}

// Next takes the oldest block. It returns nil if there is none. The last block is Buf, which is nil afterwards.
func (w *Writer) Next() (block []byte) {
	if len(w.blocks) > 0 {
		block, w.blocks[0] = w.blocks[0], nil
		if w.blocks = w.blocks[1:]; len(w.blocks) == 0 {
			w.blocks = nil
		}
		w.blockBytes -= len(block)
		return block
	}
	if len(w.Buf) == 0 {
		return nil
	}
	block = w.Buf
	w.bufOffset += len(block)
	w.Buf = nil
	return block
}

// Drop discards everything that was written and not taken yet. It returns the blocks before Buf.
func (w *Writer) Drop() (blocks [][]byte) {
	blocks, w.blocks, w.blockBytes = w.blocks, nil, 0
	w.bufOffset += len(w.Buf)
	w.Buf = w.Buf[:0]
	return blocks
}

// Mark is a position in the output. It stays valid when blocks end or are taken.
type Mark int

// Mark returns the position where the next element begins.
func (w *Writer) Mark() Mark { return Mark(w.bufOffset + len(w.Buf)) }

// Since returns what was written since m, or nil if that is not all in one block. A single element always is.
func (w *Writer) Since(m Mark) []byte {
	if i := int(m) - w.bufOffset; i >= 0 && i <= len(w.Buf) {
		return w.Buf[i:]
	}
	return nil
}

// Truncate removes what was written since m, unless a block has ended since then.
func (w *Writer) Truncate(m Mark) { w.Buf = w.Buf[:len(w.Buf)-len(w.Since(m))] }

// Defer returns the position of an aggregate whose length is not known yet. Once the elements are written, PutArray, PutMap or PutSet must
// be called with the length.
func (w *Writer) Defer() Mark { return w.Mark() }

// PutArray inserts an array header of n elements at m.
func (w *Writer) PutArray(m Mark, n int) { w.putHeader(m, '*', int64(n)) }

// PutSet inserts a set header of n elements at m.
func (w *Writer) PutSet(m Mark, n int) {
	kind, size := w.setHeader(n)
	w.putHeader(m, kind, size)
}

// PutMap inserts a map header of n pairs at m.
func (w *Writer) PutMap(m Mark, n int) {
	kind, size := w.mapHeader(n)
	w.putHeader(m, kind, size)
}

func (w *Writer) putHeader(m Mark, kind byte, n int64) {
	var tmp [maxHeaderLen]byte
	header := appendHeader(tmp[:0], kind, n)
	i := int(m) - w.bufOffset
	switch {
	case i > len(w.Buf): // it was dropped meanwhile
	case i >= 0:
		w.Buf = slices.Insert(w.Buf, i, header...)
	default:
		w.insertHeaderBlock(-i, header)
	}
}

// insertHeaderBlock inserts a header back bytes before Buf, as a block of its own. It moves nothing but the list of blocks.
func (w *Writer) insertHeaderBlock(back int, header []byte) {
	for at := len(w.blocks) - 1; at >= 0; at-- {
		block := w.blocks[at]
		if back > len(block) {
			back -= len(block)
			continue
		}
		cut := len(block) - back
		parts := [][]byte{block[:cut:cut], slices.Clone(header), block[cut:]}
		if cut == 0 {
			parts = parts[1:]
		}
		w.blocks = slices.Replace(w.blocks, at, at+1, parts...)
		w.blockBytes += len(header)
		w.bufOffset += len(header)
		return
	}
}
