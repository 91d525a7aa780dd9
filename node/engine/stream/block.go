package stream

import (
	"bytes"
	"slices"

	"redislab/node/redis/listpack"
)

// block is a listpack of entries. It begins with a head:
//
//	entries that are there, deleted ones, number of fields, each field, 0
//
// Then come the entries. The ID of an entry is written as the difference from the block's ID, which is that of its first entry:
//
//	flags, ms, seq, values, number of elements before this one                               (fields are those of the head)
//	flags, ms, seq, number of fields, each field with its value, number of elements before this one
type block []byte

// clone returns a copy with the same capacity.
func (b block) clone() block { return append(make(block, 0, cap(b)), b...) }

const (
	flagDeleted    = 1
	flagSameFields = 2
)

// headerElements is the number of elements in the head before the fields.
const headerElements = 3

func (b block) intAt(at int) (n int64, next int) {
	e, next := listpack.At(b, at)
	return e.Int, next
}

// entryCounts returns the number of entries, and the number of deleted ones that still take space.
func (b block) entryCounts() (live, deleted int64) {
	live, at := b.intAt(listpack.FirstPos)
	deleted, _ = b.intAt(at)
	return live, deleted
}

// setEntryCounts changes both numbers and returns the block.
func (b block) setEntryCounts(live, deleted int64) block {
	b = listpack.SetInt(b, listpack.FirstPos, live)
	_, at := b.intAt(listpack.FirstPos)
	return listpack.SetInt(b, at, deleted)
}

// head returns the number of fields in the head, the position of the first one, and the position of the first entry.
func (b block) head() (fields, names, entries int) {
	n, at := b.intAt(listpack.Skip(b, listpack.FirstPos, headerElements-1))
	return int(n), at, listpack.Skip(b, at, int(n)+1)
}

// newBlock returns a block for a first entry with these fields and values. The entry itself must still be added.
func newBlock(pairs [][]byte) block {
	size := 64
	for _, p := range pairs {
		size += len(p) + 2
	}
	b := listpack.Begin(make([]byte, 0, size))
	b = listpack.AppendInt(b, 0)
	b = listpack.AppendInt(b, 0)
	b = listpack.AppendInt(b, int64(len(pairs)/2))
	for i := 0; i < len(pairs); i += 2 {
		b = listpack.Append(b, pairs[i])
	}
	b = listpack.AppendInt(b, 0)
	return listpack.Finish(b, 0, headerElements+len(pairs)/2+1)
}

// add appends an entry and returns the block. diff is the entry's ID minus the block's ID.
func (b block) add(diff ID, pairs [][]byte) block {
	live, deleted := b.entryCounts()
	b = b.setEntryCounts(live+1, deleted)
	same := b.hasSameFields(pairs)
	flags, elems := int64(0), 3+len(pairs)+1
	if same {
		flags, elems = flagSameFields, 3+len(pairs)/2
	}
	p := listpack.RemoveEndMark(b)
	p = listpack.AppendInt(p, flags)
	p = listpack.AppendInt(p, int64(diff.Ms))
	p = listpack.AppendInt(p, int64(diff.Seq))
	if !same {
		p = listpack.AppendInt(p, int64(len(pairs)/2))
	}
	for i := 0; i < len(pairs); i += 2 {
		if !same {
			p = listpack.Append(p, pairs[i])
		}
		p = listpack.Append(p, pairs[i+1])
	}
	p = listpack.AppendInt(p, int64(elems))
	return listpack.Close(p, elems+1)
}

// hasSameFields reports whether an entry has the same fields as the head.
func (b block) hasSameFields(pairs [][]byte) bool {
	n, at, _ := b.head()
	if n != len(pairs)/2 {
		return false
	}
	var digits [20]byte
	for i := 0; i < len(pairs); i += 2 {
		var e listpack.Elem
		if e, at = listpack.At(b, at); e.Text == nil {
			e.Text = e.Append(digits[:0])
		}
		if !bytes.Equal(e.Text, pairs[i]) {
			return false
		}
	}
	return true
}

// lastIDDelta returns the difference of the last entry's ID, deleted or not.
func (b block) lastIDDelta() ID {
	at := b.prevEntryPos(listpack.EndPos(b))
	if at < 0 {
		return ID{}
	}
	e := b.entryHeadAt(at)
	return e.idDelta
}

// prevEntryPos returns the position of the entry that ends at a position, or -1 if the head ends there.
func (b block) prevEntryPos(at int) int {
	at = listpack.PrevPos(b, at)
	n, _ := b.intAt(at)
	if n == 0 {
		return -1
	}
	for ; n > 0; n-- {
		at = listpack.PrevPos(b, at)
	}
	return at
}

// entryHead is the beginning of an entry.
type entryHead struct {
	flags      int64
	idDelta    ID
	fieldCount int // -1 if the entry has the fields of the block's head
	bodyPos    int // position of the fields, or of the values
}

func (b block) entryHeadAt(at int) (e entryHead) {
	e.flags, at = b.intAt(at)
	ms, at := b.intAt(at)
	seq, at := b.intAt(at)
	e.idDelta, e.fieldCount = ID{uint64(ms), uint64(seq)}, -1
	if e.flags&flagSameFields == 0 {
		var n int64
		n, at = b.intAt(at)
		e.fieldCount = int(n)
	}
	e.bodyPos = at
	return e
}

// trimCapacity returns the block without spare capacity.
func (b block) trimCapacity() block {
	if cap(b)-len(b) < 16 {
		return b
	}
	return slices.Clip(append(make(block, 0, len(b)), b...))
}
