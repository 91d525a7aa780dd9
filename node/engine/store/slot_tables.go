package store

import (
	"math/rand/v2"

	"redislab/node/redis/slot"
)

// slotsPerGroup is the number of slots whose keys are counted together.
const slotsPerGroup = 128

// maxEagerResize is the size up to which a slot's table is resized in one go. Otherwise many of the thousands of tables would stay half resized
// for a long time, with memory for both sizes.
const maxEagerResize = 256

// slotTables holds the keys of a database in one Dict per slot, so that a slot's keys can be counted, listed and deleted without looking at
// the others. A slot that never had a key has no Dict.
type slotTables struct {
	groups       [slot.Count / slotsPerGroup]*slotGroup // nil for slots that never had a key: a node of a large cluster uses few
	keysPerGroup [slot.Count / slotsPerGroup]int        // number of keys in each group of slots, to find random keys and the next slot with keys
	keyCount     int
	empty        Dict[Object] // stands for the tables that do not exist; it stays empty
}

type slotGroup [slotsPerGroup]*Dict[Object]

// table returns the Dict of a slot, or nil if it has none.
func (s *slotTables) table(at int) *Dict[Object] {
	if g := s.groups[uint(at)/slotsPerGroup]; g != nil {
		return g[uint(at)%slotsPerGroup]
	}
	return nil
}

func (s *slotTables) dictFor(key string) *Dict[Object] {
	if d := s.table(slot.Of(unsafeBytes(key))); d != nil {
		return d
	}
	return &s.empty
}

func (s *slotTables) add(key string, hash uint64) *Entry[Object] {
	at := slot.Of(unsafeBytes(key))
	d := s.table(at)
	if d == nil {
		if s.groups[at/slotsPerGroup] == nil {
			s.groups[at/slotsPerGroup] = new(slotGroup)
		}
		d = new(Dict[Object])
		s.groups[at/slotsPerGroup][at%slotsPerGroup] = d
	}
	n := d.add(key, hash)
	if d.isRehashing() && len(d.tables[0].buckets) <= maxEagerResize {
		d.Rehash(maxEagerResize)
	}
	s.adjustCount(at, 1)
	return n
}

func (s *slotTables) delete(key []byte) *Entry[Object] {
	at := slot.Of(key)
	d := s.table(at)
	if d == nil {
		return nil
	}
	n := d.Delete(key)
	if n != nil {
		s.adjustCount(at, -1)
	}
	return n
}

func (s *slotTables) adjustCount(slot, keys int) {
	s.keysPerGroup[slot/slotsPerGroup] += keys
	s.keyCount += keys
}

// nextNonEmptySlot returns the first slot from at on that has keys, or slot.Count if there is none.
func (s *slotTables) nextNonEmptySlot(at int) int {
	for at < slot.Count {
		switch {
		case at%slotsPerGroup == 0 && s.keysPerGroup[at/slotsPerGroup] == 0:
			at += slotsPerGroup
		case s.table(at) == nil || s.table(at).Len() == 0:
			at++
		default:
			return at
		}
	}
	return slot.Count
}

func (s *slotTables) each(fn func(*Entry[Object]) bool) {
	more := true
	for at := s.nextNonEmptySlot(0); more && at < slot.Count; at = s.nextNonEmptySlot(at + 1) {
		s.table(at).Each(func(n *Entry[Object]) bool {
			more = fn(n)
			return more
		})
	}
}

// scan gives the same guarantee as Dict.Scan. Its cursor consists of a slot and the cursor in that slot's table, and a key never leaves its
// slot.
func (s *slotTables) scan(cursor uint64, fn func(*Entry[Object])) uint64 {
	at, inner := int(cursor%slot.Count), cursor/slot.Count
	if first := s.nextNonEmptySlot(at); first != at {
		at, inner = first, 0
	}
	if at == slot.Count {
		return 0
	}
	if inner = s.table(at).Scan(inner, fn); inner == 0 {
		if at = s.nextNonEmptySlot(at + 1); at == slot.Count {
			return 0
		}
	}
	return inner*slot.Count + uint64(at)
}

// weightedRandomSlot returns a random slot, whose chance is in proportion to its number of keys. There must be at least one key.
func (s *slotTables) weightedRandomSlot(r *rand.Rand) int {
	left := r.IntN(s.keyCount)
	at := 0
	for ; left >= s.keysPerGroup[at/slotsPerGroup]; at += slotsPerGroup {
		left -= s.keysPerGroup[at/slotsPerGroup]
	}
	for at = s.nextNonEmptySlot(at); left >= s.table(at).Len(); at = s.nextNonEmptySlot(at + 1) {
		left -= s.table(at).Len()
	}
	return at
}

func (s *slotTables) random(r *rand.Rand) *Entry[Object] {
	if s.keyCount == 0 {
		return nil
	}
	return s.table(s.weightedRandomSlot(r)).Random(r)
}

// sample begins in a random slot, and continues in the next ones if that has too few keys.
func (s *slotTables) sample(r *rand.Rand, count int) (out []*Entry[Object]) {
	count = min(count, s.keyCount)
	if count == 0 {
		return nil
	}
	at := s.weightedRandomSlot(r)
	for {
		out = append(out, s.table(at).Sample(r, count-len(out), nil)...)
		if len(out) == count {
			return out
		}
		if at = s.nextNonEmptySlot(at + 1); at == slot.Count {
			at = s.nextNonEmptySlot(0)
		}
	}
}

// shape adds up the shapes of all tables.
func (s *slotTables) shape() []Table {
	all := []Table{{Chains: []int{0}}}
	for at := s.nextNonEmptySlot(0); at < slot.Count; at = s.nextNonEmptySlot(at + 1) {
		for i, t := range s.table(at).Tables() {
			if i == len(all) {
				all = append(all, Table{Chains: []int{0}})
			}
			all[i].add(t)
		}
	}
	return all
}

// SplitBySlot gives each database one table per slot. It must be called before any key is stored.
func (ks *Keyspace) SplitBySlot() {
	for i := range ks.dbs {
		ks.dbs[i].splitBySlot, ks.dbs[i].keys = true, nil
	}
}

// KeysInSlot returns the number of keys in a slot, including expired ones. The database must be split by slot.
func (db *DB) KeysInSlot(slot int) int {
	if db.keys == nil || db.keys.slots.table(slot) == nil { // an unused database gets no tables
		return 0
	}
	return db.keys.slots.table(slot).Len()
}

// SlotKeys returns up to limit keys of a slot, including expired ones. The database must be split by slot.
func (db *DB) SlotKeys(slot, limit int) []string {
	if db.KeysInSlot(slot) == 0 || limit <= 0 {
		return nil
	}
	d := db.keys.slots.table(slot)
	keys := make([]string, 0, min(limit, d.Len()))
	d.Each(func(n *Entry[Object]) bool {
		keys = append(keys, n.Key())
		return len(keys) < limit
	})
	return keys
}
