package stream

import "redislab/node/redis/listpack"

// Range iterates over entries. Next moves to the next entry; ID, Len and Pair then return its content. The stream must not change
// meanwhile, but its groups may.
type Range struct {
	ID ID

	s              *Stream
	from, to       ID
	reverse        bool
	includeDeleted bool // include deleted entries

	block          position
	b              block // nil before the first block, and after each one
	entryPos       int   // position of the entry
	pos            int   // position of the next value, or field
	pairsLeft      int   // pairs from there on
	total          int
	headerFieldPos int // position of the next field in the block's head, -1 if each field is next to its value

	digits [2][20]byte
}

// Range returns an iterator over the entries from one ID to another, both included.
func (s *Stream) Range(from, to ID) Range {
	r := Range{s: s, from: from, to: to, block: s.blocks.floor(from)}
	if r.block.part < 0 {
		r.block = s.blocks.first()
	}
	return r
}

// Reverse returns an iterator over the entries from one ID to another, both included. It begins with the last one.
func (s *Stream) Reverse(from, to ID) Range {
	return Range{s: s, from: from, to: to, reverse: true, block: s.blocks.floor(to)}
}

// Next moves to the next entry and reports whether there is one.
func (r *Range) Next() bool {
	for {
		if r.b == nil && !r.enterBlock() {
			return false
		}
		if !r.step() {
			r.b = nil
			if r.reverse {
				r.block = r.s.blocks.prev(r.block)
			} else {
				r.block = r.s.blocks.next(r.block)
			}
			continue
		}
		it := r.s.blocks.at(r.block)
		e := r.b.entryHeadAt(r.entryPos)
		id := it.id.plus(e.idDelta)
		r.openEntry(e)
		switch {
		case e.flags&flagDeleted != 0 && !r.includeDeleted: // its ID may be greater than later ones: XSETID can go back to the last entry that exists
		case r.reverse && id.Before(r.from), !r.reverse && r.to.Before(id):
			return false
		case id.Before(r.from), r.to.Before(id):
		default:
			r.ID = id
			return true
		}
	}
}

// enterBlock moves to the near end of the current block.
func (r *Range) enterBlock() bool {
	it := r.s.blocks.at(r.block)
	if it == nil {
		return false
	}
	r.b, r.pairsLeft = it.val, 0
	if r.reverse {
		r.entryPos = listpack.EndPos(r.b)
	} else {
		_, _, r.pos = r.b.head()
		r.entryPos = -1
	}
	return true
}

// step finds the beginning of the next entry in the block.
func (r *Range) step() bool {
	if r.reverse {
		r.entryPos = r.b.prevEntryPos(r.entryPos)
		return r.entryPos >= 0
	}
	if r.entryPos >= 0 { // skip what was not read, and the number at the end
		elems := r.pairsLeft
		if r.headerFieldPos < 0 {
			elems *= 2
		}
		r.pos = listpack.Skip(r.b, r.pos, elems+1)
	}
	r.entryPos = r.pos
	return r.entryPos < listpack.EndPos(r.b)
}

// openEntry prepares the pairs of an entry for Pair.
func (r *Range) openEntry(e entryHead) {
	r.pos, r.pairsLeft, r.headerFieldPos = e.bodyPos, e.fieldCount, -1
	if e.fieldCount < 0 {
		r.pairsLeft, r.headerFieldPos, _ = r.b.head()
	}
	r.total = r.pairsLeft
}

// Len returns the number of fields of the entry.
func (r *Range) Len() int { return r.total }

// Pair returns the entry's next field and its value. They are valid until the next call.
func (r *Range) Pair() (field, value []byte) {
	if r.headerFieldPos >= 0 {
		field, r.headerFieldPos = r.textAt(0, r.headerFieldPos)
	} else {
		field, r.pos = r.textAt(0, r.pos)
	}
	value, r.pos = r.textAt(1, r.pos)
	r.pairsLeft--
	return field, value
}

func (r *Range) textAt(which, at int) (text []byte, next int) {
	e, next := listpack.At(r.b, at)
	if e.Text == nil {
		return e.Append(r.digits[which][:0]), next
	}
	return e.Text, next
}
