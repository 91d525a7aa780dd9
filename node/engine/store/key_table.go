package store

import "math/rand/v2"

// keyTable holds the keys of a database: in a single Dict or, in cluster mode, in one Dict per slot.
type keyTable struct {
	singleDict Dict[Object]
	slots      *slotTables // nil without cluster mode, which uses all instead
}

func newKeyTable(bySlot bool) *keyTable {
	if bySlot {
		return &keyTable{slots: new(slotTables)}
	}
	return new(keyTable)
}

// dictFor returns the Dict that a key belongs to, for reading only.
func (t *keyTable) dictFor(key string) *Dict[Object] {
	if t.slots == nil {
		return &t.singleDict
	}
	return t.slots.dictFor(key)
}

// Len returns the number of keys.
func (t *keyTable) Len() int {
	if t.slots == nil {
		return t.singleDict.Len()
	}
	return t.slots.keyCount
}

// Find returns the entry of key, or nil.
func (t *keyTable) Find(key []byte) *Entry[Object] { return t.dictFor(unsafeString(key)).Find(key) }

// FindString returns the entry of key, or nil.
func (t *keyTable) FindString(key string) *Entry[Object] { return t.dictFor(key).FindString(key) }

// find is FindString for a key whose hash is known.
func (t *keyTable) find(key string, hash uint64) *Entry[Object] {
	return t.dictFor(key).find(key, hash)
}

// add adds a new entry. hash is the hash of its key.
func (t *keyTable) add(key string, hash uint64) *Entry[Object] {
	if t.slots == nil {
		return t.singleDict.add(key, hash)
	}
	return t.slots.add(key, hash)
}

// Delete removes the entry of key and returns it, or nil if there is none.
func (t *keyTable) Delete(key []byte) *Entry[Object] {
	if t.slots == nil {
		return t.singleDict.Delete(key)
	}
	return t.slots.delete(key)
}

// Each calls fn for every entry until it returns false. fn must not change the table.
func (t *keyTable) Each(fn func(*Entry[Object]) bool) {
	if t.slots == nil {
		t.singleDict.Each(fn)
		return
	}
	t.slots.each(fn)
}

// Scan is Dict.Scan over all keys.
func (t *keyTable) Scan(cursor uint64, fn func(*Entry[Object])) uint64 {
	if t.slots == nil {
		return t.singleDict.Scan(cursor, fn)
	}
	return t.slots.scan(cursor, fn)
}

// Random returns a random entry, or nil if there is none.
func (t *keyTable) Random(r *rand.Rand) *Entry[Object] {
	if t.slots == nil {
		return t.singleDict.Random(r)
	}
	return t.slots.random(r)
}

// Sample returns up to count entries that are near each other, from a random place.
func (t *keyTable) Sample(r *rand.Rand, count int) []*Entry[Object] {
	if t.slots == nil {
		return t.singleDict.Sample(r, count, make([]*Entry[Object], 0, count))
	}
	return t.slots.sample(r, count)
}

// Expect makes room for n keys in an empty table. It does nothing for the tables of slots, which grow as they are filled: nobody knows how
// the keys will be distributed.
func (t *keyTable) Expect(n int) {
	if t.slots == nil {
		t.singleDict.Expect(n)
	}
}

// Fit frees space if far fewer keys came than were expected.
func (t *keyTable) Fit() {
	if t.slots == nil {
		t.singleDict.Fit()
	}
}

// Prefetch is Dict.Prefetch for all keys.
func (t *keyTable) Prefetch(keys []string) {
	if t.slots == nil {
		t.singleDict.Prefetch(keys)
		return
	}
	var heads [PrefetchKeys]*Entry[Object]
	keys = keys[:min(len(keys), PrefetchKeys)]
	for i, key := range keys {
		heads[i] = t.slots.dictFor(key).bucketHeadFor(key)
	}
	prefetchEntries(heads[:len(keys)])
}

// PrefetchScan is Dict.PrefetchScan. It does nothing for the tables of slots, which have too few buckets each to make it worthwhile.
func (t *keyTable) PrefetchScan(cursor uint64, n int) {
	if t.slots == nil {
		t.singleDict.PrefetchScan(cursor, n)
	}
}

// Tables returns the shape of the table, or the shapes of the tables of all slots added up.
func (t *keyTable) Tables() []Table {
	if t.slots == nil {
		return t.singleDict.Tables()
	}
	return t.slots.shape()
}
