package store

import "bytes"

// packedList is a sequence of byte strings in one block of memory. The small encodings of lists, hashes, sets and sorted sets are made of packs. Like
// Redis's listpack, it has no pointers and little overhead, and can be walked both ways. It does not use the listpack's byte format, which
// only the RDB codec needs.
//
// An entry is its length as a base 128 number (low digits first), its bytes, and the length again, mirrored, so that it can be read from
// the end. Positions are offsets into buf. Positions and returned slices, which point into the block, are valid until the next change.
type packedList struct {
	buf      []byte // entries are in buf[head:]
	headroom int    // unused bytes in front, so that pushing and popping there moves no entries
	n        int    // entries
}

// packSizeStep is the unit to which block sizes are rounded up. The garbage collector's size classes do so anyway.
const packSizeStep = 16

// varintLen returns the number of bytes that a length takes.
func varintLen(n int) int {
	d := 1
	for ; n >= 0x80; n >>= 7 {
		d++
	}
	return d
}

func entrySize(n int) int { return n + 2*varintLen(n) }

func totalLen(parts [][]byte) (n int) {
	for _, b := range parts {
		n += len(b)
	}
	return n
}

// size returns the memory of the block.
func (p *packedList) size() int { return cap(p.buf) }

// firstPos returns the position of the first entry. It equals end if the pack is empty.
func (p *packedList) firstPos() int { return p.headroom }

// endPos returns the position after the last entry.
func (p *packedList) endPos() int { return len(p.buf) }

// at returns the entry at a position, and the position of the next one.
func (p *packedList) at(pos int) (b []byte, next int) {
	n := int(p.buf[pos])
	if n < 0x80 {
		pos++
		return p.buf[pos : pos+n : pos+n], pos + n + 1
	}
	return p.atLong(pos)
}

func (p *packedList) atLong(pos int) (b []byte, next int) {
	n, d := 0, 0
	for {
		c := p.buf[pos+d]
		n |= int(c&0x7f) << (7 * d)
		d++
		if c < 0x80 {
			break
		}
	}
	pos += d
	return p.buf[pos : pos+n : pos+n], pos + n + d
}

// prevPos returns the position of the entry that ends at pos.
func (p *packedList) prevPos(pos int) int {
	n, d := 0, 0
	for {
		c := p.buf[pos-1-d]
		n |= int(c&0x7f) << (7 * d)
		d++
		if c < 0x80 {
			break
		}
	}
	return pos - n - 2*d
}

// seek returns the position of entry i. It starts from the nearer end.
func (p *packedList) seek(i int) int {
	if i <= p.n/2 {
		pos := p.headroom
		for ; i > 0; i-- {
			_, pos = p.at(pos)
		}
		return pos
	}
	pos := len(p.buf)
	for i = p.n - i; i > 0; i-- {
		pos = p.prevPos(pos)
	}
	return pos
}

// put writes an entry at pos, where there must be room for it.
func (p *packedList) put(pos int, parts ...[]byte) {
	n := totalLen(parts)
	end := pos + entrySize(n)
	for rest := n; ; rest >>= 7 {
		c := byte(rest & 0x7f)
		if rest >= 0x80 {
			c |= 0x80
		}
		p.buf[pos] = c
		end--
		p.buf[end] = c
		pos++
		if rest < 0x80 {
			break
		}
	}
	for _, b := range parts {
		pos += copy(p.buf[pos:], b)
	}
}

// extend makes room for size bytes after the last entry.
func (p *packedList) extend(size int) {
	used := len(p.buf) - p.headroom
	switch {
	case len(p.buf)+size <= cap(p.buf):
	case p.headroom > used/4 && used+size <= cap(p.buf):
		copy(p.buf, p.buf[p.headroom:])
		p.buf, p.headroom = p.buf[:used], 0
	default:
		p.realloc(0, 0, used+size)
	}
	p.buf = p.buf[:len(p.buf)+size]
}

