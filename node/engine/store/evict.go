package store

import (
	"math"
	"slices"
	"strings"
)

// evictionPoolSize is EVPOOL_SIZE.
const evictionPoolSize = 16

// evictionCandidate is a key from a sample that is worth evicting. A higher score makes it a better choice: the key is idle for longer, used less
// often or closer to its expiry.
type evictionCandidate struct {
	score uint64
	db    int
	key   string
}

// Evict chooses the key to delete next under a maxmemory-policy. ok is false if the policy is noeviction, or if there is no key to choose.
// The caller deletes the key, and calls Evict again while memory is short.
//
// The method is that of Redis's evict.c. The random policies take the databases in turn. The others keep a pool of the best candidates of
// all samples so far, which comes close to a true LRU/LFU order even with small samples.
func (ks *Keyspace) Evict(policy string, samples int) (dbID int, key string, ok bool) {
	for range maxHiddenVictims {
		if dbID, key, ok = ks.chooseVictim(policy, samples); !ok || !ks.hides(key) {
			return dbID, key, ok
		}
	}
	return 0, "", false
}

func (ks *Keyspace) chooseVictim(policy string, samples int) (dbID int, key string, ok bool) {
	volatile := strings.HasPrefix(policy, "volatile-")
	if !volatile && !strings.HasPrefix(policy, "allkeys-") {
		return 0, "", false
	}
	if strings.HasSuffix(policy, "-random") {
		return ks.randomVictim(volatile)
	}
	score := ks.evictionScorer(policy)
	for {
		total := 0
		for _, db := range ks.dbs {
			if n := db.evictableCount(volatile); n > 0 {
				db.fillEvictionPool(volatile, samples, score)
				total += n
			}
		}
		if total == 0 {
			return 0, "", false
		}
		if dbID, key, ok := ks.popBestCandidate(volatile); ok {
			return dbID, key, true
		}
	}
}

func (db *DB) evictableCount(volatile bool) int {
	if volatile {
		return db.expiryTable().Len()
	}
	return db.table().Len()
}

func (ks *Keyspace) randomVictim(volatile bool) (dbID int, key string, ok bool) {
	for range ks.dbs {
		ks.lastVictimDB++
		db := ks.dbs[ks.lastVictimDB%len(ks.dbs)]
		switch {
		case db.evictableCount(volatile) == 0:
		case volatile:
			return db.ID, db.expiryTable().Random(ks.Rand).Key(), true
		default:
			return db.ID, db.table().Random(ks.Rand).Key(), true
		}
	}
	return 0, "", false
}

// evictionScorer returns the function by which a policy rates a key. at is the time of the key's expiry.
func (ks *Keyspace) evictionScorer(policy string) func(o *Object, at int64) uint64 {
	switch {
	case strings.HasSuffix(policy, "-ttl"):
		return func(_ *Object, at int64) uint64 { return math.MaxUint64 - uint64(at) }
	case strings.HasSuffix(policy, "-lfu"):
		return func(o *Object, _ int64) uint64 { return uint64(255 - ks.Freq(o)) }
	}
	return func(o *Object, _ int64) uint64 { return uint64(ks.Idle(o)) }
}

func (db *DB) fillEvictionPool(volatile bool, samples int, score func(*Object, int64) uint64) {
	if !volatile {
		for _, n := range db.table().Sample(db.ks.Rand, samples) {
			db.ks.addCandidate(evictionCandidate{score(&n.Val, 0), db.ID, n.Key()})
		}
		return
	}
	for _, e := range db.expiryTable().Sample(db.ks.Rand, samples, nil) {
		if n := db.table().FindString(e.Key()); n != nil {
			db.ks.addCandidate(evictionCandidate{score(&n.Val, e.Val), db.ID, n.Key()})
		}
	}
}

// addCandidate adds a candidate to the pool if it is good enough. The pool is ordered by score.
func (ks *Keyspace) addCandidate(c evictionCandidate) {
	for _, in := range ks.evictionPool {
		if in.db == c.db && in.key == c.key {
			return
		}
	}
	at, _ := slices.BinarySearchFunc(ks.evictionPool, c, func(a, b evictionCandidate) int {
		if a.score < b.score {
			return -1
		}
		return 1
	})
	isFull := len(ks.evictionPool) == evictionPoolSize
	if isFull && at == 0 {
		return
	}
	c.key = strings.Clone(c.key) // see Entry.Key
	if !isFull {
		ks.evictionPool = slices.Insert(ks.evictionPool, at, c)
		return
	}
	copy(ks.evictionPool, ks.evictionPool[1:at])
	ks.evictionPool[at-1] = c
}

// popBestCandidate removes the best candidate that still exists from the pool, and returns it.
func (ks *Keyspace) popBestCandidate(volatile bool) (dbID int, key string, ok bool) {
	for len(ks.evictionPool) > 0 {
		last := len(ks.evictionPool) - 1
		c := ks.evictionPool[last]
		ks.evictionPool[last] = evictionCandidate{}
		ks.evictionPool = ks.evictionPool[:last]
		db := ks.dbs[c.db]
		if db.table().FindString(c.key) == nil {
			continue
		}
		if volatile && db.expiryTable().FindString(c.key) == nil {
			continue
		}
		return c.db, c.key, true
	}
	return 0, "", false
}
