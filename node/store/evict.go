package store

import (
	"math"
	"slices"
	"strings"
)

// evictionPoolSize is EVPOOL_SIZE.
const evictionPoolSize = 16

// candidate is a key from a sample that is worth evicting. A higher score makes it a better choice: the key is idle for longer, used less
// often or closer to its expiry.
type candidate struct {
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
	volatile := strings.HasPrefix(policy, "volatile-")
	if !volatile && !strings.HasPrefix(policy, "allkeys-") {
		return 0, "", false
	}
	if strings.HasSuffix(policy, "-random") {
		return ks.randomVictim(volatile)
	}
	score := ks.scorer(policy)
	for {
		total := 0
		for _, db := range ks.dbs {
			if n := db.evictable(volatile); n > 0 {
				db.fillPool(volatile, samples, score)
				total += n
			}
		}
		if total == 0 {
			return 0, "", false
		}
		if dbID, key, ok := ks.takeBest(volatile); ok {
			return dbID, key, true
		}
	}
}

func (db *DB) evictable(volatile bool) int {
	if volatile {
		return db.Expires()
	}
	return db.Len()
}

func (ks *Keyspace) randomVictim(volatile bool) (dbID int, key string, ok bool) {
	for range ks.dbs {
		ks.lastVictimDB++
		db := ks.dbs[ks.lastVictimDB%len(ks.dbs)]
		switch {
		case db.evictable(volatile) == 0:
		case volatile:
			return db.ID, db.expiryTable().Random(ks.Rand).key, true
		default:
			return db.ID, db.table().Random(ks.Rand).key, true
		}
	}
	return 0, "", false
}

// scorer returns the function by which a policy rates a key. at is the time of the key's expiry.
func (ks *Keyspace) scorer(policy string) func(o *Object, at int64) uint64 {
	switch {
	case strings.HasSuffix(policy, "-ttl"):
		return func(_ *Object, at int64) uint64 { return math.MaxUint64 - uint64(at) }
	case strings.HasSuffix(policy, "-lfu"):
		return func(o *Object, _ int64) uint64 { return uint64(255 - ks.Freq(o)) }
	}
	return func(o *Object, _ int64) uint64 { return uint64(ks.Idle(o)) }
}

func (db *DB) fillPool(volatile bool, samples int, score func(*Object, int64) uint64) {
	if !volatile {
		for _, n := range db.table().Sample(db.ks.Rand, samples) {
			db.ks.addCandidate(candidate{score(&n.Val, 0), db.ID, n.key})
		}
		return
	}
	for _, e := range db.expiryTable().Sample(db.ks.Rand, samples, nil) {
		if n := db.table().FindString(e.key); n != nil {
			db.ks.addCandidate(candidate{score(&n.Val, e.Val), db.ID, n.key})
		}
	}
}

// addCandidate adds a candidate to the pool if it is good enough. The pool is ordered by score.
func (ks *Keyspace) addCandidate(c candidate) {
	for _, in := range ks.pool {
		if in.db == c.db && in.key == c.key {
			return
		}
	}
	at, _ := slices.BinarySearchFunc(ks.pool, c, func(a, b candidate) int {
		if a.score < b.score {
			return -1
		}
		return 1
	})
	if len(ks.pool) < evictionPoolSize {
		ks.pool = slices.Insert(ks.pool, at, c)
		return
	}
	if at == 0 {
		return
	}
	copy(ks.pool, ks.pool[1:at])
	ks.pool[at-1] = c
}

// takeBest removes the best candidate that still exists from the pool, and returns it.
func (ks *Keyspace) takeBest(volatile bool) (dbID int, key string, ok bool) {
	for len(ks.pool) > 0 {
		last := len(ks.pool) - 1
		c := ks.pool[last]
		ks.pool[last] = candidate{}
		ks.pool = ks.pool[:last]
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
