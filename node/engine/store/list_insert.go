package store

// Changes in the middle of a list cut and join its chunks as Redis does. DUMP shows the chunks, and only a list of one chunk becomes a
// listpack again.

// Set replaces element i, which must exist. Like Redis, it keeps the element in its chunk, unless it needs or had a plain node.
func (l *List) Set(i int, b []byte) {
	at, pos := l.locate(i)
	if c := l.chunks()[at]; c.isPlain || l.needsPlainNode(len(b)) {
		first := pos == c.headroom
		l.InsertAfter(i, b)
		l.Delete(i, 1)
		if !first {
			l.mergeAround(at + 1)
		}
		return
	}
	c := l.mutableChunk(at)
	old, _ := c.at(pos)
	c.listpackBytes += uint32(listpackSize(b) - listpackSize(old))
	before := cap(c.buf)
	c.replace(pos, b)
	l.bytes += cap(c.buf) - before
}

// Insert inserts a copy of b before element i. i may be the length of the list.
func (l *List) Insert(i int, b []byte) {
	if i == l.n {
		l.PushBack(b)
		return
	}
	at, pos := l.locate(i)
	switch c := l.chunks()[at]; {
	case l.fits(c, len(b)):
		l.insertAt(at, pos, b)
	case pos > c.headroom:
		l.splitFor(at, pos, b, at, at+1)
	case at > 0 && l.fits(l.chunks()[at-1], len(b)):
		l.pushBack(l.mutableChunk(at-1), b)
	default:
		l.insertOwnChunk(at, b)
	}
}

// InsertAfter inserts a copy of b after element i, which must exist.
func (l *List) InsertAfter(i int, b []byte) {
	at, pos := l.locate(i)
	c := l.chunks()[at].decompressed()
	_, pos = c.at(pos)
	switch {
	case l.fits(c, len(b)):
		l.insertAt(at, pos, b)
	case pos < c.endPos():
		l.splitFor(at, pos, b, at+1, at)
	case at+1 < len(l.chunks()) && l.fits(l.chunks()[at+1], len(b)):
		l.insertAt(at+1, l.mutableChunk(at+1).firstPos(), b)
	default:
		l.insertOwnChunk(at+1, b)
	}
}

func (l *List) insertAt(i, pos int, b []byte) {
	c := l.mutableChunk(i)
	before := cap(c.buf)
	c.insert(pos, b)
	l.bytes += cap(c.buf) - before
	c.listpackBytes += uint32(listpackSize(b))
	l.n++
}

// insertOwnChunk inserts a chunk with b before chunk i.
func (l *List) insertOwnChunk(i int, b []byte) {
	c := l.newChunk(l.needsPlainNode(len(b)))
	l.addSlot(i, c)
	l.pushBack(c, b)
	l.newChunks++ // the chunk may be an inner one
}

// splitFor divides chunk i and inserts b at the cut. The halves are the chunks i and i+1: taker gets b, and other may join its neighbours.
func (l *List) splitFor(i, pos int, b []byte, taker, other int) {
	l.split(i, pos)
	switch {
	case l.needsPlainNode(len(b)):
		l.insertOwnChunk(i+1, b)
		return
	case taker == i:
		l.pushBack(l.mutableChunk(i), b)
	default:
		l.insertAt(taker, l.mutableChunk(taker).firstPos(), b)
	}
	l.mergeAround(other)
}

// split divides chunk i at a position inside it.
func (l *List) split(i, pos int) {
	c := l.mutableChunk(i)
	rest := l.newChunk(false)
	for at := pos; at < len(c.buf); {
		b, next := c.at(at)
		rest.pushBack(b)
		rest.listpackBytes += uint32(listpackSize(b))
		at = next
	}
	before := cap(c.buf)
	c.remove(pos, len(c.buf), rest.n)
	c.listpackBytes -= rest.listpackBytes - listpackOverhead
	l.bytes += cap(c.buf) - before + cap(rest.buf)
	l.addSlot(i+1, rest)
}

// mergeAround joins chunks that fit into one: the two before chunk i, the two after it, and then chunk i with each neighbour.
func (l *List) mergeAround(i int) {
	if l.merge(i - 2) {
		i--
	}
	l.merge(i + 1)
	if l.merge(i - 1) {
		i--
	}
	l.merge(i)
}

// merge joins chunk i and the next one if both exist and fit into one. It reports whether it did.
func (l *List) merge(i int) bool {
	if i < 0 || i+1 >= len(l.chunks()) {
		return false
	}
	a, b := l.chunks()[i], l.chunks()[i+1]
	if a.isPlain || b.isPlain || !chunkFits(l.maxListpackSize, int(a.listpackBytes)+int(b.listpackBytes)-listpackOverhead, a.n+b.n) {
		return false
	}
	a = l.mutableChunk(i)
	for e := range (Chunk{b}).All() {
		l.pushBack(a, e)
	}
	l.dropSlots(i+1, i+2)
	return true
}
