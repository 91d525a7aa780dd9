package repl

import (
	"bytes"
	"testing"
)

func TestEqualBacklogBlocksShareMemory(t *testing.T) {
	want := append(bytes.Repeat([]byte{'x'}, 3*blockSize), bytes.Repeat([]byte{'y'}, blockSize+1)...)
	b := NewBacklog(1<<20, 1)
	b.Append(want)
	var got []byte
	for piece := b.At(1); piece != nil; piece = b.At(1 + int64(len(got))) {
		got = append(got, piece...)
	}
	if !bytes.Equal(got, want) {
		t.Error("the backlog returns other bytes than were appended")
	}
	if &b.At(1)[0] != &b.At(1 + 2*blockSize)[0] {
		t.Error("equal blocks have memory of their own")
	}
}
