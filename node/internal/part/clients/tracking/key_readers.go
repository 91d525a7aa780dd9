package tracking

import (
	"math/rand/v2"
	"slices"
)

// Readers maps keys to the clients that have read them. The zero value is empty and ready.
type Readers struct {
	indexByKey map[string]int // index in keys
	keys       []trackedKey   // in no order, so that RandomKey can pick one at random
	pairCount  int
	size       int64
}

type trackedKey struct {
	key     string
	clients []uint64 // sorted
}

// The memory of an entry besides the key's own bytes, and that of each of its clients.
const (
	keyOverheadBytes    = 96
	readerOverheadBytes = 8
)

// Add records that a client has read key.
func (r *Readers) Add(key []byte, client uint64) {
	at, found := r.indexByKey[string(key)]
	if !found {
		if r.indexByKey == nil {
			r.indexByKey = map[string]int{}
		}
		name := string(key)
		at = len(r.keys)
		r.indexByKey[name] = at
		r.keys = append(r.keys, trackedKey{key: name})
		r.size += int64(len(name)) + keyOverheadBytes
	}
	by := &r.keys[at].clients
	place, known := slices.BinarySearch(*by, client)
	if known {
		return
	}
	*by = slices.Insert(*by, place, client)
	r.pairCount++
	r.size += readerOverheadBytes
}

// Take removes a key and returns the clients that had read it.
func (r *Readers) Take(key []byte) []uint64 {
	at, found := r.indexByKey[string(key)]
	if !found {
		return nil
	}
	gone, last := r.keys[at], len(r.keys)-1
	delete(r.indexByKey, gone.key)
	if at != last {
		r.keys[at] = r.keys[last]
		r.indexByKey[r.keys[at].key] = at
	}
	r.keys[last] = trackedKey{}
	r.keys = r.keys[:last]
	r.pairCount -= len(gone.clients)
	r.size -= int64(len(gone.key)) + keyOverheadBytes + int64(len(gone.clients))*readerOverheadBytes
	if last == 0 {
		*r = Readers{} // a map keeps the memory of all that it ever held
	}
	return gone.clients
}

// RandomKey returns a random key. There must be at least one.
func (r *Readers) RandomKey(random *rand.Rand) string { return r.keys[random.IntN(len(r.keys))].key }

// Len returns the number of keys.
func (r *Readers) Len() int { return len(r.keys) }

// Items returns the number of pairs of a key and a client.
func (r *Readers) Items() int { return r.pairCount }

// Size returns the approximate memory of all entries in bytes.
func (r *Readers) Size() int64 { return r.size }