// realloc copies the entries into a new block with head unused bytes in front and tail after them. The block is at least want bytes long, and
// if want is set, it also grows by half.
func (p *packedList) realloc(head, tail, want int) {
	used := len(p.buf) - p.headroom
	total := max(head+used+tail, want)
	if want > 0 {
		total = max(total, used+used/2)
	}
	total = (total + packSizeStep - 1) &^ (packSizeStep - 1)
	buf := make([]byte, head+used, total)
	copy(buf[head:], p.buf[p.headroom:])
	p.buf, p.headroom = buf, head
}

// reserve gives an empty pack a block for size bytes of entries: see entrySize.
func (p *packedList) reserve(size int) { p.realloc(0, size, 0) }

// packedSize returns the size of entries in a pack, if each is more bytes longer.
func packedSize(entries [][]byte, more int) (size int) {
	for _, b := range entries {
		size += entrySize(len(b) + more)
	}
	return size
}

// pushBack adds an entry at the end. Its content is parts joined together.
func (p *packedList) pushBack(parts ...[]byte) {
	n := totalLen(parts)
	pos := len(p.buf)
	if pos == p.headroom && p.headroom > 0 {
		p.buf, p.headroom, pos = p.buf[:0], 0, 0
	}
	old := p.headroom
	p.extend(entrySize(n))
	p.put(pos-old+p.headroom, parts...)
	p.n++
}

// pushFront adds an entry at the front.
func (p *packedList) pushFront(b []byte) {
	size := entrySize(len(b))
	if p.headroom < size {
		used := len(p.buf) - p.headroom
		p.realloc(size+used/2, 0, 0)
	}
	p.headroom -= size
	p.put(p.headroom, b)
	p.n++
}

// insert inserts an entry before the one at pos.
func (p *packedList) insert(pos int, parts ...[]byte) {
	n := totalLen(parts)
	old, end, size := p.headroom, len(p.buf), entrySize(n)
	p.extend(size)
	pos, end = pos-old+p.headroom, end-old+p.headroom
	copy(p.buf[pos+size:], p.buf[pos:end])
	p.put(pos, parts...)
	p.n++
}

// remove removes count entries, which lie between the positions from and to.
func (p *packedList) remove(from, to, count int) {
	switch {
	case from == p.headroom:
		p.headroom = to
	default:
		p.buf = append(p.buf[:from], p.buf[to:]...)
	}
	p.n -= count
	p.shrink()
}

// shrink frees memory when three quarters of the block are unused.
func (p *packedList) shrink() {
	used := len(p.buf) - p.headroom
	if cap(p.buf) > 256 && used < cap(p.buf)/4 {
		p.realloc(0, used/2, 0)
	}
}

// replace replaces the entry at pos by b.
func (p *packedList) replace(pos int, b []byte) {
	old, next := p.at(pos)
	if len(old) == len(b) {
		copy(old, b)
		return
	}
	was, now := next-pos, entrySize(len(b))
	if grow := now - was; grow > 0 {
		end, head := len(p.buf), p.headroom
		p.extend(grow)
		shift := p.headroom - head
		pos, next, end = pos+shift, next+shift, end+shift
		copy(p.buf[next+grow:], p.buf[next:end])
	} else {
		p.buf = append(p.buf[:pos+now], p.buf[next:]...)
	}
	p.put(pos, b)
	p.shrink()
}

// find returns the position of the first entry equal to b. It checks only every step-th entry.
func (p *packedList) find(b []byte, step int) (pos int, ok bool) {
	for pos = p.headroom; pos < len(p.buf); {
		e, next := p.at(pos)
		if len(e) == len(b) && bytes.Equal(e, b) {
			return pos, true
		}
		for i := 1; i < step; i++ {
			_, next = p.at(next)
		}
		pos = next
	}
	return 0, false
}

// clone returns a copy in a block of just the right size.
func (p *packedList) clone() packedList {
	return packedList{buf: append([]byte(nil), p.buf[p.headroom:]...), n: p.n}
}
