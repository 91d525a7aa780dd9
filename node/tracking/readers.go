package tracking

import (
	"math/rand/v2"
	"slices"
)

// Readers maps keys to the clients that have read them. The zero value is empty and ready.
type Readers struct {
	index map[string]int // index in keys
	keys  []trackedKey   // in no order, so that Any can pick one at random
	items int
	size  int64
}

type trackedKey struct {
	key     string
	clients []uint64 // sorted
}

// The memory of an entry besides the key's own bytes, and that of each of its clients.
const (
	keyBytes    = 96
	readerBytes = 8
)

// Add records that a client has read key.
func (r *Readers) Add(key []byte, client uint64) {
	at, found := r.index[string(key)]
	if !found {
		if r.index == nil {
			r.index = map[string]int{}
		}
		name := string(key)
		at = len(r.keys)
		r.index[name] = at
		r.keys = append(r.keys, trackedKey{key: name})
		r.size += int64(len(name)) + keyBytes
	}
	by := &r.keys[at].clients
	place, known := slices.BinarySearch(*by, client)
	if known {
		return
	}
	*by = slices.Insert(*by, place, client)
	r.items++
	r.size += readerBytes
}

// Take removes a key and returns the clients that had read it.
func (r *Readers) Take(key []byte) []uint64 {
	at, found := r.index[string(key)]
	if !found {
		return nil
	}
	gone, last := r.keys[at], len(r.keys)-1
	delete(r.index, gone.key)
	if at != last {
		r.keys[at] = r.keys[last]
		r.index[r.keys[at].key] = at
	}
	r.keys[last] = trackedKey{}
	r.keys = r.keys[:last]
	r.items -= len(gone.clients)
	r.size -= int64(len(gone.key)) + keyBytes + int64(len(gone.clients))*readerBytes
	if last == 0 {
		*r = Readers{} // a map keeps the memory of all that it ever held
	}
	return gone.clients
}

// Any returns a random key. There must be at least one.
func (r *Readers) Any(random *rand.Rand) string { return r.keys[random.IntN(len(r.keys))].key }

// Len returns the number of keys.
func (r *Readers) Len() int { return len(r.keys) }

// Items returns the number of pairs of a key and a client.
func (r *Readers) Items() int { return r.items }

// Size returns the approximate memory of all entries in bytes.
func (r *Readers) Size() int64 { return r.size }
