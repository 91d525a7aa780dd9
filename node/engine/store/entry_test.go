package store

import (
	"math"
	"runtime"
	"strings"
	"testing"
	"unsafe"
	"weak"
)

func TestEntriesOwnKeysOfEveryLength(t *testing.T) {
	var values Dict[Object]
	var members Dict[struct{}]
	const longest = 2 * maxShortKey
	for size := range longest {
		key := []byte(strings.Repeat("k", size))
		n, _ := values.InsertBytes(key)
		n.Val = NewInt(int64(size))
		members.InsertBytes(key)
		clear(key)
	}
	runtime.GC()
	for size := range longest {
		key := strings.Repeat("k", size)
		n := values.FindString(key)
		if n == nil || members.FindString(key) == nil {
			t.Fatalf("the key of %d bytes is missing", size)
		}
		if got, _ := n.clone().Val.Int(); got != int64(size) || n.clone().Key() != key {
			t.Errorf("the clone has %q = %d, want %q = %d", n.clone().Key(), got, key, size)
		}
	}
}

func TestObjectHoldsStringsOfEveryLength(t *testing.T) {
	if got := unsafe.Sizeof(Object{}); got > 16 {
		t.Errorf("an Object has %d bytes, want 16 at most", got)
	}
	for _, size := range []int{0, 1, math.MaxUint16, math.MaxUint16 + 1} {
		want := strings.Repeat("v", size)
		o := NewString([]byte(want))
		o.setLRU(lruMask)
		clone := o.Clone()
		o.Append([]byte("!"))
		if clone.Text() != want || o.Text() != want+"!" || o.Kind() != KindString || o.Value() != nil || o.lru() != lruMask {
			t.Errorf("%d bytes: got a clone of %d, and %d after APPEND with the clock at %d", size, len(clone.Text()), len(o.Text()), o.lru())
		}
	}
}

func TestCopyOfASortedSetDoesNotKeepItsSource(t *testing.T) {
	z := &ZSet{dict: new(Dict[*skipNode]), skiplist: newSkiplist()}
	z.put([]byte("member"), 1)
	source := weak.Make(z.dict.FindString("member").Val)
	clone := z.Clone()
	runtime.GC()
	if source.Value() != nil || clone.Len() != 1 {
		t.Errorf("the source's node is still there, or the copy has %d members; want it collected, and 1", clone.Len())
	}
}
