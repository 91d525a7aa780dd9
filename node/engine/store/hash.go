package store

import (
	"iter"
	"math/rand/v2"
	"unsafe"
)

// Hash is a hash value. While its pairs are few and short, they lie in one block in the order in which they were set ("listpack").
// Afterwards they are in a Dict ("hashtable").
type Hash struct {
	packed    packedList // field, value, field, value …
	dict      *Dict[string]
	dictBytes int            // keys, values and nodes of dict
	expiries  *fieldExpiries // nil unless fields expire, or did
}

// hashEntryBytes is the memory of a Dict entry and its bucket.
const hashEntryBytes = int(unsafe.Sizeof(Entry[string]{})) + entryOverhead

// NewHash returns an empty hash.
func NewHash() *Hash { return new(Hash) }

// Kind returns KindHash.
func (h *Hash) Kind() Kind { return KindHash }

// Len returns the number of fields.
func (h *Hash) Len() int {
	if h.dict != nil {
		return h.dict.Len()
	}
	return h.packed.n / 2
}

// Size returns the approximate memory in bytes.
func (h *Hash) Size() int { return h.dictBytes + h.packed.size() + h.expiries.size() + 64 }

// Encoding returns "listpack", "listpackex" or "hashtable".
func (h *Hash) Encoding() string {
	switch {
	case h.dict != nil:
		return "hashtable"
	case h.expiries != nil:
		return "listpackex"
	}
	return "listpack"
}

// Clone returns a deep copy.
func (h *Hash) Clone() Value {
	if h.dict == nil {
		return &Hash{packed: h.packed.clone(), expiries: h.expiries.clone()}
	}
	c := &Hash{dict: new(Dict[string]), dictBytes: h.dictBytes, expiries: h.expiries.clone()}
	h.dict.Each(func(n *Entry[string]) bool {
		e, _ := c.dict.Insert(n.Key())
		e.Val = n.Val
		return true
	})
	return c
}

// Lend returns a read-only view of the hash as it is now: see Object.LendValue.
func (h *Hash) Lend(l *Loans) Value {
	if h.dict == nil {
		return h.Clone()
	}
	return &Hash{dict: h.dict.Lend(l), dictBytes: h.dictBytes, expiries: h.expiries.readOnlyView(l)}
}

// unsafeBytes returns the bytes of s without a copy. They must not be changed.
func unsafeBytes(s string) []byte { return unsafe.Slice(unsafe.StringData(s), len(s)) }

