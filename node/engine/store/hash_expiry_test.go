package store

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"
)

// TestFieldExpiryAgainstModel changes hashes and their keys at random while time passes. After each active expiry, exactly the fields that
// have not expired must be left.
func TestFieldExpiryAgainstModel(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	ks := NewKeyspace(2, r)
	ks.Limits.HashEntries = 6
	db := ks.DB(0)
	model := map[string]map[string]int64{}
	for ks.Now = 1; ks.Now < 4000; ks.Now++ {
		key, field := fmt.Append(nil, r.IntN(4)), fmt.Append(nil, r.IntN(12))
		o := db.Edit(key)
		if o == nil {
			o, model[string(key)] = db.Put(key, NewValue(NewHash())), map[string]int64{}
			db.Edit(key)
		}
		h, fields := o.Value().(*Hash), model[string(key)]
		h.Set(&ks.Limits, field, field)
		fields[string(field)] = 0
		switch n := r.IntN(40); {
		case n == 0:
			db.Delete(key)
			delete(model, string(key))
		case n == 1:
			moved, _, _ := db.Take(key)
			db.Put(key, moved.Clone())
		case n == 2:
			ks.Swap(0, 1)
			db = ks.DB(1 - db.ID)
		case n > 8:
			fields[string(field)] = ks.Now + r.Int64N(60)
			h.SetExpire(field, fields[string(field)])
			db.ScheduleFields(key)
		}
		ks.Settle()
		ks.ActiveExpireFields(func(*DB, string, bool) {}, func() bool { return true })
		checkFields(t, db, model)
	}
}

func checkFields(t *testing.T, db *DB, model map[string]map[string]int64) {
	t.Helper()
	used, expiring := 0, false
	for key, want := range model {
		maps.DeleteFunc(want, func(_ string, at int64) bool { return at != 0 && at < db.ks.Now })
		got := map[string]int64{}
		if o := db.Peek([]byte(key)); o != nil {
			used += keySize(key) + o.Size()
			for f := range o.Value().(*Hash).Fields() {
				got[string(f.Name)], expiring = f.ExpireAt, expiring || f.ExpireAt != 0
			}
		}
		if !maps.Equal(got, want) {
			t.Fatalf("at %d, hash %s has %v, want %v", db.ks.Now, key, got, want)
		}
	}
	if int64(used) != db.ks.Used() || expiring != db.ks.HasExpiringFields() {
		t.Fatalf("at %d: %d bytes are counted for %d; fields expire: %t", db.ks.Now, db.ks.Used(), used, expiring)
	}
}

// TestActiveExpiryOfAHugeHash also checks that a running snapshot keeps the fields.
func TestActiveExpiryOfAHugeHash(t *testing.T) {
	const fields = 3 * fieldsPerExpiryStep
	ks := NewKeyspace(1, rand.New(rand.NewPCG(1, 2)))
	h := NewHash()
	for i := range fields {
		name := fmt.Append(nil, i)
		h.Set(&ks.Limits, name, []byte(strings.Repeat("v", 70)))
		h.SetExpire(name, int64(1+i))
	}
	ks.DB(0).Put([]byte("h"), NewValue(h))
	var lent Object
	walk := ks.BeginWalk(func(s Saved) { lent, _ = s.Object.LendValue(ks.Loans()) })
	defer walk.Close()
	ks.Now = 2 * fields
	for left := fields - fieldsPerExpiryStep; left >= 0; left -= fieldsPerExpiryStep {
		ks.ActiveExpireFields(func(*DB, string, bool) {}, func() bool { return false })
		if h.Len() != left {
			t.Fatalf("%d fields are left, want %d", h.Len(), left)
		}
	}
	sum := int64(0)
	for f := range lent.Value().(*Hash).Fields() {
		sum += f.ExpireAt
	}
	if sum != fields*(fields+1)/2 || ks.Size() != 0 || ks.Used() != 0 || ks.Stats.ExpiredFields != fields {
		t.Errorf("the snapshot's times add up to %d; %d keys of %d bytes are left; %+v; want %d, nothing left and %d expired fields", sum, ks.Size(), ks.Used(), ks.Stats, fields*(fields+1)/2, fields)
	}
}
