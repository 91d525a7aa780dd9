package store

import (
	"hash/maphash"
	"math/bits"
	"math/rand/v2"
	"runtime"
)

// hashSeed is fixed for the life of the process, like Redis's hash seed.
var hashSeed = maphash.MakeSeed()

const minTableSize = 4

type table[V any] struct {
	buckets []*Entry[V]
	used    int
	pages   []*copyOnWritePage[V] // nil unless the buckets are lent
}

// head returns the first entry of a bucket.
func (t *table[V]) head(at int) *Entry[V] {
	if t.pages != nil {
		return t.pagedHead(at)
	}
	return t.buckets[at]
}

// mutableHead returns a pointer to the first entry of a bucket, for changing the bucket or its entries.
func (t *table[V]) mutableHead(at int) **Entry[V] {
	if t.pages != nil {
		return t.mutablePagedHead(at)
	}
	return &t.buckets[at]
}

// bucketOf returns the bucket of a hash.
func (t *table[V]) bucketOf(hash uint64) int { return int(hash & uint64(len(t.buckets)-1)) }

// Dict is a chained hash table. It grows and shrinks a little with every write, so that no single command pays for a resize. Its Scan gives
// Redis's guarantee: an entry that is present from the first call to the last is visited at least once, whatever is added, removed or
// resized in between. The zero value is empty and ready.
//
// The two tables, the one-bucket steps and the reverse binary cursor are those of Redis's dict.c ("dictScan").
type Dict[V any] struct {
	tables       [2]table[V]
	rehashIndex  int // next bucket of tables[0] to move to tables[1], while tables[1] exists
	rehashPauses int
	lent         loanState
}

func hashString(s string) uint64 { return maphash.String(hashSeed, s) }

// Len returns the number of entries.
func (d *Dict[V]) Len() int { return d.tables[0].used + d.tables[1].used }

// Slots returns the number of buckets, for memory figures.
func (d *Dict[V]) Slots() int { return len(d.tables[0].buckets) + len(d.tables[1].buckets) }

// Find returns the entry of key, or nil.
func (d *Dict[V]) Find(key []byte) *Entry[V] { return d.FindString(unsafeString(key)) }

// FindString returns the entry of key, or nil.
func (d *Dict[V]) FindString(key string) *Entry[V] {
	if d.Len() == 0 {
		return nil
	}
	return d.find(key, hashString(key))
}

// find is FindString for a key whose hash is known.
func (d *Dict[V]) find(key string, h uint64) *Entry[V] {
	d.rehashStep()
	for t := range d.tables {
		ht := &d.tables[t]
		if len(ht.buckets) == 0 {
			break
		}
		for n := ht.head(ht.bucketOf(h)); n != nil; n = n.next {
			if n.Key() == key {
				return n
			}
		}
	}
	return nil
}

// Insert returns the entry of key. If there is none, it adds one with a zero value, and added is true.
func (d *Dict[V]) Insert(key string) (n *Entry[V], added bool) {
	h := hashString(key)
	if n := d.find(key, h); n != nil {
		return d.mutableEntry(n, h), false
	}
	return d.add(key, h), true
}

// InsertBytes is Insert for a key in a buffer. It copies the key only if it is new.
func (d *Dict[V]) InsertBytes(key []byte) (n *Entry[V], added bool) {
	h := hashString(unsafeString(key))
	if n := d.find(unsafeString(key), h); n != nil {
		return d.mutableEntry(n, h), false
	}
	return d.add(keyForEntry(key), h), true
}

// mutableEntry returns an entry that was found, ready to be changed. While the Dict is lent, that is a copy.
func (d *Dict[V]) mutableEntry(n *Entry[V], h uint64) *Entry[V] {
	if !d.isLent() {
		return n
	}
	for t := range d.tables {
		if ht := &d.tables[t]; len(ht.buckets) > 0 {
			ht.mutableHead(ht.bucketOf(h))
		}
	}
	return d.find(n.Key(), h)
}

// add adds a new entry. h is the hash of its key.
func (d *Dict[V]) add(key string, h uint64) *Entry[V] {
	d.isLent() // takes back what was lent, if nobody reads it any more
	d.growIfNeeded()
	ht := &d.tables[0]
	if d.isRehashing() {
		ht = &d.tables[1]
	}
	n := newEntry[V](key)
	at := ht.mutableHead(ht.bucketOf(h))
	n.next = *at
	*at = n
	ht.used++
	return n
}

// Expect makes room for n entries in an empty Dict, so that it need not grow while they are added.
func (d *Dict[V]) Expect(n int) {
	if d.Len() > 0 {
		return
	}
	*d = Dict[V]{rehashPauses: d.rehashPauses}
	d.tables[0].buckets = make([]*Entry[V], tableSizeFor(n))
}

// PrefetchKeys is how many keys Prefetch takes. It ignores the others.
const PrefetchKeys = 32

