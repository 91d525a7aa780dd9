package store

import "unsafe"

// Entry is one entry of a Dict. Its address stays the same while the entry lives.
//
// The key follows the entry in the same block of memory, which saves a string header, an allocation and a cache miss. So only newEntry can make
// an Entry, and an Entry must not be copied.
type Entry[V any] struct {
	Val  V
	next *Entry[V]
}

// entryBlock is the memory of an entry. key is an array with the key's length and bytes, or a longKey.
type entryBlock[V, K any] struct {
	entry Entry[V]
	key   K
}

// maxShortKey is the length up to which a key is stored in its entry's block.
const maxShortKey = 63

// entryOverhead is about what an entry takes beside the Entry and its key's bytes: its bucket, and the unused end of its block.
const entryOverhead = 16

// longKey stands in for a key that is stored elsewhere.
type longKey struct {
	size byte // more than maxShortKey
	key  string
}

// newEntry returns an entry with a zero value. It copies a short key and keeps a long one.
func newEntry[V any](key string) (n *Entry[V]) {
	switch len(key) / 8 {
	case 0:
		n = &new(entryBlock[V, [8]byte]).entry
	case 1:
		n = &new(entryBlock[V, [16]byte]).entry
	case 2:
		n = &new(entryBlock[V, [24]byte]).entry
	case 3:
		n = &new(entryBlock[V, [32]byte]).entry
	case 4:
		n = &new(entryBlock[V, [40]byte]).entry
	case 5:
		n = &new(entryBlock[V, [48]byte]).entry
	case 6:
		n = &new(entryBlock[V, [56]byte]).entry
	case 7:
		n = &new(entryBlock[V, [maxShortKey + 1]byte]).entry
	default:
		return &(&entryBlock[V, longKey]{key: longKey{maxShortKey + 1, key}}).entry
	}
	room := unsafe.Slice((*byte)(n.keyStart()), 1+len(key))
	room[0] = byte(copy(room[1:], key))
	return n
}

func (n *Entry[V]) keyStart() unsafe.Pointer { return unsafe.Add(unsafe.Pointer(n), unsafe.Sizeof(*n)) }

// Key returns the entry's key. The string keeps the entry and its value from being collected, so copy it to keep it for long.
func (n *Entry[V]) Key() string {
	at := n.keyStart()
	if size := *(*byte)(at); size <= maxShortKey {
		return unsafe.String((*byte)(unsafe.Add(at, 1)), size)
	}
	return (*longKey)(at).key
}

func (n *Entry[V]) clone() *Entry[V] {
	c := newEntry[V](n.Key())
	c.Val, c.next = n.Val, n.next
	return c
}

// keyForEntry returns a key in a buffer as a string for newEntry. It copies only what newEntry doesn't.
func keyForEntry(key []byte) string {
	if len(key) <= maxShortKey {
		return unsafeString(key)
	}
	return string(key)
}
