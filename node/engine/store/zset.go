package store

import (
	"bytes"
	"encoding/binary"
	"iter"
	"math"
	"math/rand/v2"
	"unsafe"
)

// ZSet is a sorted set value. While its members are few and short, they are in one sorted block ("listpack"). Afterwards they are in a
// skiplist and a Dict ("skiplist").
type ZSet struct {
	packed   packedList // sorted entries, each a score of 8 bytes followed by the member
	skiplist *skiplist
	dict     *Dict[*skipNode]
	bytes    int // members and nodes of dict
}

// zsetEntryBytes is the memory of a Dict entry and its bucket.
const zsetEntryBytes = int(unsafe.Sizeof(Entry[*skipNode]{})) + entryOverhead

// memberSize returns the memory of a member without its node. The entry has its own copy of a short one.
func memberSize(member string) int {
	if len(member) <= maxShortKey {
		return zsetEntryBytes + 2*len(member)
	}
	return zsetEntryBytes + len(member)
}

// NewZSet returns an empty sorted set for members of up to longest bytes. Redis chooses the encoding when it creates the key, by the first
// member.
func NewZSet(lim *Limits, longest int) *ZSet {
	z := new(ZSet)
	if lim.ZSetEntries == 0 || longest > lim.ZSetValue {
		z.convertToSkiplist()
	}
	return z
}

// Kind returns KindZSet.
func (z *ZSet) Kind() Kind { return KindZSet }

// Len returns the number of members.
func (z *ZSet) Len() int {
	if z.dict != nil {
		return z.dict.Len()
	}
	return z.packed.n
}

// Size returns the approximate memory in bytes.
func (z *ZSet) Size() int {
	size := z.bytes + z.packed.size() + 64
	if z.skiplist != nil {
		size += z.skiplist.bytes
	}
	return size
}

// Encoding returns "listpack" or "skiplist".
func (z *ZSet) Encoding() string {
	if z.dict != nil {
		return "skiplist"
	}
	return "listpack"
}

// Clone returns a deep copy.
func (z *ZSet) Clone() Value {
	if z.skiplist == nil {
		return &ZSet{packed: z.packed.clone()}
	}
	c := &ZSet{dict: new(Dict[*skipNode]), bytes: z.bytes}
	c.skiplist = z.skiplist.clone(func(n *skipNode) {
		e, _ := c.dict.Insert(n.member)
		e.Val = n
	})
	return c
}

// Expect makes room in an empty sorted set for members that are about to be set.
func (z *ZSet) Expect(lim *Limits, members [][]byte) {
	if z.skiplist == nil && len(members) <= lim.ZSetEntries {
		z.packed.reserve(packedSize(members, scoreSize))
		return
	}
	z.Grow()
	z.dict.Expect(len(members))
}

// Grow converts the set to its large encoding, whatever the limits are.
func (z *ZSet) Grow() {
	if z.skiplist == nil {
		z.convertToSkiplist()
	}
}

func (z *ZSet) convertToSkiplist() {
	old := z.packed
	z.packed, z.skiplist, z.dict = packedList{}, newSkiplist(), new(Dict[*skipNode])
	for pos := old.headroom; pos < len(old.buf); {
		e, next := old.at(pos)
		z.put(e[8:], entryScore(e))
		pos = next
	}
}

// Compact converts a result that has just been built to the small encoding, if it is small enough.
func (z *ZSet) Compact(lim *Limits) {
	if z.skiplist == nil || z.skiplist.n > lim.ZSetEntries {
		return
	}
	for n := z.skiplist.head.next(); n != nil; n = n.next() {
		if len(n.member) > lim.ZSetValue {
			return
		}
	}
	var p packedList
	for n := z.skiplist.head.next(); n != nil; n = n.next() {
		score := scoreBytes(n.score)
		p.pushBack(score[:], unsafeBytes(n.member))
	}
	*z = ZSet{packed: p}
}

// scoreSize is the size of a score in the block.
const scoreSize = 8

// scoreBytes returns a score as it is stored in the block. Redis's listpack has no negative zero.
func scoreBytes(score float64) (b [scoreSize]byte) {
	if score == 0 {
		score = 0
	}
	binary.LittleEndian.PutUint64(b[:], math.Float64bits(score))
	return b
}

func entryScore(e []byte) float64 {
	return math.Float64frombits(binary.LittleEndian.Uint64(e))
}

// Score returns a member's score.
func (z *ZSet) Score(member []byte) (score float64, ok bool) {
	if z.skiplist != nil {
		n := z.dict.Find(member)
		if n == nil {
			return 0, false
		}
		return n.Val.score, true
	}
	pos, _, ok := z.findSmall(member)
	if !ok {
		return 0, false
	}
	e, _ := z.packed.at(pos)
	return entryScore(e), true
}

// findSmall returns the position and rank of a member in the block.
func (z *ZSet) findSmall(member []byte) (pos, rank int, ok bool) {
	for pos = z.packed.headroom; pos < len(z.packed.buf); rank++ {
		e, next := z.packed.at(pos)
		if len(e)-8 == len(member) && bytes.Equal(e[8:], member) {
			return pos, rank, true
		}
		pos = next
	}
	return 0, 0, false
}

