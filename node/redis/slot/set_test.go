package slot

import (
	"slices"
	"testing"
)

func TestComparingSets(t *testing.T) {
	var a, b Set
	a.Add(0, 0)
	a.Add(62, 65) // across two words
	b.Add(63, 64)
	b.Add(Count-1, Count-1)
	for name, c := range map[string]struct {
		set  Set
		want []int
	}{
		"a without b": {a.Without(&b), []int{0, 62, 65}},
		"b without a": {b.Without(&a), []int{Count - 1}},
		"a without a": {a.Without(&a), nil},
		"differences": {a.Differences(&b), []int{0, 62, 65, Count - 1}},
	} {
		got := slices.Collect(c.set.All())
		if !slices.Equal(got, c.want) || c.set.Len() != len(c.want) {
			t.Errorf("%s = %v, of length %d; want %v", name, got, c.set.Len(), c.want)
		}
	}
}
