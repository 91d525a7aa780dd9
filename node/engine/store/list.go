package store

import (
	"iter"
	"slices"
)

// List is a list value: a deque of chunks, each a pack of elements, like Redis's quicklist. Pushing and popping at both ends takes constant
// time, and an index is found by skipping whole chunks. The chunks are filled by Redis's rule (list-max-listpack-size), so they can be
// written to an RDB file as they are.
type List struct {
	chunkSlots      []*listNode // chunks in slots[first:]
	firstSlot       int
	n               int
	bytes           int   // memory of all chunks
	maxListpackSize int   // list-max-listpack-size
	compressDepth   int   // list-compress-depth
	newChunks       int32 // chunks created since the last compressInner; more than one if an inner chunk has changed
	loanStamp       uint32
	plainThreshold  uint32 // size from which an element has a node of its own, 0 for the version's rule

	isListpack                  bool // the encoding is "listpack"
	usesListpack, plainOversize bool // the version has listpackListsSince, plainOversizeSince
}

// listNode is one node of the list. listpackBytes is the size of its listpack in Redis, which has the same limit of 4 GB.
// A chunk whose stamp differs from the list's was lent and must not be changed: see own.
type listNode struct {
	packedList
	listpackBytes   uint32
	loanStamp       uint32
	uncompressedLen uint32 // uncompressed length of buf if it is compressed, otherwise 0
	isPlain         bool   // Redis keeps the only element without a listpack
}

// chunkOverhead is the memory of a chunk struct and its place in the deque.
const chunkOverhead = 56

// listpackOverhead is the size of a listpack's header and end mark.
const listpackOverhead = 7

// NewList returns an empty quicklist whose chunks follow lim.ListSize. Compact makes it a listpack.
func NewList(lim *Limits) *List {
	return &List{
		maxListpackSize: lim.ListSize, compressDepth: lim.ListDepth, plainThreshold: lim.ListPlain,
		usesListpack: lim.Speaks.Behaves(listpackListsSince), plainOversize: lim.Speaks.Behaves(plainOversizeSince),
	}
}

// Kind returns KindList.
func (l *List) Kind() Kind { return KindList }

// Len returns the number of elements.
func (l *List) Len() int { return l.n }

// Size returns the approximate memory in bytes.
func (l *List) Size() int { return l.bytes + 64 + cap(l.chunkSlots)*8 }

// Clone returns a deep copy.
func (l *List) Clone() Value {
	c := *l
	c.chunkSlots, c.firstSlot, c.bytes, c.loanStamp = make([]*listNode, 0, len(l.chunks())), 0, 0, 0
	for _, old := range l.chunks() {
		own := &listNode{packedList: old.clone(), listpackBytes: old.listpackBytes, uncompressedLen: old.uncompressedLen, isPlain: old.isPlain}
		c.chunkSlots = append(c.chunkSlots, own)
		c.bytes += own.size() + chunkOverhead
	}
	return &c
}

// Lend returns a read-only view of the list as it is now: see Object.LendValue.
func (l *List) Lend(*Loans) Value {
	l.loanStamp++
	lent := *l
	lent.chunkSlots, lent.firstSlot = slices.Clone(l.chunks()), 0
	return &lent
}

// mutableChunk returns chunk i, ready to be changed. If the chunk was lent, that is a copy in which everything has the same position.
func (l *List) mutableChunk(i int) *listNode {
	c := l.chunks()[i]
	if l.compressDepth > 0 && l.shouldCompress(i) {
		l.newChunks += 2
	}
	if c.uncompressedLen > 0 {
		return l.decompress(i)
	}
	if c.loanStamp == l.loanStamp {
		return c
	}
	clone := *c
	clone.buf = append(make([]byte, 0, cap(c.buf)), c.buf...)
	clone.loanStamp = l.loanStamp
	l.chunks()[i] = &clone
	return &clone
}

func (l *List) chunks() []*listNode { return l.chunkSlots[l.firstSlot:] }

// PushBack adds a copy of b at the tail.
func (l *List) PushBack(b []byte) { l.pushBack(l.tailWithRoomFor(b), b) }

