package resp

import (
	"bytes"
	"math/rand/v2"
	"strings"
	"testing"
)

// TestBlocksHoldWhatOneBufferWould writes the same to a Writer that makes blocks and to one that does not.
func TestBlocksHoldWhatOneBufferWould(t *testing.T) {
	for seed := range uint64(5) {
		whole := &Writer{Proto: 3}
		split := &Writer{Proto: 3}
		split.Full = func(size int) { split.Split(make([]byte, 0, max(size, minBlockSize+100))) }
		var got []byte
		var blocks int
		for range 5 {
			before := whole.Len()
			writeAny(rand.New(rand.NewPCG(seed, 1)), whole, 0)
			writeAny(rand.New(rand.NewPCG(seed, 1)), split, 0)
			if split.Len() != whole.Len()-before {
				t.Fatalf("seed %d: %d bytes, want %d", seed, split.Len(), whole.Len()-before)
			}
			for b := split.Next(); b != nil; b = split.Next() {
				got = append(got, b...)
				blocks++
			}
		}
		if !bytes.Equal(got, whole.Buf) || split.Len() != 0 {
			t.Fatalf("seed %d: the output differs", seed)
		}
		if blocks < 10 {
			t.Fatalf("seed %d: %d blocks prove nothing; want at least 10", seed, blocks)
		}
	}
}

// writeAny writes an aggregate of unknown length, which may contain others.
func writeAny(r *rand.Rand, w *Writer, depth int) {
	m, n := w.Defer(), 0
	for range 20 + r.IntN(20) {
		n++
		switch r.IntN(8) {
		case 0:
			w.BulkString(strings.Repeat("x", r.IntN(4000)))
		case 1:
			w.Raw(bytes.Repeat([]byte("+y\r\n"), r.IntN(10)))
		case 2:
			w.Error(strings.Repeat("ERR", r.IntN(100)))
		case 3, 4:
			if depth < 2 {
				writeAny(r, w, depth+1)
			}
		default:
			w.Int(r.Int64N(1000))
		}
	}
	[]func(Mark, int){w.PutArray, w.PutMap, w.PutSet}[r.IntN(3)](m, n)
}

func TestDroppedOutputTakesNoHeader(t *testing.T) {
	w := &Writer{Proto: 2}
	w.Full = func(int) {
		w.Split(make([]byte, 0, minBlockSize))
		w.Drop()
	}
	m := w.Defer()
	for range 10_000 {
		w.Int(100)
	}
	w.PutArray(m, 10_000)
	if w.Len() > 2*minBlockSize {
		t.Errorf("%d bytes are left, want at most %v", w.Len(), 2*minBlockSize)
	}
	rest := w.Len()
	m = w.Defer()
	w.Int(1)
	w.PutArray(m, 1)
	if got := string(w.Buf[rest:]); got != "*1\r\n:1\r\n" {
		t.Errorf("after it: got %q, want %q", got, "*1\r\n:1\r\n")
	}
}
