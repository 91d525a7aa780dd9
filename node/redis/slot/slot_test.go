package slot

import (
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
)

// The slots are what CLUSTER KEYSLOT of Redis 7.0.15 returns.
func TestOf(t *testing.T) {
	for key, want := range map[string]int{
		"": 0, "foo": 12182, "123456789": 12739, "{user1000}.following": 3443, "{user1000}.followers": 3443, "user1000": 3443,
		"foo{}{bar}": 8363, "foo{{bar}}zap": 4015, "foo{bar}{zap}": 5061, "bar": 5061, "{bar": 4015, "a{b": 13340,
		"0123456789abcdef": 10405, "key:000000000001": 8924, "{0123456789abcdefghi}x": 2796, "x}y{z}": 8157,
	} {
		if got := Of([]byte(key)); got != want {
			t.Errorf("Of(%q) = %d, want %d", key, got, want)
		}
	}
}

func TestSet(t *testing.T) {
	var s Set
	if s.String() != "" || s.Len() != 0 {
		t.Errorf("an empty set: %q, %d slots; want no text and 0", s.String(), s.Len())
	}
	s.Add(0, 5460)
	s.Add(7, 7)
	s.Add(16383, 16383)
	s.Remove(100)
	if got, want := s.String(), "0-99 101-5460 16383"; got != want || s.Len() != 5461 || s.Has(100) || !s.Has(101) {
		t.Errorf("%q, want %q; %d slots", got, want, s.Len())
	}
	s.Add(0, Count-1)
	if got := s.String(); got != "0-16383" {
		t.Errorf("all slots: got %q, want %q", got, "0-16383")
	}
}

// Ranges skips empty bytes. It must find the same slots as Has.
func TestRangesAreComplete(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		var s, again Set
		for range r.IntN(50) {
			first := r.IntN(Count)
			s.Add(first, min(Count-1, first+r.IntN(30)))
		}
		for _, x := range s.Ranges() {
			again.Add(x.First, x.Last)
		}
		if s != again {
			t.Fatalf("ranges %v are not the set", s.Ranges())
		}
	}
}

func BenchmarkOf(b *testing.B) {
	key := []byte("key:000000000001")
	for b.Loop() {
		Of(key)
	}
}

func TestRanges(t *testing.T) {
	for _, want := range []string{"", "0", "0-16383", "63-64", "1 3 5-7 64-127 129 16383", "0-62 65-191 16320-16382"} {
		var s Set
		for _, word := range strings.Fields(want) {
			from, to, several := strings.Cut(word, "-")
			first, _ := strconv.Atoi(from)
			last, _ := strconv.Atoi(to)
			if !several {
				last = first
			}
			s.Add(first, last)
		}
		if got := s.String(); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
