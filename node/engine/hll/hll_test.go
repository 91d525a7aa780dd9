package hll

import (
	"fmt"
	"testing"

	"redislab/node/testkit/mutate"
)

func Example() {
	sketch := New()
	for _, name := range []string{"alice", "bob", "alice"} {
		sketch, _, _ = Add(sketch, []byte(name), 3000)
	}
	n, _ := Count(sketch)
	fmt.Println(n, len(sketch))
	// Output: 2 24
}

// Both forms must have the same registers, whatever is added in whatever order.
func TestEncodingsAgree(t *testing.T) {
	short, long := New(), New()
	for i := range 5000 {
		element := fmt.Append(nil, i*i)
		var err1, err2 error
		var changed1, changed2 bool
		short, changed1, err1 = Add(short, element, 1<<20)
		long, changed2, err2 = Add(long, element, 0)
		if err1 != nil || err2 != nil || changed1 != changed2 {
			t.Fatalf("element %d: %v %v, %v %v; want the same result from both encodings", i, changed1, changed2, err1, err2)
		}
	}
	var u, v Union
	if err := u.Merge(short); err != nil || !IsSparse(short) || IsSparse(long) {
		t.Fatalf("Merge = %v, sparse: %v and %v; want nil, true and false", err, IsSparse(short), IsSparse(long))
	}
	_ = v.Merge(long)
	n, _ := Count(short)
	if m, _ := Count(long); u != v || n != m || n != u.Count() {
		t.Errorf("registers equal: %v; counts %d, %d and %d; want equal registers and counts", u == v, n, m, u.Count())
	}
	if n < 4800 || n > 5200 {
		t.Errorf("5000 elements are counted as %d, want 4800 to 5200", n)
	}
}

// A client can store any string and use it as a sketch.
func FuzzForeignSketch(f *testing.F) {
	f.Add(New()[headerLen:], []byte("x"), true)
	f.Add([]byte{0x60, 0xf3, 0x80, 0x50}, []byte("y"), true)
	f.Add([]byte{0x7f}, []byte("z"), false)
	mutate.Fuzz(f, func(t *testing.T, registers, element []byte, short bool) {
		b := append(New()[:headerLen], registers...)
		if !short {
			b[encodingOffset] = encodingDense
		}
		if !Valid(b) {
			return
		}
		_ = DescribeRuns(b)
		_, err := Count(b)
		if merged := new(Union).Merge(b); (merged == nil) != (err == nil) {
			t.Fatalf("counting gives %v, merging %v; want both to fail or neither", err, merged)
		}
		out, _, added := Add(b, element, 3000)
		if err == nil && added != nil {
			t.Fatalf("a good sketch takes no element: %v", added)
		}
		if _, after := Count(out); err == nil && after != nil {
			t.Fatalf("an element spoils the sketch: %v", after)
		}
	})
}
