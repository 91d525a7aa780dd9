package stream

import (
	"math/rand/v2"
	"testing"
)

// TestPending gives entries to consumers at random and compares with a map.
func TestPending(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	s := New()
	empty := s.Size()
	g := s.AddGroup("g", ID{}, 0)
	members := []*Consumer{g.AddConsumer("b", 1), g.AddConsumer("a", 1), g.AddConsumer("c", 1)}
	owner := map[ID]*Consumer{}
	for i := range 20_000 {
		id := ID{uint64(r.IntN(1500)), 0}
		if i < 10_000 && r.IntN(3) > 0 || r.IntN(9) == 0 {
			m := members[r.IntN(len(members))]
			if p := g.Assign(id, m); p.Consumer != m {
				t.Fatal("it is another's")
			}
			owner[id] = m
		} else if got := g.Ack(id); got != (owner[id] != nil) {
			t.Fatalf("acknowledged: got %v, want %v", got, !got)
		} else {
			delete(owner, id)
		}
	}
	count := map[*Consumer]int{}
	for id, m := range owner {
		count[m]++
		if p := g.Find(id); p == nil || p.Consumer != m {
			t.Fatalf("%v is not %s's", id, m.Name)
		}
	}
	checkPending(t, g, count, len(owner))
	twin := s.Clone()
	checkPending(t, twin.Group([]byte("g")), map[*Consumer]int{}, len(owner))
	for i, name := range []string{"a", "b", "c"} {
		if g.consumers[i].Name != name {
			t.Errorf("consumer %d is %q, want %v", i, g.consumers[i].Name, name)
		}
	}
	g.RemoveConsumer(members[0])
	if got := g.Pending(); got != len(owner)-count[members[0]] {
		t.Errorf("%d are pending without b, want %d", got, len(owner)-count[members[0]])
	}
	s.RemoveGroup(g)
	if s.Size() != empty {
		t.Errorf("%d bytes are left of a group, want 0", s.Size()-empty)
	}
}

// checkPending checks the pending entries and their order. A consumer that is not in count may have any number.
func checkPending(t *testing.T, g *Group, count map[*Consumer]int, total int) {
	t.Helper()
	var last ID
	n := 0
	g.Between(ID{}, MaxID, func(id ID, p *Pending) bool {
		if n++; id.Before(last) || g.Consumer([]byte(p.Consumer.Name)) != p.Consumer {
			t.Fatalf("%v after %v, of %s; want ascending IDs of known consumers", id, last, p.Consumer.Name)
		}
		last = id
		return true
	})
	sum := 0
	for _, c := range g.Consumers() {
		sum += c.Pending()
		if want, ok := count[c]; ok && c.Pending() != want {
			t.Errorf("%s has %d, want %d", c.Name, c.Pending(), want)
		}
	}
	if n != total || sum != total || g.Pending() != total {
		t.Errorf("%d in the group, %d seen, %d of consumers, want %d", g.Pending(), n, sum, total)
	}
}

// TestAckWhileIteratingPending acknowledges entries while it iterates over them.
func TestAckWhileIteratingPending(t *testing.T) {
	s := New()
	g := s.AddGroup("g", ID{}, 0)
	c := g.AddConsumer("c", 0)
	for i := range uint64(500) {
		g.Assign(ID{i, 0}, c)
	}
	seen := 0
	g.Between(ID{10, 0}, ID{489, 0}, func(id ID, _ *Pending) bool {
		seen++
		return id.Ms%3 == 0 || g.Ack(id)
	})
	if seen != 480 || g.Pending() != 500-320 {
		t.Errorf("%d seen, %d left; want 480 and 180", seen, g.Pending())
	}
}
