package lzf_test

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"testing"

	"redislab/node/redis/lzf"
)

func TestLZFRoundTrip(t *testing.T) {
	var z lzf.Packer
	rng := rand.New(rand.NewPCG(7, 8))
	packed := 0
	for range 2000 {
		in := compressible(rng, 5+rng.IntN(1<<rng.IntN(16)), 1+rng.IntN(255), rng.IntN(20))
		c := z.Pack(in)
		if c == nil {
			continue
		}
		packed++
		if len(c) > len(in)-4 {
			t.Fatalf("%d bytes became %d, want at least 4 bytes saved", len(in), len(c))
		}
		out := make([]byte, len(in))
		if err := lzf.Unpack(out, c); err != nil || !bytes.Equal(out, in) {
			t.Fatalf("%d bytes do not come back: %v", len(in), err)
		}
	}
	if packed < 500 {
		t.Errorf("only %d strings were compressed: the test shows nothing; want at least 500", packed)
	}
}

func TestLZFMalformed(t *testing.T) {
	for _, c := range []struct{ in, why string }{
		{"\x05abc", "literals run over the end of the input"},
		{"\x08abcdefghi", "literals run over the end of the output"},
		{"\x00a\x20", "a reference without its distance"},
		{"\x00a\xe0\x05", "a long reference without its distance"},
		{"\x00a\x20\x01", "a reference before the start"},
		{"\x00a\xe0\x10\x00", "a reference over the end of the output"},
		{"\x03abcd", "too few bytes come out"},
	} {
		if err := lzf.Unpack(make([]byte, 8), []byte(c.in)); !errors.Is(err, lzf.ErrMalformed) {
			t.Errorf("%s: got %v, want %v", c.why, err, lzf.ErrMalformed)
		}
	}
}

// compressible returns n bytes of an alphabet, some of which repeat earlier ones.
func compressible(rng *rand.Rand, n, alphabet, repeats int) []byte {
	b := make([]byte, 0, n)
	for len(b) < n {
		if len(b) > 3 && rng.IntN(20) < repeats {
			from := rng.IntN(len(b))
			b = append(b, b[from:min(len(b), from+1+rng.IntN(400))]...)
			continue
		}
		b = append(b, byte(rng.IntN(alphabet)))
	}
	return b[:n]
}
