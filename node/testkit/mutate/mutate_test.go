package mutate_test

import (
	"math/rand/v2"
	"testing"

	"redislab/node/testkit/mutate"
)

func TestBytesDoesNotModifyInput(t *testing.T) {
	const text = "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n"
	in, r, seen := []byte(text), rand.New(rand.NewPCG(1, 2)), map[string]bool{}
	for range 1000 {
		seen[string(mutate.Bytes(r, in))] = true
		if string(in) != text {
			t.Fatalf("the input has become %q, want %q", in, text)
		}
	}
	if len(seen) < 900 {
		t.Errorf("only %d different ones of 1000, want at least 900", len(seen))
	}
}
