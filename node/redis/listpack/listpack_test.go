package listpack

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
	"testing"

	"redislab/node/testkit/mutate"
)

// sampleElements returns elements in every encoding, and with every length of the number after them.
func sampleElements() []string {
	all := []string{"", "a", "-", "01", "+1", "1.5", "-0", "9223372036854775808", "-9223372036854775809"}
	for _, n := range []int{63, 64, 126, 127, 4095, 4096, 16378, 16379, 16380, 2097145, 2097146, 2097150} {
		all = append(all, strings.Repeat("x", n))
	}
	for shift := range 64 {
		n := int64(1) << shift
		for _, n := range []int64{n - 1, n, -n, -n - 1} {
			all = append(all, strconv.FormatInt(n, 10))
		}
	}
	return all
}

func pack(elems []string) []byte {
	p := Begin(nil)
	for _, e := range elems {
		p = Append(p, []byte(e))
	}
	return Finish(p, 0, len(elems))
}

// readChecked reads all elements with Read. ok is false if the listpack is damaged.
func readChecked(p []byte) (elems []string, ok bool) {
	rest, want, err := Elements(p)
	for err == nil && len(rest) > 0 {
		var e Elem
		var size int
		if e, size, err = Read(rest); err == nil {
			elems, rest = append(elems, string(e.Append(nil))), rest[size:]
		}
	}
	return elems, err == nil && CheckCount(want, len(elems)) == nil
}

// walkBothWays reads all elements forwards and then backwards, and fails if they differ.
func walkBothWays(t *testing.T, p []byte) (elems []string) {
	t.Helper()
	var places []int
	for at := FirstPos; at < EndPos(p); {
		e, next := At(p, at)
		if Skip(p, at, 1) != next {
			t.Fatalf("element %d of % x: At and Skip differ", len(elems), p)
		}
		elems, places, at = append(elems, string(e.Append(nil))), append(places, at), next
	}
	at := EndPos(p)
	for _, want := range slices.Backward(places) {
		if at = PrevPos(p, at); at != want {
			t.Fatalf("the way back leads to %d instead of %d", at, want)
		}
	}
	return elems
}

func TestElementsRoundTrip(t *testing.T) {
	want := sampleElements()
	p := pack(want)
	if got, ok := readChecked(p); !ok || !slices.Equal(got, want) {
		t.Error("Read returns other elements, or refuses them")
	}
	if !slices.Equal(walkBothWays(t, p), want) {
		t.Error("At returns other elements")
	}
}

func TestEditInPlace(t *testing.T) {
	p := pack([]string{"1", "a"})
	for _, n := range []int64{5, 70000, -3, 1 << 40, 0} {
		p = SetInt(p, FirstPos, n)
		p = Close(Append(RemoveEndMark(p), []byte("b")), 1)
		if got, ok := readChecked(p); !ok || got[0] != strconv.FormatInt(n, 10) || got[1] != "a" {
			t.Fatalf("after %d: got %q, %v; want that number and a", n, got, ok)
		}
	}
	many := Begin(nil)
	for range unknownCount - 1 {
		many = AppendInt(many, 1)
	}
	many = Close(AppendInt(RemoveEndMark(Finish(many, 0, unknownCount-1)), 1), 1)
	many = Close(AppendInt(RemoveEndMark(many), 1), 1)
	if got, ok := readChecked(many); !ok || len(got) != unknownCount+1 {
		t.Errorf("%d elements, %v; want %d", len(got), ok, unknownCount+1)
	}
}

// FuzzListpack checks that a listpack that Read accepts can be walked, and has the same elements after it was written again.
func FuzzListpack(f *testing.F) {
	f.Add(pack([]string{"field", "-7", "70000", strings.Repeat("x", 200)}))
	f.Add([]byte{7, 0, 0, 0, 0, 0, endMark})
	mutate.Fuzz(f, func(t *testing.T, p []byte) {
		elems, ok := readChecked(p)
		if !ok {
			return
		}
		if got := walkBothWays(t, p); !slices.Equal(got, elems) {
			t.Fatalf("%q, walked %q; want the same elements", elems, got)
		}
		if again, ok := readChecked(pack(elems)); !ok || !slices.Equal(again, elems) {
			t.Fatalf("%q, written again %q; want the same elements", elems, again)
		}
		if len(elems) > 0 {
			if changed, ok := readChecked(SetInt(bytes.Clone(p), FirstPos, 300)); !ok || changed[0] != "300" || !slices.Equal(changed[1:], elems[1:]) {
				t.Fatalf("%q, with 300 in front %q; want only the first element changed", elems, changed)
			}
		}
	})
}