// unsafeString returns b as a string without a copy. It is valid only until b changes.
func unsafeString(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

// Set stores a copy of the pair, removes the field's expiry, and reports whether the field is new.
func (h *Hash) Set(lim *Limits, field, value []byte) (added bool) {
	if added = h.SetKeepTTL(lim, field, value); h.expiries != nil && !added {
		h.Persist(field)
	}
	return added
}

// SetKeepTTL is Set that keeps the field's expiry.
func (h *Hash) SetKeepTTL(lim *Limits, field, value []byte) (added bool) {
	if h.dict == nil && (len(field) > lim.HashValue || len(value) > lim.HashValue) {
		h.convertToDict()
	}
	if h.dict != nil {
		return h.put(field, value)
	}
	pos, found := h.packed.find(field, 2)
	if found {
		_, next := h.packed.at(pos)
		h.packed.replace(next, value)
	} else {
		h.packed.pushBack(field)
		h.packed.pushBack(value)
	}
	if h.packed.n/2 > lim.HashEntries { // also without a new field: the limit may have been lowered
		h.convertToDict()
	}
	return !found
}

// Expect makes room in an empty hash for pairs that are about to be set. pairs alternates fields and values.
func (h *Hash) Expect(lim *Limits, pairs [][]byte) {
	if len(pairs)/2 > lim.HashEntries {
		h.convertToDict()
		h.dict.Expect(len(pairs) / 2)
		return
	}
	h.packed.reserve(packedSize(pairs, 0))
}

// Outgrow makes a small hash a large one, if more fields are about to be set than a small one may have.
func (h *Hash) Outgrow(lim *Limits, fields int) {
	if h.dict == nil && fields > lim.HashEntries {
		h.convertToDict()
	}
}

func (h *Hash) put(field, value []byte) (added bool) {
	n, added := h.dict.InsertBytes(field)
	if added {
		h.dictBytes += hashEntryBytes + len(field)
	}
	h.dictBytes += len(value) - len(n.Val)
	n.Val = string(value)
	return added
}

func (h *Hash) convertToDict() {
	old := h.packed
	h.packed, h.dict = packedList{}, new(Dict[string])
	for pos := old.headroom; pos < len(old.buf); {
		field, next := old.at(pos)
		value, after := old.at(next)
		h.put(field, value)
		pos = after
	}
	if h.expiries != nil {
		h.convertExpiries(&old)
	}
}

// Get returns the value of a field. It is valid until the hash changes.
func (h *Hash) Get(field []byte) (value []byte, ok bool) {
	if h.dict != nil {
		n := h.dict.Find(field)
		if n == nil {
			return nil, false
		}
		return unsafeBytes(n.Val), true
	}
	pos, ok := h.packed.find(field, 2)
	if !ok {
		return nil, false
	}
	_, next := h.packed.at(pos)
	value, _ = h.packed.at(next)
	return value, true
}

// Delete removes a field and reports whether it existed.
func (h *Hash) Delete(field []byte) bool {
	if h.expiries != nil {
		h.dropExpiry(field)
	}
	if h.dict != nil {
		n := h.dict.Delete(field)
		if n == nil {
			return false
		}
		h.dictBytes -= hashEntryBytes + len(n.Key()) + len(n.Val)
		return true
	}
	pos, ok := h.packed.find(field, 2)
	if !ok {
		return false
	}
	_, next := h.packed.at(pos)
	_, next = h.packed.at(next)
	h.packed.remove(pos, next, 2)
	return true
}

// All returns the pairs in the order of the encoding. The hash must not change during the iteration, and the pairs are valid until it does.
func (h *Hash) All() iter.Seq2[[]byte, []byte] {
	return func(yield func(field, value []byte) bool) {
		if h.dict != nil {
			h.dict.Each(func(n *Entry[string]) bool { return yield(unsafeBytes(n.Key()), unsafeBytes(n.Val)) })
			return
		}
		for pos := h.packed.headroom; pos < len(h.packed.buf); {
			field, next := h.packed.at(pos)
			value, after := h.packed.at(next)
			if !yield(field, value) {
				return
			}
			pos = after
		}
	}
}

// Scan visits the pairs of a cursor and returns the next cursor: see Dict.Scan. A small hash is visited as a whole.
func (h *Hash) Scan(cursor uint64, fn func(field, value []byte)) uint64 {
	if h.dict != nil {
		return h.dict.Scan(cursor, func(n *Entry[string]) { fn(unsafeBytes(n.Key()), unsafeBytes(n.Val)) })
	}
	for f, v := range h.All() {
		fn(f, v)
	}
	return 0
}

// Random returns a random pair of a hash that is not empty. All pairs have the same chance, as far as they have in Redis. The pair is valid
// until the hash changes.
func (h *Hash) Random(r *rand.Rand) (field, value []byte) {
	if h.dict != nil {
		n := fairRandomEntry(h.dict, r)
		return unsafeBytes(n.Key()), unsafeBytes(n.Val)
	}
	return h.pairAt(r.IntN(h.packed.n / 2))
}

func (h *Hash) pairAt(i int) (field, value []byte) {
	field, next := h.packed.at(h.packed.seek(2 * i))
	value, _ = h.packed.at(next)
	return field, value
}

// smallTableSize is the table size up to which it is faster to count entries than to try buckets.
const smallTableSize = 32

// nthEntry returns entry i, in the order of the buckets.
func nthEntry[V any](d *Dict[V], i int) (nth *Entry[V]) {
	d.Each(func(n *Entry[V]) bool {
		nth = n
		i--
		return i >= 0
	})
	return nth
}

// maxFairChain is the longest chain whose entries get exactly their fair chance in fairRandomEntry.
const maxFairChain = 5

// fairRandomEntry returns a random entry of a Dict that is not empty. It picks a random bucket, and keeps it with a probability that grows with
// the length of its chain. Dict.Random alone would favour the entries of short chains.
func fairRandomEntry[V any](d *Dict[V], r *rand.Rand) *Entry[V] {
	d.rehashStep()
	if d.Slots() <= smallTableSize {
		return nthEntry(d, r.IntN(d.Len()))
	}
	from := 0
	if d.isRehashing() {
		from = d.rehashIndex // buckets before it are empty
	}
	for {
		head := d.bucket(from + r.IntN(d.Slots()-from))
		length := 0
		for n := head; n != nil; n = n.next {
			length++
		}
		if length == 0 {
			continue
		}
		pick := r.IntN(max(length, maxFairChain))
		if pick >= length {
			continue
		}
		for ; pick > 0; pick-- {
			head = head.next
		}
		return head
	}
}
