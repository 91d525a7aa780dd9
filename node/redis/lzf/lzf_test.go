package lzf

import (
	"bytes"
	"math"
	"strings"
	"testing"
)

// TestHashTableBaseOverflow checks what happens when the base exceeds 32 bits.
func TestHashTableBaseOverflow(t *testing.T) {
	var z Packer
	in := []byte(strings.Repeat("abcdefgh", 20))
	want := bytes.Clone(z.Pack(in))
	z.base = math.MaxUint32 - uint32(len(in)) - 3
	for range 3 {
		if got := z.Pack(in); !bytes.Equal(got, want) {
			t.Fatalf("base %d: %x, want %x", z.base, got, want)
		}
	}
	if z.base > 1000 {
		t.Errorf("base %d has not been set back, want at most 1000", z.base)
	}
}
