package store

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"redislab/node/redis/slot"
)

func splitDB(r *rand.Rand) *DB {
	ks := NewKeyspace(1, r)
	ks.SplitBySlot()
	return ks.DB(0)
}

// TestSlotKeys compares a database that is split by slot with a map, during random writes to few and to many slots.
func TestSlotKeys(t *testing.T) {
	for seed := range uint64(6) {
		r := testRand(seed)
		db := splitDB(r)
		model := map[int]map[string]bool{}
		for i := range 20_000 {
			key := fmt.Sprintf("{%d}%d", r.IntN(3+int(seed)*500), r.IntN(100))
			at := slot.Of([]byte(key))
			if model[at] == nil {
				model[at] = map[string]bool{}
			}
			if r.IntN(100) < 20+60*(i/4000%2) {
				db.Put([]byte(key), NewText("v"))
				model[at][key] = true
			} else if had := model[at][key]; db.Delete([]byte(key)) != had {
				t.Fatalf("seed %d: deleting %s, which was there: %v", seed, key, had)
			} else {
				delete(model[at], key)
			}
		}
		total := 0
		for at := range slot.Count {
			want := model[at]
			total += len(want)
			got := db.SlotKeys(at, 1000)
			if db.KeysInSlot(at) != len(want) || len(got) != len(want) || slices.ContainsFunc(got, func(key string) bool { return !want[key] }) {
				t.Fatalf("seed %d, slot %d: %d keys %q, want %v", seed, at, db.KeysInSlot(at), got, want)
			}
			if some := db.SlotKeys(at, 2); len(some) != min(2, len(want)) {
				t.Fatalf("%d of two keys, want %d", len(some), min(2, len(want)))
			}
		}
		listed := 0
		db.Each(func(key string, _ *Object) bool { listed++; return model[slot.Of([]byte(key))][key] })
		if db.Len() != total || listed != total {
			t.Fatalf("seed %d: Len is %d, Each listed %d, there are %d keys", seed, db.Len(), listed, total)
		}
		db.Flush()
		if db.Len() != 0 || db.KeysInSlot(1) != 0 || db.ScanKeys(0, nil) != 0 {
			t.Fatal("something is left after Flush")
		}
	}
}

// TestScanOverSlots runs Scan while other keys are added and removed. All keys that stay must be seen.
func TestScanOverSlots(t *testing.T) {
	for seed := range uint64(20) {
		r := testRand(seed)
		db := splitDB(r)
		spread := 1 + r.IntN(2000)
		key := func(kind string, i int) []byte { return fmt.Appendf(nil, "{%d}%s%d", i%spread, kind, i) }
		for i := range 1000 {
			db.Put(key("stay", i), NewText("v"))
		}
		seen := map[string]bool{}
		calls := 0
		for cursor := uint64(0); cursor != 0 || calls == 0; calls++ {
			cursor = db.ScanKeys(cursor, func(key string) { seen[key] = true })
			for range r.IntN(10) {
				if i := r.IntN(3000); r.IntN(2) == 0 {
					db.Put(key("come", i), NewText("v"))
				} else {
					db.Delete(key("come", i))
				}
			}
		}
		for i := range 1000 {
			if !seen[string(key("stay", i))] {
				t.Fatalf("seed %d: %s was not seen", seed, key("stay", i))
			}
		}
		db.ScanKeys(r.Uint64(), func(string) {}) // any number is a valid cursor
	}
}

// TestRandomOverSlots checks that every key is chosen about equally often, whatever the size of its slot. Keys in the same bucket share its
// chance, as in Redis, and which keys these are differs from run to run. The first and the last slot have keys.
func TestRandomOverSlots(t *testing.T) {
	r := testRand(1)
	db := splitDB(r)
	keys := []string{"", "39296"} // slots 0 and 16383
	for i := range 38 {
		keys = append(keys, fmt.Sprintf("{%d}%d", i%3*i, i))
	}
	for _, key := range keys {
		db.Put([]byte(key), NewText("v"))
	}
	random, sampled := map[string]int{}, map[string]int{}
	for range 40_000 {
		key, _ := db.Random(r)
		random[key]++
		for _, n := range db.table().Sample(r, 5) {
			sampled[n.Key()]++
		}
	}
	for _, key := range keys {
		if random[key] < 120 || random[key] > 4000 || sampled[key] < 500 {
			t.Errorf("%s came %d times in 40000, and %d times in samples; want 120 to 4000, and at least 500", key, random[key], sampled[key])
		}
	}
	if all := db.table().Sample(r, 100); len(all) != len(keys) {
		t.Errorf("a sample of all has %d, want %v", len(all), len(keys))
	}
}

// BenchmarkSlots finds and stores keys among a million, in one table and in one for each slot.
func BenchmarkSlots(b *testing.B) {
	keys := make([][]byte, 1_000_000)
	for i := range keys {
		keys[i] = fmt.Appendf(nil, "key:%012d", i)
	}
	for _, split := range []bool{false, true} {
		ks := NewKeyspace(1, testRand(1))
		if split {
			ks.SplitBySlot()
		}
		db := ks.DB(0)
		for _, key := range keys {
			db.Put(key, NewText("value"))
		}
		for name, do := range map[string]func(key []byte){
			"get": func(key []byte) { db.Get(key) }, "put": func(key []byte) { db.Put(key, NewText("value")) },
		} {
			b.Run(fmt.Sprintf("%s/split=%v", name, split), func(b *testing.B) {
				for i := 0; b.Loop(); i++ {
					do(keys[i*7919%len(keys)])
				}
			})
		}
	}
}
