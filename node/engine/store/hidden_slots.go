package store

import (
	"math/rand/v2"

	"redislab/node/redis/slot"
)

// hiddenSlots are the slots that a cluster node is importing. Their keys still belong to another node, which decides when they expire.
type hiddenSlots struct {
	set    slot.Set
	ranges []slot.Range // empty if nothing is hidden
}

// HideSlots replaces the set of hidden slots. Their keys can be looked up by name, and are in every Walk. They are not counted, listed,
// expired in the background or evicted. The databases must be split by slot.
func (ks *Keyspace) HideSlots(slots *slot.Set) { ks.hidden = hiddenSlots{*slots, slots.Ranges()} }

func (ks *Keyspace) hides(key string) bool {
	return len(ks.hidden.ranges) > 0 && ks.hidden.set.Has(slot.Of(unsafeBytes(key)))
}

// countHidden returns the sum of count over the hidden slots.
func (db *DB) countHidden(count func(db *DB, slot int) int) (sum int) {
	if len(db.ks.hidden.ranges) == 0 || db.table().Len() == 0 {
		return 0
	}
	for _, r := range db.ks.hidden.ranges {
		for s := r.First; s <= r.Last; s++ {
			sum += count(db, s)
		}
	}
	return sum
}

func (db *DB) expiresInSlot(s int) (count int) {
	if db.expiryTable().Len() == 0 {
		return 0
	}
	for _, key := range db.SlotKeys(s, db.KeysInSlot(s)) {
		if _, ok := db.ExpireAt(unsafeBytes(key)); ok {
			count++
		}
	}
	return count
}

// randomVisibleKey returns a random key, expired or not. The database must have a key that is not hidden.
func (db *DB) randomVisibleKey(r *rand.Rand) string {
	key := db.table().Random(r).Key()
	if !db.ks.hides(key) {
		return key
	}
	s := r.IntN(slot.Count)
	for db.ks.hidden.set.Has(s) || db.KeysInSlot(s) == 0 {
		s = (s + 1) % slot.Count
	}
	return db.SlotKeys(s, 1)[0]
}

// maxHiddenVictims is how many hidden keys Evict may come across before it gives up.
const maxHiddenVictims = 1000

// hiddenFieldsDelay is the time after which the active expiry looks at a hidden hash again, in milliseconds.
const hiddenFieldsDelay = 100