// Prefetch reads the memory that looking up these keys will read first. A large table is not in the processor's caches, so each look-up
// waits for memory two or three times. Prefetch makes all of these waits happen at the same time.
func (d *Dict[V]) Prefetch(keys []string) {
	var heads [PrefetchKeys]*Entry[V]
	keys = keys[:min(len(keys), PrefetchKeys)]
	for i, key := range keys {
		heads[i] = d.bucketHeadFor(key)
	}
	prefetchEntries(heads[:len(keys)])
}

// bucketHeadFor returns the first entry of the bucket that a key belongs to.
func (d *Dict[V]) bucketHeadFor(key string) *Entry[V] {
	ht := &d.tables[0]
	if d.isRehashing() || len(ht.buckets) == 0 {
		return nil
	}
	return ht.head(ht.bucketOf(hashString(key)))
}

// prefetchEntries reads all entries. The processor can then fetch them at the same time, not one after the other.
func prefetchEntries[V any](heads []*Entry[V]) {
	read := 0
	for _, n := range heads {
		if n != nil {
			read += len(n.Key())
		}
	}
	runtime.KeepAlive(read) // keeps the compiler from removing the reads
}

// PrefetchScan reads the memory that the next n calls of Scan will read first, for the same reason as Prefetch. n is at most PrefetchKeys.
func (d *Dict[V]) PrefetchScan(cursor uint64, n int) {
	if d.Len() == 0 {
		return
	}
	var room [3 * PrefetchKeys]*Entry[V] // during a resize each call visits a bucket of one table and usually two of the other
	heads := room[:0]
	for range n {
		cursor = d.scanBuckets(cursor, func(ht *table[V], at int) {
			if len(heads) < cap(heads) {
				heads = append(heads, ht.head(at))
			}
		})
	}
	read := 0
	for range 2 { // few buckets have more entries
		for i, e := range heads {
			if e != nil {
				read += len(e.Key())
				heads[i] = e.next
			}
		}
	}
	runtime.KeepAlive(read)
}

// Fit frees space if far fewer entries came than were expected.
func (d *Dict[V]) Fit() {
	if d.Len() == 0 {
		d.Expect(0)
		return
	}
	d.shrinkIfNeeded()
}

// Delete removes the entry of key and returns it, or nil if there is none.
func (d *Dict[V]) Delete(key []byte) *Entry[V] { return d.DeleteString(unsafeString(key)) }

// DeleteString removes the entry of key and returns it, or nil if there is none.
func (d *Dict[V]) DeleteString(key string) *Entry[V] {
	if d.Len() == 0 {
		return nil
	}
	d.rehashStep()
	h := hashString(key)
	if d.isLent() && d.find(key, h) == nil {
		return nil
	}
	for t := range d.tables {
		ht := &d.tables[t]
		if len(ht.buckets) == 0 {
			break
		}
		at := ht.mutableHead(ht.bucketOf(h))
		for n := *at; n != nil; at, n = &n.next, n.next {
			if n.Key() != key {
				continue
			}
			*at = n.next
			n.next = nil
			ht.used--
			d.shrinkIfNeeded()
			return n
		}
	}
	return nil
}

// Each calls fn for every entry until it returns false. fn must not change the Dict.
func (d *Dict[V]) Each(fn func(*Entry[V]) bool) {
	for t := range d.tables {
		for at := range d.tables[t].buckets {
			for n := d.tables[t].head(at); n != nil; n = n.next {
				if !fn(n) {
					return
				}
			}
		}
	}
}

// Scan visits the bucket(s) of cursor and returns the next cursor, 0 at the end. Start with cursor 0. fn may delete the entry it is given,
// but no other.
func (d *Dict[V]) Scan(cursor uint64, fn func(*Entry[V])) uint64 {
	if d.Len() == 0 {
		return 0
	}
	d.rehashPauses++
	defer func() { d.rehashPauses-- }()
	return d.scanBuckets(cursor, func(ht *table[V], at int) {
		for n := ht.head(at); n != nil; {
			next := n.next
			fn(n)
			n = next
		}
	})
}

// scanBuckets visits the bucket(s) of cursor and returns the next cursor. The Dict must not be empty.
func (d *Dict[V]) scanBuckets(cursor uint64, visit func(ht *table[V], at int)) (next uint64) {
	small, large := &d.tables[0], &d.tables[1]
	if !d.isRehashing() {
		mask := uint64(len(small.buckets) - 1)
		visit(small, int(cursor&mask))
		return nextCursor(cursor, mask)
	}
	if len(small.buckets) > len(large.buckets) {
		small, large = large, small
	}
	m0, m1 := uint64(len(small.buckets)-1), uint64(len(large.buckets)-1)
	visit(small, int(cursor&m0))
	// Visit all buckets of the larger table that this bucket of the smaller one expands to.
	for {
		visit(large, int(cursor&m1))
		cursor = nextCursor(cursor, m1)
		if cursor&(m0^m1) == 0 {
			return cursor
		}
	}
}

