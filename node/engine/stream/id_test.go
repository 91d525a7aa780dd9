package stream

import (
	"math"
	"testing"
)

func TestParseID(t *testing.T) {
	const most = math.MaxUint64
	for text, want := range map[string]struct {
		id ID
		ok bool
	}{
		"1-2": {ID{1, 2}, true}, "5": {ID{5, 9}, true}, "0-0": {ID{}, true}, "18446744073709551615-18446744073709551615": {MaxID, true},
		"18446744073709551616": {}, "x": {}, "1-x": {}, "1-2-3": {}, "1 ": {}, "": {}, "5-": {}, "-": {}, "+": {}, " ": {}, "1-*": {}, "*": {},
		// what C's strtoull accepts
		" 1": {ID{1, 9}, true}, "1- 2": {ID{1, 2}, true}, "007-+3": {ID{7, 3}, true}, "1--3": {}, "1--03": {ID{1, most - 2}, true}, "5\x00x": {ID{5, 9}, true},
	} {
		if id, ok := ParseID([]byte(text), 9); ok != want.ok || ok && id != want.id {
			t.Errorf("%q: %v, %v; want %v, %v", text, id, ok, want.id, want.ok)
		}
	}
	if id, open, ok := ParseOpenID([]byte("7-*")); !ok || !open || id != (ID{Ms: 7}) {
		t.Errorf("7-*: %v, %v, %v; want 7-0, true, true", id, open, ok)
	}
}

func TestNextAndPreviousID(t *testing.T) {
	const most = math.MaxUint64
	for _, c := range []struct {
		id, next ID
		ok       bool
	}{
		{ID{1, 2}, ID{1, 3}, true}, {ID{1, most}, ID{2, 0}, true}, {MaxID, ID{}, false},
	} {
		if next, ok := c.id.Next(); next != c.next || ok != c.ok {
			t.Errorf("behind %v: got %v, %v; want %v, %v", c.id, next, ok, c.next, c.ok)
		}
		if prev, ok := c.next.Prev(); prev != c.id || ok != c.ok {
			t.Errorf("before %v: got %v, %v; want %v, %v", c.next, prev, ok, c.id, c.ok)
		}
	}
}