// PushAll adds copies of elements at the tail, in blocks of just the right size. An empty list becomes a listpack if they fit into one.
func (l *List) PushAll(elems [][]byte) {
	l.isListpack = l.usesListpack && l.n == 0 && l.fitsListpack(elems)
	for i, b := range elems {
		c := l.tailWithRoomFor(b)
		if c.n == 0 {
			c.reserve(l.chunkSize(elems[i:]))
			l.bytes += c.size()
		}
		l.pushBack(c, b)
	}
}

// tailWithRoomFor returns the last chunk, or a new one if b does not fit into it.
func (l *List) tailWithRoomFor(b []byte) *listNode {
	if len(l.chunkSlots) > l.firstSlot {
		if last := len(l.chunks()) - 1; l.fits(l.chunks()[last], len(b)) {
			return l.mutableChunk(last)
		}
	}
	c := l.newChunk(l.needsPlainNode(len(b)))
	l.appendSlot(c)
	return c
}

func (l *List) pushBack(c *listNode, b []byte) {
	before := cap(c.buf)
	c.pushBack(b)
	l.bytes += cap(c.buf) - before
	c.listpackBytes += uint32(listpackSize(b))
	l.n++
}

// chunkSize returns the size of the chunk that the first of the elements will share with as many others as fit.
func (l *List) chunkSize(elems [][]byte) int {
	c := listNode{listpackBytes: listpackOverhead, isPlain: l.needsPlainNode(len(elems[0]))}
	for _, b := range elems {
		if c.n > 0 && !l.fits(&c, len(b)) {
			break
		}
		c.listpackBytes += uint32(listpackSize(b))
		c.n++
	}
	return packedSize(elems[:c.n], 0)
}

// PushFront adds a copy of b at the head.
func (l *List) PushFront(b []byte) {
	if len(l.chunkSlots) == l.firstSlot || !l.fits(l.chunkSlots[l.firstSlot], len(b)) {
		l.addSlot(0, l.newChunk(l.needsPlainNode(len(b))))
	}
	c := l.mutableChunk(0)
	before := cap(c.buf)
	c.pushFront(b)
	l.bytes += cap(c.buf) - before
	c.listpackBytes += uint32(listpackSize(b))
	l.n++
}

func (l *List) newChunk(plain bool) *listNode {
	l.bytes += chunkOverhead
	l.newChunks++
	return &listNode{listpackBytes: listpackOverhead, loanStamp: l.loanStamp, isPlain: plain}
}

// appendSlot adds a chunk at the end. A list that is used as a queue moves along its slots, so appendSlot reuses the free ones in front
// before the slice grows.
func (l *List) appendSlot(c *listNode) {
	if used := len(l.chunkSlots) - l.firstSlot; len(l.chunkSlots) == cap(l.chunkSlots) && l.firstSlot > used {
		copy(l.chunkSlots, l.chunkSlots[l.firstSlot:])
		clear(l.chunkSlots[used:])
		l.chunkSlots, l.firstSlot = l.chunkSlots[:used], 0
	}
	l.chunkSlots = append(l.chunkSlots, c)
}

// addSlot inserts a chunk before chunk i.
func (l *List) addSlot(i int, c *listNode) {
	if i > 0 {
		l.chunkSlots = slices.Insert(l.chunkSlots, l.firstSlot+i, c)
		return
	}
	if l.firstSlot == 0 {
		used := len(l.chunkSlots)
		room := used/2 + 1
		slots := make([]*listNode, room+used, room+used+used/2)
		copy(slots[room:], l.chunkSlots)
		l.chunkSlots, l.firstSlot = slots, room
	}
	l.firstSlot--
	l.chunkSlots[l.firstSlot] = c
}

// dropSlots removes the chunks from index from up to, but not including, to.
func (l *List) dropSlots(from, to int) {
	for _, c := range l.chunks()[from:to] {
		l.bytes -= c.size() + chunkOverhead
		l.n -= c.n
	}
	if from == 0 {
		clear(l.chunks()[:to])
		l.firstSlot += to
		return
	}
	l.chunkSlots = slices.Delete(l.chunkSlots, l.firstSlot+from, l.firstSlot+to)
}

// PopFront removes the head element and reports whether there was one. fn gets the element, which is valid only during the call.
func (l *List) PopFront(fn func(b []byte)) bool {
	if l.n == 0 {
		return false
	}
	c := l.chunkSlots[l.firstSlot].decompressed()
	b, next := c.at(c.headroom)
	fn(b)
	l.removeFromChunk(0, c.headroom, next, 1, listpackSize(b))
	return true
}

