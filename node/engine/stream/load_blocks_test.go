package stream

import (
	"errors"
	"slices"
	"testing"

	"redislab/node/testkit/mutate"
)

// TestMutatedBlocks changes every byte of a block, and cuts the block at every position. Blocks that are still accepted must be usable.
func TestMutatedBlocks(t *testing.T) {
	s := New()
	for i := range uint64(5) {
		pairs := [][]byte{[]byte("field"), []byte("12"), []byte("b"), make([]byte, 70)}
		if err := s.Add(DefaultLimits(), ID{3 + i/2, 10 - i}, pairs[:2+2*(i%3/2)]); err != nil && i%2 == 0 {
			t.Fatal(err)
		}
	}
	s.Delete(s.First())
	var pack []byte
	for _, pack = range s.Packs() {
	}
	taken := 0
	for at := range pack {
		if err := New().AddPack(ID{3, 10}, pack[:at]); !errors.Is(err, ErrCorrupt) {
			t.Fatalf("cut after %d: got %v, want %v", at, err, ErrCorrupt)
		}
		for _, flip := range []byte{0x01, 0x02, 0x80, 0xff} {
			damaged := slices.Clone(pack)
			damaged[at] ^= flip
			if readEveryWay(damaged) {
				taken++
			}
		}
	}
	if taken == 0 || taken > len(pack)*3 {
		t.Errorf("%d of %d were taken, want some, but at most three quarters", taken, len(pack)*4)
	}
}

// readEveryWay reads a block in every way, and reports whether it was accepted.
func readEveryWay(pack []byte) bool {
	s := New()
	if err := s.AddPack(ID{3, 10}, pack); err != nil {
		return false
	}
	if err := s.Built(s.length); err != nil {
		return false
	}
	s.Last = s.Newest()
	read(s.Range(ID{}, MaxID))
	read(s.Reverse(ID{}, MaxID))
	id, _ := s.Last.Next()
	_ = s.Add(DefaultLimits(), id, [][]byte{{'a'}, {'b'}})
	s.Delete(s.First())
	s.Trim(Trim{ByID: true, MinID: s.Last})
	s.Trim(Trim{MaxLen: 0})
	return s.Len() == 0
}

// FuzzBlock reads any bytes as a block.
func FuzzBlock(f *testing.F) {
	s := New()
	for i := range uint64(4) {
		if err := s.Add(DefaultLimits(), ID{1, i + 1}, [][]byte{[]byte("f"), []byte("v"), {byte('a' + i/3)}, {'1'}}); err != nil {
			f.Fatal(err)
		}
	}
	for _, pack := range s.Packs() {
		f.Add(pack)
	}
	mutate.Fuzz(f, func(_ *testing.T, pack []byte) { readEveryWay(pack) })
}
