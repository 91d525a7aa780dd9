package store

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"redislab/node/redis/slot"
)

func TestHiddenSlots(t *testing.T) {
	ks := NewKeyspace(1, rand.New(rand.NewPCG(1, 2)))
	ks.SplitBySlot()
	db := ks.DB(0)
	for i := range 20 {
		key := []byte("{in}" + strconv.Itoa(i))
		db.Put(key, NewText("v"))
		db.SetExpire(key, 5)
	}
	db.Put([]byte("own"), NewText("v"))
	var slots slot.Set
	slots.Add(slot.Of([]byte("in")), slot.Of([]byte("in")))
	ks.HideSlots(&slots)

	var seen []string
	db.Each(func(key string, _ *Object) bool { seen = append(seen, key); return true })
	for cursor, more := uint64(0), true; more; more = cursor != 0 {
		cursor = db.ScanKeys(cursor, func(key string) { seen = append(seen, key) })
	}
	random, _ := db.Random(ks.Rand)
	_, victim, _ := ks.Evict("allkeys-random", 5)
	if seen = append(seen, random, victim); !slices.Equal(seen, []string{"own", "own", "own", "own"}) || db.Len() != 1 || db.Expires() != 0 {
		t.Errorf("Each, ScanKeys, Random, Evict = %q; Len = %d, Expires = %d; want only the key own", seen, db.Len(), db.Expires())
	}
	if _, key, ok := ks.Evict("volatile-ttl", 5); ok {
		t.Errorf("Evict chose the hidden key %q", key)
	}
	ks.Now = 10
	ks.ActiveExpire(10, func() bool { return true })
	if ks.HideSlots(new(slot.Set)); db.Len() != 21 || db.Expires() != 20 {
		t.Errorf("after the import: Len = %d, Expires = %d; want 21 and 20", db.Len(), db.Expires())
	}
}
