package stream

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
)

// modelStream is a simple stream, with which the real one is compared.
type modelStream struct {
	ids   []ID
	texts map[ID]string
}

func (p *modelStream) remove(id ID) bool {
	i, found := slices.BinarySearchFunc(p.ids, id, ID.Compare)
	if found {
		p.ids = slices.Delete(p.ids, i, i+1)
	}
	return found
}

func (p *modelStream) between(from, to ID) (out []string) {
	for _, id := range p.ids {
		if !id.Before(from) && !to.Before(id) {
			out = append(out, p.texts[id])
		}
	}
	return out
}

func read(r Range) (out []string) {
	for r.Next() {
		text := r.ID.String()
		for i := range r.Len() {
			field, value := r.Pair()
			if i%3 != 2 { // what is not read must be skipped
				text += fmt.Sprintf(" %s=%s", field, value)
			}
			if i == 1 && r.ID.Seq%2 == 1 {
				break
			}
		}
		out = append(out, text)
	}
	return out
}

// TestStreamAgainstModel does the same to a stream and to a plain one.
func TestStreamAgainstModel(t *testing.T) {
	for seed := range uint64(6) {
		r := rand.New(rand.NewPCG(seed, 1))
		lim := []Limits{DefaultLimits(), {NodeEntries: 3}, {NodeBytes: 60}, {}}[seed%4]
		s, p := New(), &modelStream{texts: map[ID]string{}}
		for range 3000 {
			switch r.IntN(10) {
			default:
				id := ID{s.Last.Ms + uint64(r.IntN(2)), uint64(r.IntN(300))}
				pairs := randomPairs(r)
				err := s.Add(lim, id, pairs)
				if (err == nil) != (len(p.ids) == 0 && s.Last == id || p.texts[id] == "" && s.Last == id) {
					t.Fatalf("add %v: got %v, want an error exactly if the entry was not added", id, err)
				}
				if err == nil {
					p.ids = append(p.ids, id)
					p.texts[id] = read(s.Range(id, id))[0]
				}
			case 5, 6:
				id := randomID(r, p)
				if got, want := s.Delete(id), p.remove(id); got != want {
					t.Fatalf("delete %v: got %v, want %v", id, got, want)
				}
			case 7:
				if r.IntN(8) == 0 {
					trimBoth(t, r, s, p)
				}
			}
			compareBoth(t, r, s, p)
		}
	}
}

func randomID(r *rand.Rand, p *modelStream) ID {
	if len(p.ids) == 0 {
		return ID{1, 1}
	}
	return p.ids[r.IntN(len(p.ids))]
}

// randomPairs returns pairs that have the same fields most of the time.
func randomPairs(r *rand.Rand) (pairs [][]byte) {
	fields := []string{"a", "7", "long field name"}[:1+r.IntN(3)/2*2]
	if r.IntN(5) == 0 {
		fields = []string{strconv.Itoa(r.IntN(300)), "b"}
	}
	for _, f := range fields {
		pairs = append(pairs, []byte(f), []byte(strconv.Itoa(r.IntN(1<<r.IntN(40)))))
	}
	return pairs
}

func trimBoth(t *testing.T, r *rand.Rand, s *Stream, p *modelStream) {
	keep := r.IntN(len(p.ids) + 1)
	trim := Trim{MaxLen: uint64(keep)}
	if r.IntN(2) == 0 && keep > 0 {
		trim = Trim{ByID: true, MinID: p.ids[len(p.ids)-keep]}
	} else if r.IntN(2) == 0 {
		trim.Approx = true
	}
	was := len(p.ids)
	removed := int(s.Trim(trim))
	if !trim.Approx && removed != was-keep || removed > was-keep {
		t.Fatalf("trim to %d of %d: %d removed; want %d, or fewer if approximate", keep, was, removed, was-keep)
	}
	p.ids = slices.Clone(p.ids[removed:])
}

func compareBoth(t *testing.T, r *rand.Rand, s *Stream, p *modelStream) {
	t.Helper()
	if s.Len() != len(p.ids) {
		t.Fatalf("%d entries, want %d", s.Len(), len(p.ids))
	}
	if first := s.First(); len(p.ids) > 0 && first != p.ids[0] || len(p.ids) == 0 && !first.IsZero() {
		t.Fatalf("first is %v, want %v", first, p.ids)
	}
	if r.IntN(20) > 0 {
		return
	}
	from, to := randomID(r, p), randomID(r, p)
	want := p.between(from, to)
	if got := read(s.Range(from, to)); !slices.Equal(got, want) {
		t.Fatalf("from %v to %v: %q, want %q", from, to, got, want)
	}
	slices.Reverse(want)
	if got := read(s.Reverse(from, to)); !slices.Equal(got, want) {
		t.Fatalf("from %v back to %v: %q, want %q", to, from, got, want)
	}
	checkRebuilt(t, s)
}

// checkRebuilt copies the stream block by block, and compares.
func checkRebuilt(t *testing.T, s *Stream) {
	t.Helper()
	again, packed := New(), 0
	for id, pack := range s.Packs() {
		packed += cap(pack)
		if err := again.AddPack(id, pack); err != nil {
			t.Fatal(err)
		}
	}
	if err := again.Built(uint64(s.Len())); err != nil {
		t.Fatal(err)
	}
	all := read(s.Range(ID{}, MaxID))
	if packed != s.blockBytes || again.firstID != s.firstID || !slices.Equal(read(again.Range(ID{}, MaxID)), all) ||
		!slices.Equal(read(s.Clone().Range(ID{}, MaxID)), all) {
		t.Fatalf("another stream, or %d bytes instead of %d", s.blockBytes, packed)
	}
}

func TestRadixNodes(t *testing.T) {
	for _, c := range []struct {
		ids  []ID
		want int
	}{
		{nil, 1}, {[]ID{{1, 1}}, 2}, {[]ID{{1, 1}, {1, 2}}, 4}, {[]ID{{1, 0}, {2, 0}}, 6}, {[]ID{{1, 0}, {1, 1}, {2, 0}}, 8},
	} {
		s := New()
		for _, id := range c.ids {
			if err := s.Add(Limits{NodeEntries: 1}, id, [][]byte{{'a'}, {'b'}}); err != nil {
				t.Fatal(err)
			}
		}
		if got := s.RadixNodes(); got != c.want {
			t.Errorf("%v: %d nodes, want %d", c.ids, got, c.want)
		}
	}
}
