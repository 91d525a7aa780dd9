package tracking

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestReaders compares with a map of sets, which is slower but simple.
func TestReaders(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var readers Readers
	plain := map[string]map[uint64]bool{}
	for range 20_000 {
		key, client := fmt.Sprint(r.IntN(50)), uint64(r.IntN(8))
		if r.IntN(4) > 0 {
			readers.Add([]byte(key), client)
			if plain[key] == nil {
				plain[key] = map[uint64]bool{}
			}
			plain[key][client] = true
		} else {
			var want []uint64
			for client := range plain[key] {
				want = append(want, client)
			}
			slices.Sort(want)
			delete(plain, key)
			if got := readers.Take([]byte(key)); !slices.Equal(got, want) {
				t.Fatalf("%s was read by %v, want %v", key, got, want)
			}
		}
		items := 0
		for _, clients := range plain {
			items += len(clients)
		}
		if readers.Len() != len(plain) || readers.Items() != items {
			t.Fatalf("%d keys and %d items, want %d and %d", readers.Len(), readers.Items(), len(plain), items)
		}
		if len(plain) > 0 && plain[readers.RandomKey(r)] == nil {
			t.Fatal("Any returned a key that nobody has read")
		}
	}
	for key := range plain {
		readers.Take([]byte(key))
	}
	if readers.Size() != 0 {
		t.Errorf("nothing takes %d bytes, want 0", readers.Size())
	}
}

func TestPrefixes(t *testing.T) {
	var p Prefixes
	p.Add("user:", 2)
	p.Add("user:", 1)
	p.Add("", 3)
	p.Add("x", 4)
	p.RecordChange([]byte("user:2"), 1)
	p.RecordChange([]byte("user:1"), 1)
	p.RecordChange([]byte("user:1"), 2)
	p.RecordChange([]byte("user"), 0)
	want := []Invalidation{
		{[]uint64{3}, []Change{{"user", 0}, {"user:1", 2}, {"user:2", 1}}},
		{[]uint64{1, 2}, []Change{{"user:1", 2}, {"user:2", 1}}},
	}
	if diff := cmp.Diff(want, p.TakeInvalidations()); diff != "" {
		t.Error(diff)
	}
	p.RecordChange([]byte("x"), 0)
	p.Remove("x", 4)
	p.Remove("user:", 1)
	p.Remove("user:", 1)
	if diff := cmp.Diff([]Invalidation{{[]uint64{3}, []Change{{"x", 0}}}}, p.TakeInvalidations()); diff != "" || p.TakeInvalidations() != nil || p.Len() != 2 {
		t.Errorf("Take differs, or left changes behind (-want +got):\n%s", diff)
	}
}

// TestRandomPrefixes compares with lists of all wishes and of all changes, which are slower but simple.
func TestRandomPrefixes(t *testing.T) {
	type wish struct {
		name   string
		client uint64
	}
	r := rand.New(rand.NewPCG(9, 10))
	var p Prefixes
	wishes := map[wish]bool{}
	changed := map[string]map[string]uint64{} // by prefix
	wanted := func(name string) (clients []uint64) {
		for client := range uint64(5) {
			if wishes[wish{name, client}] {
				clients = append(clients, client)
			}
		}
		return clients
	}
	for range 20_000 {
		w := wish{[]string{"", "a", "ab", "b"}[r.IntN(4)], 1 + uint64(r.IntN(4))}
		switch r.IntN(7) {
		case 0, 1:
			p.Add(w.name, w.client)
			wishes[w] = true
		case 2, 3:
			p.Remove(w.name, w.client)
			if delete(wishes, w); len(wanted(w.name)) == 0 {
				delete(changed, w.name)
			}
		case 4, 5:
			key := []string{"", "a", "a1", "ab", "ab1", "b", "c"}[r.IntN(7)]
			p.RecordChange([]byte(key), w.client)
			for _, name := range []string{"", "a", "ab", "b"} {
				if strings.HasPrefix(key, name) && len(wanted(name)) > 0 {
					if changed[name] == nil {
						changed[name] = map[string]uint64{}
					}
					changed[name][key] = w.client
				}
			}
		case 6:
			var want []Invalidation
			for _, name := range slices.Sorted(maps.Keys(changed)) {
				news := Invalidation{Clients: wanted(name)}
				for _, key := range slices.Sorted(maps.Keys(changed[name])) {
					news.Keys = append(news.Keys, Change{key, changed[name][key]})
				}
				want = append(want, news)
			}
			clear(changed)
			if diff := cmp.Diff(want, p.TakeInvalidations()); diff != "" {
				t.Fatal(diff)
			}
		}
	}
	for w := range wishes {
		p.Remove(w.name, w.client)
	}
	if p.Len() != 0 || len(p.countsByLength) != 0 || len(p.clientsByPrefix) != 0 {
		t.Errorf("%d prefixes of %d lengths are left, want none", p.Len(), len(p.countsByLength))
	}
}