// PopBack removes the tail element: see PopFront.
func (l *List) PopBack(fn func(b []byte)) bool {
	if l.n == 0 {
		return false
	}
	c := l.chunkSlots[len(l.chunkSlots)-1].decompressed()
	pos := c.prevPos(len(c.buf))
	b, next := c.at(pos)
	fn(b)
	l.removeFromChunk(len(l.chunkSlots)-1-l.firstSlot, pos, next, 1, listpackSize(b))
	return true
}

// removeFromChunk removes count elements between two positions of chunk i. lp is their size in a listpack.
func (l *List) removeFromChunk(i, from, to, count, lp int) {
	c := l.chunks()[i]
	if count == c.n {
		l.dropSlots(i, i+1)
		return
	}
	c = l.mutableChunk(i)
	before := cap(c.buf)
	c.remove(from, to, count)
	l.bytes += cap(c.buf) - before
	c.listpackBytes -= uint32(lp)
	l.n -= count
}

// locate returns the chunk of element i and the element's position in it. i must be in range.
func (l *List) locate(i int) (at, pos int) {
	chunks := l.chunks()
	if i < l.n/2 {
		for at = 0; i >= chunks[at].n; at++ {
			i -= chunks[at].n
		}
		return at, chunks[at].decompressed().seek(i)
	}
	back := l.n - i // ≥ 1, elements from i to the end
	for at = len(chunks) - 1; back > chunks[at].n; at-- {
		back -= chunks[at].n
	}
	return at, chunks[at].decompressed().seek(chunks[at].n - back)
}

// Index returns element i, counted from the head, or nil if i is out of range. It is valid until the list changes.
func (l *List) Index(i int) []byte {
	if i < 0 || i >= l.n {
		return nil
	}
	at, pos := l.locate(i)
	b, _ := l.chunks()[at].decompressed().at(pos)
	return b
}

// Range returns up to count elements from index i on.
func (l *List) Range(i, count int) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		if i < 0 || i >= l.n || count <= 0 {
			return
		}
		at, pos := l.locate(i)
		for chunks, first := l.chunks(), true; ; first = false {
			c := chunks[at].decompressed()
			if !first {
				pos = c.headroom
			}
			for pos < len(c.buf) {
				b, next := c.at(pos)
				if !yield(b) {
					return
				}
				if count--; count == 0 {
					return
				}
				pos = next
			}
			if at++; at == len(chunks) {
				return
			}
		}
	}
}

// All returns the elements from head to tail.
func (l *List) All() iter.Seq[[]byte] { return l.Range(0, l.n) }

// Backward returns the elements from tail to head.
func (l *List) Backward() iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		chunks := l.chunks()
		for at := len(chunks) - 1; at >= 0; at-- {
			c := chunks[at].decompressed()
			for pos := len(c.buf); pos > c.headroom; {
				pos = c.prevPos(pos)
				if b, _ := c.at(pos); !yield(b) {
					return
				}
			}
		}
	}
}

// Chunk is one node of a list, for the RDB writer.
type Chunk struct{ c *listNode }

// Len returns the number of elements.
func (c Chunk) Len() int { return c.c.n }

// ListpackSize returns the number of bytes the elements take as a listpack.
func (c Chunk) ListpackSize() int { return int(c.c.listpackBytes) }

// Plain reports whether Redis keeps the node's only element as it is, without a listpack.
func (c Chunk) Plain() bool { return c.c.isPlain }

// Compressed reports whether the node is compressed.
func (c Chunk) Compressed() bool { return c.c.uncompressedLen > 0 }

// All returns the elements in order.
func (c Chunk) All() iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		open := c.c.decompressed()
		for pos := open.headroom; pos < len(open.buf); {
			b, next := open.at(pos)
			if !yield(b) {
				return
			}
			pos = next
		}
	}
}

// Chunks returns the nodes from head to tail.
func (l *List) Chunks() iter.Seq[Chunk] {
	return func(yield func(Chunk) bool) {
		for _, c := range l.chunks() {
			if !yield(Chunk{c}) {
				return
			}
		}
	}
}
