package data

import (
	"iter"
	"math/rand/v2"

	"redislab/node/engine/command"
)

// sparseSampleRatio decides how to take a sample. If it is smaller than 1/sparse of the collection, picking at random and skipping repeats
// is cheaper than walking the collection.
const sparseSampleRatio = 3

// pickDistinct picks count different elements. pick returns the key of a random element; keep writes the element that was picked
// last.
func pickDistinct(count int, pick func() []byte, keep func()) {
	seen := make(map[string]struct{}, count)
	for len(seen) < count {
		key := pick()
		if _, again := seen[string(key)]; !again {
			seen[string(key)] = struct{}{}
			keep()
		}
	}
}

// pairSet is a hash or a sorted set.
type pairSet[V any] interface {
	Len() int
	Random(*rand.Rand) ([]byte, V)
	All() iter.Seq2[[]byte, V]
}

// replyRandomPairs replies to HRANDFIELD and ZRANDMEMBER with a count. A negative count allows repetitions.
func replyRandomPairs[V any](c *command.Ctx, pairs pairSet[V], count int64, withValues bool, writeValue func(V)) {
	var name []byte
	var value V
	write := func() {
		writePairHeader(c, withValues)
		if c.Bulk(name); withValues {
			writeValue(value)
		}
	}
	pick := func() []byte {
		name, value = pairs.Random(c.Keys.Rand)
		return name
	}
	switch {
	case count < 0:
		writePairsHeader(c, int(-count), withValues)
		for range -count {
			pick()
			write()
		}
	case count < int64(pairs.Len()/sparseSampleRatio):
		writePairsHeader(c, int(count), withValues)
		pickDistinct(int(count), pick, write)
	default:
		picked := newSampler(c.Keys.Rand, pairs.Len(), count)
		writePairsHeader(c, picked.sampleSize, withValues)
		for name, value = range pairs.All() {
			if picked.pickNext() {
				write()
			}
		}
	}
}

// sampler decides for each element of a collection in turn whether it belongs to a random sample. All samples of the same size
// are equally likely (Knuth's selection sampling).
type sampler struct {
	r           *rand.Rand
	remaining   int // elements still to come
	stillToPick int // still to be picked
	sampleSize  int // size of the sample
}

// newSampler returns the selection of up to count out of n elements.
func newSampler(r *rand.Rand, n int, count int64) *sampler {
	size := int(min(count, int64(n)))
	return &sampler{r: r, remaining: n, stillToPick: size, sampleSize: size}
}

func (s *sampler) pickNext() bool {
	pick := s.stillToPick == s.remaining || s.r.IntN(s.remaining) < s.stillToPick
	s.remaining--
	if pick {
		s.stillToPick--
	}
	return pick
}

// writePairsHeader begins an array of n pairs, nested in RESP3 and flat in RESP2. Without extra (the values or scores) the array has
// single elements.
func writePairsHeader(c *command.Ctx, n int, extra bool) {
	if extra && c.Proto < 3 {
		n *= 2
	}
	c.Array(n)
}

// writePairHeader begins one pair of such an array.
func writePairHeader(c *command.Ctx, extra bool) {
	if extra && c.Proto >= 3 {
		c.Array(2)
	}
}

// randomCountArg reads the count of HRANDFIELD and ZRANDMEMBER, and the optional word after it (WITHVALUES, WITHSCORES).
// A missing count is 1.
func randomCountArg(c *command.Ctx, word string) (count int64, extra, ok bool) {
	if len(c.Argv) == 2 {
		return 1, false, true
	}
	if count, ok = signedCountArg(c, 2); !ok {
		return 0, false, false
	}
	switch {
	case len(c.Argv) == 3:
		return count, false, true
	case len(c.Argv) > 4 || !isWord(c.Argv[3], word):
		c.Error(command.ErrSyntax)
		return 0, false, false
	case count < -maxPairCount || count > maxPairCount:
		c.Error(command.ErrOutOfRange)
		return 0, false, false
	}
	return count, true, true
}

// maxPairCount is half of the largest integer: a RESP2 reply has two elements for each pair.
const maxPairCount = 1<<62 - 1
