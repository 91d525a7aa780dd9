package store

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"
)

// keyspaceText is a keyspace as text: "db key" → value and expiry.
type keyspaceText map[string]string

func keyspaceTextOf(ks *Keyspace) keyspaceText {
	m := keyspaceText{}
	for i := range ks.Databases() {
		db := ks.DB(i)
		db.Each(func(key string, o *Object) bool {
			at, _ := db.ExpireAt([]byte(key))
			m[fmt.Sprint(i, " ", key)] = show(o, at)
			return true
		})
	}
	return m
}

func show(o *Object, at int64) string {
	if s, ok := o.Value().(*Set); ok {
		var members []string
		for m := range s.All() {
			members = append(members, string(m))
		}
		return fmt.Sprint(len(members), strings.Join(members, ","), " ", at)
	}
	return fmt.Sprint(strings.Clone(o.Text()), " ", at)
}

// randomWrite does one random change that a command can do to a keyspace.
func randomWrite(r *rand.Rand, ks *Keyspace) {
	db := ks.DB(r.IntN(ks.Databases()))
	key := []byte(fmt.Sprint("k", r.IntN(60)))
	other := []byte(fmt.Sprint("k", r.IntN(60)))
	switch n := r.IntN(100); {
	case n < 20:
		db.Put(key, ks.NewString(fmt.Appendf(nil, "%0*d", 40+r.IntN(30), r.IntN(1000)))) // long enough to be reused later
	case n < 25:
		db.Put(key, NewText(fmt.Sprint("v", r.IntN(1000))))
	case n < 30: // COPY
		if o := db.Peek(key); o != nil && !bytes.Equal(key, other) {
			db.Put(other, o.Clone())
		}
	case n < 40:
		db.PutKeepTTL(key, NewText(fmt.Sprint("w", r.IntN(1000))))
	case n < 55:
		db.Delete(key)
	case n < 65:
		if o := db.Edit(key); o != nil && o.Kind() == KindString {
			b := o.Buf()
			b.B = append(b.B, '+')
			if db.Edit(key) != o { // twice in one command, as LMOVE k k does
				panic("another object")
			}
			b.B = append(b.B, '-')
		} else if o != nil {
			o.Value().(*Set).Add(&ks.Limits, fmt.Append(nil, r.IntN(1000)))
		}
	case n < 68: // edited, and then deleted or replaced by the same command
		if o := db.Edit(key); o != nil && o.Kind() == KindString {
			b := o.Buf()
			b.B = append(b.B, "longer"...)
			if r.IntN(2) == 0 {
				db.Delete(key)
			} else {
				db.Put(key, NewText("w"))
			}
		}
	case n < 73:
		s := NewSet()
		s.Add(&ks.Limits, fmt.Append(nil, r.IntN(1000)))
		db.Put(key, NewValue(s))
	case n < 80:
		db.SetExpire(key, 1000+int64(r.IntN(1000)))
	case n < 85:
		db.Persist(key)
	case n < 93:
		if o, at, ok := db.Take(key); ok { // RENAME, MOVE
			to := ks.DB(r.IntN(ks.Databases()))
			to.Put(other, o)
			if at != 0 {
				to.SetExpire(other, at)
			}
		}
	case n < 95:
		ks.Swap(r.IntN(ks.Databases()), r.IntN(ks.Databases()))
	case n < 96:
		db.Flush()
	case n < 98:
		ks.Now += 20 // keys expire
	default:
		ks.ActiveExpire(10, func() bool { return true })
	}
	ks.Settle()
}

// seededKeyspace returns a keyspace with three databases, or with one that is split by slot.
func seededKeyspace(seed uint64, r *rand.Rand) *Keyspace {
	if seed%3 > 0 {
		return NewKeyspace(3, r)
	}
	ks := NewKeyspace(1, r)
	ks.SplitBySlot()
	return ks
}

// TestSnapshotIsOnePointInTime takes a snapshot in small steps while the keyspace changes in every possible way. The snapshot must hold the
// keyspace as it was at the beginning.
func TestSnapshotIsOnePointInTime(t *testing.T) {
	for seed := range uint64(300) {
		r := testRand(seed)
		ks := seededKeyspace(seed, r)
		ks.Now = 1000
		for range r.IntN(300) {
			randomWrite(r, ks)
		}
		want := keyspaceTextWithExpired(ks)
		got, lent := keyspaceText{}, keyspaceText{}
		snap := ks.BeginWalk(func(s Saved) {
			at := fmt.Sprint(s.DB, " ", s.Key)
			if _, twice := got[at]; twice {
				t.Fatalf("seed %d: %s came twice", seed, at)
			}
			got[at] = show(s.Object, s.ExpireAt)
			if text, ok := s.Object.Lend(); ok {
				lent[fmt.Sprint(text, " ", s.ExpireAt)] = text
			}
		})
		if ks.BeginWalk(func(Saved) {}) != nil {
			t.Fatal("two snapshots at once")
		}
		keys := 0
		for _, c := range snap.Parts() {
			keys += c[1]
		}
		if keys != len(want) {
			t.Fatalf("Parts reports %d keys, want %d", keys, len(want))
		}
		for !snap.Step(1 + r.IntN(3)) {
			for range r.IntN(6) {
				randomWrite(r, ks)
			}
		}
		for was, text := range lent {
			if !strings.HasPrefix(was, text) {
				t.Fatalf("seed %d: what was lent as %s is %s", seed, was, text)
			}
		}
		snap.Close()
		if !maps.Equal(got, want) {
			t.Fatalf("seed %d:\n got %v\nwant %v", seed, got, want)
		}
	}
}

// keyspaceTextWithExpired is keyspaceTextOf with expired keys that were not deleted yet, because a snapshot has those too.
func keyspaceTextWithExpired(ks *Keyspace) keyspaceText {
	mode := ks.Expiry
	ks.Expiry = ExpiryIgnore
	m := keyspaceTextOf(ks)
	ks.Expiry = mode
	return m
}

// TestSnapshotsFollowEachOther checks that objects saved by one snapshot are saved by the next one again, also if the first one was
// aborted.
func TestSnapshotsFollowEachOther(t *testing.T) {
	ks := NewKeyspace(1, testRand(1))
	for i := range 100 {
		ks.DB(0).Put(fmt.Append(nil, i), NewText("v"))
	}
	for range 3 {
		first := ks.BeginWalk(func(Saved) {})
		first.Step(7)
		first.Close()
		n := 0
		second := ks.BeginWalk(func(Saved) { n++ })
		for !second.Step(10) {
		}
		second.Close()
		if n != 100 {
			t.Fatalf("%d keys of 100, want 100", n)
		}
	}
}

// TestEpochWraps checks that no object counts as saved when the 16 bits of the epoch begin again at 0.
func TestEpochWraps(t *testing.T) {
	ks := NewKeyspace(1, testRand(1))
	ks.DB(0).Put([]byte("k"), NewText("v"))
	for i := range 1<<16 + 10 {
		n := 0
		s := ks.BeginWalk(func(Saved) { n++ })
		// The object has the epoch of the sixth snapshot when that number comes again.
		if i == 5 || i == 5+1<<16-1 {
			s.Step(10)
			if n != 1 {
				t.Fatalf("snapshot %d saw %d keys, want 1", i, n)
			}
		}
		s.Close()
	}
}
