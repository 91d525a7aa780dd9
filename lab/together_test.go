package lab_test

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"redislab/lab/backend"
	"redislab/lab/commands"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/proc"
	"redislab/node/testkit/testset"
)

var togetherSeeds = flag.String("seeds", "", "the seeds of TestFeaturesTogether, as FIRST-LAST")

// chosenSeeds returns the seeds of the flag, or else the first few.
func chosenSeeds(t *testing.T, count int) (seeds []int) {
	first, last := 1, count
	if *togetherSeeds != "" {
		_, err := fmt.Sscanf(*togetherSeeds, "%d-%d", &first, &last)
		if err != nil || first < 1 || last < first {
			t.Fatalf("-seeds = %q, want FIRST-LAST, such as 1-100 or 7-7", *togetherSeeds)
		}
	}
	for seed := first; seed <= last; seed++ {
		seeds = append(seeds, seed)
	}
	return seeds
}

func TestFeaturesTogether(t *testing.T) {
	score := newTogetherScore(t)
	for _, seed := range chosenSeeds(t, testset.Count(2, testset.SampleSize(40, 1000))) {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			inproc.Repeat(t, uint64(seed), func(t *testing.T, first *inproc.Backend) {
				newBackend := func() backend.Backend { return inproc.Repeatable(uint64(seed)) }
				playTrial(t, seed, first, newBackend, score)
			})
		})
	}
}

func TestFeaturesTogetherOnRealRedis(t *testing.T) {
	if *togetherSeeds == "" {
		testset.Release.Only(t)
	}
	testset.All.Only(t)
	testset.Peer(t, "redis-server")
	score := newTogetherScore(t)
	for _, seed := range chosenSeeds(t, 30) {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			t.Parallel()
			newBackend := func() backend.Backend {
				b, err := proc.Redis()
				testkit.Must(t, err)
				return b
			}
			playTrial(t, seed, newBackend(), newBackend, score)
		})
	}
}

func TestEveryCommandIsDrawnOrExcused(t *testing.T) {
	draws, excuses := commandDraws(), undrawnCommands()
	for _, c := range commands.All() {
		isDrawn, isExcused := draws[c.Name].weight > 0, excuses[c.Name] != ""
		if isDrawn == isExcused {
			t.Errorf("add %q either to specialDraws, or with a reason to undrawnCommands", c.Name)
		}
		delete(draws, c.Name)
		delete(excuses, c.Name)
	}
	if len(draws)+len(excuses) > 0 {
		t.Errorf("the lab has no commands %v %v", slices.Collect(maps.Keys(draws)), slices.Collect(maps.Keys(excuses)))
	}
}

// togetherScore counts what the seeds have tried, and how they have failed. The test logs it at its end.
type togetherScore struct {
	mu     sync.Mutex
	counts map[string]int
}

func newTogetherScore(t *testing.T) *togetherScore {
	s := &togetherScore{counts: map[string]int{}}
	t.Cleanup(func() {
		var text strings.Builder
		for _, name := range slices.Sorted(maps.Keys(s.counts)) {
			fmt.Fprintf(&text, "\n%5d %s", s.counts[name], name)
		}
		t.Log(text.String())
	})
	return s
}

func (s *togetherScore) add(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.counts[name]++
}