// Set sets a member's score and reports whether the member is new. It copies a new member.
func (z *ZSet) Set(lim *Limits, member []byte, score float64) (added bool) {
	z.Change(lim, member, func(old float64, exists bool) (float64, bool) {
		added = !exists
		return score, !exists || score != old
	})
	return added
}

// Change looks up a member and calls decide with its present score. there is false if the member does not exist. decide returns the new
// score, or false to change nothing.
func (z *ZSet) Change(lim *Limits, member []byte, decide func(old float64, exists bool) (score float64, set bool)) {
	if z.skiplist != nil {
		z.updateLarge(member, decide)
		return
	}
	if pos, _, ok := z.findSmall(member); ok {
		e, next := z.packed.at(pos)
		if score, set := decide(entryScore(e), true); set {
			z.packed.remove(pos, next, 1)
			z.insertSmall(member, score)
		}
		return
	}
	score, set := decide(0, false)
	switch {
	case !set:
	case z.packed.n+1 > lim.ZSetEntries || len(member) > lim.ZSetValue:
		z.convertToSkiplist()
		z.put(member, score)
	default:
		z.insertSmall(member, score)
	}
}

func (z *ZSet) updateLarge(member []byte, decide func(old float64, exists bool) (score float64, set bool)) {
	n := z.dict.Find(member)
	if n != nil {
		if score, set := decide(n.Val.score, true); set {
			z.updateScore(n, score)
		}
		return
	}
	if score, set := decide(0, false); set {
		z.put(member, score)
	}
}

// updateScore changes a member's score. If the set is lent, somebody may be reading the old node without the lock, so the member gets a new
// node.
func (z *ZSet) updateScore(n *Entry[*skipNode], score float64) {
	if !z.dict.isLent() {
		z.skiplist.update(n.Val, score)
		return
	}
	old := n.Val
	z.skiplist.remove(old)
	n, _ = z.dict.Insert(n.Key())
	n.Val = newSkipNode(len(old.links))
	n.Val.member, n.Val.score = old.member, score
	z.skiplist.link(n.Val)
}

func (z *ZSet) insertSmall(member []byte, score float64) {
	b := scoreBytes(score)
	pos := z.packed.headroom
	for pos < len(z.packed.buf) {
		e, next := z.packed.at(pos)
		if s := entryScore(e); s > score || s == score && bytes.Compare(e[8:], member) > 0 {
			z.packed.insert(pos, b[:], member)
			return
		}
		pos = next
	}
	z.packed.pushBack(b[:], member)
}

// put adds a new member to the large encoding. The node must not use the entry's key, which would keep old entries and their nodes
// from being collected after a copy or a snapshot.
func (z *ZSet) put(member []byte, score float64) {
	name := string(member)
	z.dict.add(name, hashString(name)).Val = z.skiplist.insert(name, score)
	z.bytes += memberSize(name)
}

// Remove removes a member and reports whether it existed.
func (z *ZSet) Remove(member []byte) bool {
	if z.skiplist != nil {
		n := z.dict.Delete(member)
		if n == nil {
			return false
		}
		z.skiplist.remove(n.Val)
		z.bytes -= memberSize(n.Key())
		return true
	}
	pos, _, ok := z.findSmall(member)
	if !ok {
		return false
	}
	_, next := z.packed.at(pos)
	z.packed.remove(pos, next, 1)
	return true
}

// Rank returns the position of a member in ascending order, counted from 0.
func (z *ZSet) Rank(member []byte) (rank int, ok bool) {
	if z.skiplist == nil {
		_, rank, ok = z.findSmall(member)
		return rank, ok
	}
	n := z.dict.Find(member)
	if n == nil {
		return 0, false
	}
	return z.skiplist.rank(n.Val), true
}

// All returns members and scores in ascending order. The set must not change during the iteration, and the members are valid until it does.
func (z *ZSet) All() iter.Seq2[[]byte, float64] {
	return func(yield func([]byte, float64) bool) {
		if z.isLent() {
			membersInOrder(z.dict, false, yield)
			return
		}
		for c := z.At(0); c.Valid(); c.Next() {
			if !yield(c.Member(), c.Score()) {
				return
			}
		}
	}
}

// Backward is All in descending order.
func (z *ZSet) Backward() iter.Seq2[[]byte, float64] {
	return func(yield func([]byte, float64) bool) {
		if z.isLent() {
			membersInOrder(z.dict, true, yield)
			return
		}
		for c := z.At(z.Len() - 1); c.Valid(); c.Prev() {
			if !yield(c.Member(), c.Score()) {
				return
			}
		}
	}
}

// Scan visits the members of a cursor and returns the next cursor: see Dict.Scan. A small set is visited as a whole.
func (z *ZSet) Scan(cursor uint64, fn func(member []byte, score float64)) uint64 {
	if z.skiplist != nil {
		return z.dict.Scan(cursor, func(n *Entry[*skipNode]) { fn(unsafeBytes(n.Key()), n.Val.score) })
	}
	for m, score := range z.All() {
		fn(m, score)
	}
	return 0
}

// Random returns a random member of a set that is not empty. It is valid until the set changes.
func (z *ZSet) Random(r *rand.Rand) (member []byte, score float64) {
	if z.skiplist != nil {
		n := fairRandomEntry(z.dict, r).Val
		return unsafeBytes(n.member), n.score
	}
	e, _ := z.packed.at(z.packed.seek(r.IntN(z.packed.n)))
	return e[8:], entryScore(e)
}
