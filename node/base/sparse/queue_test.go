package sparse_test

import (
	"bytes"
	"strings"
	"testing"

	"redislab/node/base/sparse"
)

func TestQueueReturnsWhatWasWritten(t *testing.T) {
	zeros := string(make([]byte, 70_000)) // more than one record holds
	for _, text := range []string{"", "short", zeros, "head" + zeros + "tail", strings.Repeat("x", 70_000)} {
		for _, size := range []int{7, 200_000} {
			var q sparse.Queue
			q.WriteSparse([]byte(text))
			q.WritePlain([]byte(text))
			var got []byte
			for q.Len() > 0 {
				buf := bytes.Repeat([]byte{'?'}, size)
				got = append(got, buf[:q.Take(buf)]...)
			}
			if string(got) != text+text {
				t.Errorf("Take in pieces of %d = %.9q (%d bytes), want %.9q twice", size, got, len(got), text)
			}
		}
	}
}

func TestZerosTakeNoMemory(t *testing.T) {
	var q sparse.Queue
	q.WriteSparse(append([]byte("head"), make([]byte, 70_000)...))
	if q.Cap() > 100 {
		t.Errorf("Cap = %d, want at most 100", q.Cap())
	}
}
