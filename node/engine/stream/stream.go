package stream

import (
	"errors"
	"math"
	"slices"
)

// Stream is a stream with its consumer groups.
type Stream struct {
	Last       ID     // the newest ID there ever was
	MaxDeleted ID     // the greatest ID that XDEL has removed
	Added      uint64 // entries there ever were

	blocks     sortedMap[block]
	length     uint64
	firstID    ID // ID of the first entry that exists, 0-0 if there is none
	groups     []*Group
	blockBytes int // bytes of all blocks
	groupBytes int // bytes of groups, consumers and pending entries
}

// Limits say when an entry begins a new block. 0 means no limit.
type Limits struct {
	NodeBytes   int64 // stream-node-max-bytes
	NodeEntries int64 // stream-node-max-entries
}

// DefaultLimits returns the limits of Redis 7.0.
func DefaultLimits() Limits { return Limits{NodeBytes: 4096, NodeEntries: 100} }

// maxBlockBytes is the largest size of a block, and of an entry, whatever the limits are.
const maxBlockBytes = 1 << 30

// Errors of Add.
var (
	ErrNotGreater = errors.New("the ID is not greater than the last one")
	ErrTooLarge   = errors.New("the entry is too large")
)

// New returns an empty stream.
func New() *Stream { return new(Stream) }

// Len returns the number of entries.
func (s *Stream) Len() int { return int(s.length) }

// First returns the ID of the first entry, or 0-0 if there is none.
func (s *Stream) First() ID { return s.firstID }

const (
	streamOverhead = 160
	blockOverhead  = 48 // memory of a block besides its bytes
)

// Size returns the approximate memory in bytes.
func (s *Stream) Size() int {
	return streamOverhead + s.blockBytes + s.blocks.n*blockOverhead + s.groupBytes
}

// NextID returns the ID for an entry that is added now, or 0-0 if no ID is left.
func (s *Stream) NextID(now int64) ID {
	if uint64(now) > s.Last.Ms {
		return ID{Ms: uint64(now)}
	}
	id, _ := s.Last.Next()
	return id
}

// NextIn returns the next ID with these milliseconds. ok is false if there is none left.
func (s *Stream) NextIn(ms uint64) (id ID, ok bool) {
	if s.Last.Ms != ms {
		return ID{Ms: ms}, true
	}
	return ID{ms, s.Last.Seq + 1}, s.Last.Seq != math.MaxUint64
}

// Add appends an entry. pairs alternates fields and values.
func (s *Stream) Add(lim Limits, id ID, pairs [][]byte) error {
	if !s.Last.Before(id) {
		return ErrNotGreater
	}
	size := 0
	for _, p := range pairs {
		size += len(p)
	}
	if size > maxBlockBytes {
		return ErrTooLarge
	}
	b, first := s.tailBlock(lim, id, size, pairs)
	s.blockBytes -= cap(*b)
	*b = b.add(id.minus(first), pairs)
	s.blockBytes += cap(*b)
	s.Last = id
	s.Added++
	if s.length++; s.length == 1 {
		s.firstID = id
	}
	return nil
}

// tailBlock returns the block for a new entry, and the block's ID. It is the last block, or a new one if that is full.
func (s *Stream) tailBlock(lim Limits, id ID, size int, pairs [][]byte) (b *block, first ID) {
	if it := s.blocks.at(s.blocks.last()); it != nil {
		full := lim.needsNewBlock(it.val, size)
		it = s.blocks.mutableAt(s.blocks.last())
		if !full {
			return &it.val, it.id
		}
		s.blockBytes -= cap(it.val)
		it.val = it.val.trimCapacity()
		s.blockBytes += cap(it.val)
	}
	b, added := s.blocks.insert(id, nil) // a block whose entries are all deleted may have this ID, see XSETID
	if added {
		*b = newBlock(pairs)
		s.blockBytes += cap(*b)
	}
	return b, id
}

// needsNewBlock reports whether an entry of size bytes needs a new block.
func (l Limits) needsNewBlock(b block, size int) bool {
	limit := l.NodeBytes
	if limit <= 0 || limit > maxBlockBytes {
		limit = maxBlockBytes
	}
	if int64(len(b)+size) >= limit {
		return true
	}
	live, deleted := b.entryCounts()
	return l.NodeEntries > 0 && live+deleted >= l.NodeEntries
}

// Has reports whether there is an entry with this ID.
func (s *Stream) Has(id ID) bool {
	r := s.Range(id, id)
	return r.Next()
}

// Delete removes an entry and reports whether it existed. Its space is freed with the last entry of its block.
func (s *Stream) Delete(id ID) bool {
	r := s.Range(id, id)
	if !r.Next() {
		return false
	}
	it := s.blocks.at(r.block)
	if live, deleted := it.val.entryCounts(); live == 1 {
		s.blockBytes -= cap(it.val)
		s.blocks.remove(r.block)
	} else {
		it = s.blocks.mutableAt(r.block)
		it.val[r.entryPos] |= flagDeleted // the flags are a number below 128, which is the byte itself
		s.blockBytes -= cap(it.val)
		it.val = it.val.setEntryCounts(live-1, deleted+1)
		s.blockBytes += cap(it.val)
	}
	s.length--
	if s.MaxDeleted.Before(id) {
		s.MaxDeleted = id
	}
	if id == s.firstID || s.length == 0 {
		s.findFirst()
	}
	return true
}

func (s *Stream) findFirst() {
	s.firstID = ID{}
	if s.length == 0 {
		return
	}
	if r := s.Range(ID{}, MaxID); r.Next() {
		s.firstID = r.ID
	}
}

// Newest returns the ID of the last entry that exists, or 0-0 if there is none.
func (s *Stream) Newest() ID {
	r := s.Reverse(ID{}, MaxID)
	r.Next()
	return r.ID
}

// Clone returns a deep copy.
func (s *Stream) Clone() *Stream {
	c := *s
	c.blocks = s.blocks.clone(func(b block) block { return slices.Clone(b) })
	c.blockBytes = 0
	for _, part := range c.blocks.segments {
		for _, it := range part.items {
			c.blockBytes += cap(it.val)
		}
	}
	c.groups = nil
	for _, g := range s.groups {
		c.groups = append(c.groups, g.clone(&c))
	}
	return &c
}

// Lend returns a read-only view of the stream as it is now. It may be read without any lock, and costs next to nothing: what changes later
// is copied first, some dozens of blocks or pending entries at a time.
func (s *Stream) Lend() *Stream {
	c := *s
	c.blocks = s.blocks.readOnlyView()
	c.groups = make([]*Group, len(s.groups))
	for i, g := range s.groups {
		c.groups[i] = g.readOnlyView(&c)
	}
	return &c
}
