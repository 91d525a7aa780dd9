package tracking

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// TestNames compares with a sorted list that is searched from the start.
func TestNames(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	for _, digits := range []int{2, 3, 9} {
		var names PrefixSet
		var plain []string
		refused, size := 0, int64(0)
		for range 3000 {
			name := strconv.FormatUint(r.Uint64(), 4)
			name = name[:min(len(name), 1+r.IntN(digits))]
			at := slices.IndexFunc(plain, func(own string) bool { return Overlap(own, name) })
			other, found := names.Overlapping(name)
			if found != (at >= 0) || found && other != plain[at] {
				t.Fatalf("%s overlaps with %q, %v in %q; want an overlap: %v", name, other, found, plain, at >= 0)
			}
			if found {
				refused++
				continue
			}
			names.Add(name)
			names.Add(name)
			plain = append(plain, name)
			slices.Sort(plain)
			size += prefixOverheadBytes
		}
		if refused == 0 || !slices.Equal(slices.Collect(names.All()), plain) || names.Len() != len(plain) || names.Size() != size {
			t.Errorf("%d names, %d bytes, want %d and %d", names.Len(), names.Size(), len(plain), size)
		}
	}
}

func TestManyNames(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	var names PrefixSet
	for _, i := range r.Perm(5 * maxBlockLen) {
		names.Add("user:" + strconv.Itoa(i) + ":")
	}
	if all := slices.Collect(names.All()); len(all) != 5*maxBlockLen || !slices.IsSorted(all) {
		t.Errorf("%d names, sorted: %v, want %d sorted names", len(all), slices.IsSorted(all), 5*maxBlockLen)
	}
	size := names.Size()
	if names.Add(strings.Repeat("x", 1000)); names.Size() != size+1000 {
		t.Errorf("a name of 1000 bytes counts for %d, want 1000", names.Size()-size)
	}
	names.Add("")
	if other, found := names.Overlapping("x"); other != "" || !found {
		t.Errorf("x overlaps with %q, %v; want the empty name", other, found)
	}
}

func TestFirstOverlap(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 8))
	none := 0
	for range 5000 {
		list := make([]string, r.IntN(7))
		for i := range list {
			list[i] = strings.Repeat(string(rune('a'+r.IntN(12))), r.IntN(3)) + string(rune('a'+r.IntN(12)))
		}
		wantI, wantJ := len(list), len(list)+1
		for i := len(list) - 1; i >= 0; i-- {
			if at := slices.IndexFunc(list[i+1:], func(other string) bool { return Overlap(list[i], other) }); at >= 0 {
				wantI, wantJ = i, i+1+at
			}
		}
		if i, j := FirstOverlap(list); i != wantI || i < len(list) && j != wantJ {
			t.Fatalf("%q: %d and %d, want %d and %d", list, i, j, wantI, wantJ)
		}
		if wantI == len(list) {
			none++
		}
	}
	if none == 0 || none == 5000 {
		t.Errorf("%d lists without overlaps, want some lists with and some without", none)
	}
}
