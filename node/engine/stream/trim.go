package stream

import "redislab/node/redis/listpack"

// Trim says which entries at the front must go: those beyond MaxLen or, with ByID, those before MinID.
type Trim struct {
	ByID   bool
	MaxLen uint64
	MinID  ID
	Approx bool  // remove only whole blocks
	Limit  int64 // most entries to remove, 0 for any number

	// Removed is called for each entry that goes, unless it is nil. It may change the groups, but must not look at entries.
	Removed func(ID)
}

// Trim removes entries and returns how many it has removed.
func (s *Stream) Trim(t Trim) (removed int64) {
	for {
		at := s.blocks.first()
		it := s.blocks.at(at)
		if it == nil || !t.ByID && s.length <= t.MaxLen {
			break
		}
		live, _ := it.val.entryCounts()
		if t.Limit > 0 && removed+live > t.Limit {
			break
		}
		if !t.dropsBlock(s.length, it.id, it.val, uint64(live)) {
			if !t.Approx {
				removed += s.trimBlock(s.blocks.mutableAt(at), t)
			}
			break
		}
		if t.Removed != nil {
			s.eachInBlock(at, t.Removed)
		}
		s.blockBytes -= cap(it.val)
		s.blocks.remove(at)
		s.length -= uint64(live)
		removed += live
	}
	if removed > 0 || s.length == 0 {
		s.findFirst()
	}
	return removed
}

// eachInBlock calls f for the entries of one block.
func (s *Stream) eachInBlock(at position, f func(ID)) {
	for r := (Range{s: s, to: MaxID, block: at}); r.Next() && r.block == at; {
		f(r.ID)
	}
}

// stopsAt reports whether the trim ends before an entry, when the stream has length entries left.
func (t *Trim) stopsAt(length uint64, id ID) bool {
	if t.ByID {
		return !id.Before(t.MinID)
	}
	return length <= t.MaxLen
}

// dropsBlock reports whether a whole block must go, when the stream has length entries left.
func (t *Trim) dropsBlock(length uint64, id ID, b block, live uint64) bool {
	if t.ByID {
		return id.plus(b.lastIDDelta()).Before(t.MinID)
	}
	return length-live >= t.MaxLen
}

// trimBlock marks entries at the front of a block as deleted.
func (s *Stream) trimBlock(it *item[block], t Trim) (removed int64) {
	b := it.val
	fields, _, at := b.head()
	for at < listpack.EndPos(b) {
		e := b.entryHeadAt(at)
		id := it.id.plus(e.idDelta)
		if t.stopsAt(s.length, id) {
			break
		}
		if e.flags&flagDeleted == 0 {
			b[at] |= flagDeleted
			removed++
			s.length--
			if t.Removed != nil {
				t.Removed(id)
			}
		}
		elems := fields
		if e.fieldCount >= 0 {
			elems = 2 * e.fieldCount
		}
		at = listpack.Skip(b, e.bodyPos, elems+1)
	}
	live, deleted := b.entryCounts()
	s.blockBytes -= cap(b)
	it.val = b.setEntryCounts(live-removed, deleted+removed)
	s.blockBytes += cap(it.val)
	return removed
}

// Edge returns the ID of the first entry, including deleted ones that still take space, or MaxID if there is none. Replicas are told this
// ID after a trim by ID.
func (s *Stream) Edge() ID {
	r := s.Range(ID{}, MaxID)
	r.includeDeleted = true
	if !r.Next() {
		return MaxID
	}
	return r.ID
}