// nextCursor adds one to the reversed bits, so that visited buckets stay visited when the table's size changes.
func nextCursor(v, mask uint64) uint64 {
	v |= ^mask
	return bits.Reverse64(bits.Reverse64(v) + 1)
}

// Random returns a random entry, nil if the Dict is empty. It picks a random bucket, then a random entry of its chain, as Redis's
// dictGetRandomKey does.
func (d *Dict[V]) Random(r *rand.Rand) *Entry[V] {
	if d.Len() == 0 {
		return nil
	}
	d.rehashStep()
	total := uint64(d.Slots())
	var head *Entry[V]
	for head == nil {
		head = d.bucket(int(r.Uint64N(total)))
	}
	length := 0
	for n := head; n != nil; n = n.next {
		length++
	}
	for skip := r.IntN(length); skip > 0; skip-- {
		head = head.next
	}
	return head
}

// maxEmptyBuckets is how many empty buckets in a row Sample accepts during a resize, when there may be a million of them. Then it continues
// elsewhere.
const maxEmptyBuckets = 8

// Sample appends up to count entries from neighbouring buckets, starting at a random one. It is fast but not evenly distributed, like
// Redis's dictGetSomeKeys. All entries of the last bucket have a chance, even those at the end of a long chain.
func (d *Dict[V]) Sample(r *rand.Rand, count int, out []*Entry[V]) []*Entry[V] {
	count = min(count, d.Len())
	total := d.Slots()
	if count == 0 || total == 0 {
		return out
	}
	at, seen, empty := r.IntN(total), 0, 0
	for steps := 0; len(out) < count && steps < total; steps++ {
		i := (at + steps) % total
		n := d.bucket(i)
		if n != nil {
			empty = 0
		} else if empty++; empty > maxEmptyBuckets && d.isRehashing() && count < d.Len() {
			at, empty = r.IntN(total), 0
		}
		for ; n != nil; n = n.next {
			if seen++; len(out) < count {
				out = append(out, n)
			} else if i := r.IntN(seen); i < count {
				out[i] = n
			}
		}
	}
	return out
}

// bucket returns the first entry of a bucket, counted over both tables.
func (d *Dict[V]) bucket(at int) *Entry[V] {
	if first := len(d.tables[0].buckets); at >= first {
		return d.tables[1].head(at - first)
	}
	return d.tables[0].head(at)
}

func (d *Dict[V]) isRehashing() bool { return d.tables[1].buckets != nil }

func (d *Dict[V]) growIfNeeded() {
	switch {
	case d.isRehashing():
	case len(d.tables[0].buckets) == 0:
		d.tables[0].buckets = make([]*Entry[V], minTableSize)
	case d.tables[0].used >= len(d.tables[0].buckets):
		d.resize(2 * len(d.tables[0].buckets))
	}
}

// shrinkIfNeeded follows Redis's "less than 10 % full" rule.
func (d *Dict[V]) shrinkIfNeeded() {
	size := len(d.tables[0].buckets)
	if d.isRehashing() || d.rehashPauses > 0 || size <= minTableSize || d.tables[0].used*10 >= size {
		return
	}
	d.resize(tableSizeFor(d.tables[0].used))
}

// tableSizeFor returns the smallest table size, a power of two, for n entries.
func tableSizeFor(n int) int { return 1 << bits.Len(uint(max(n, minTableSize)-1)) }

func (d *Dict[V]) resize(size int) {
	d.tables[1].buckets = make([]*Entry[V], size)
	d.rehashIndex = 0
}

// rehashStep moves one non-empty bucket during a resize. It checks at most ten empty ones.
func (d *Dict[V]) rehashStep() {
	if d.isRehashing() && d.rehashPauses == 0 {
		d.Rehash(1)
	}
}

// Rehash moves up to n buckets during a resize, and reports whether more are left.
func (d *Dict[V]) Rehash(n int) bool {
	if !d.isRehashing() || d.rehashPauses > 0 {
		return d.isRehashing()
	}
	empty := n * 10
	from, to := &d.tables[0], &d.tables[1]
	for ; n > 0 && from.used > 0; n-- {
		for from.head(d.rehashIndex) == nil {
			d.rehashIndex++
			if empty--; empty == 0 {
				return true
			}
		}
		bucket := from.mutableHead(d.rehashIndex)
		for e := *bucket; e != nil; {
			next := e.next
			at := to.mutableHead(to.bucketOf(hashString(e.Key())))
			e.next = *at
			*at = e
			from.used--
			to.used++
			e = next
		}
		*bucket = nil
		d.rehashIndex++
	}
	if from.used == 0 {
		d.tables[0], d.tables[1] = d.tables[1], table[V]{}
		d.shrinkIfNeeded() // entries may have been deleted during the resize
		return d.isRehashing()
	}
	return true
}
