package lab_test

// The test of features together. A seed draws a lab (together_draw_test.go) and types commands at it
// (together_play_test.go, together_writes_test.go). It then reopens, rewinds, resets or replays that lab
// (together_endings_test.go), and does all of that once more. A lab in a kept folder may be killed
// (together_kill_test.go), and may start next with other settings or another topology (together_reopen_test.go).
//
// The judge (together_judge_test.go) reads the nodes' memory and files (together_files_test.go) itself. It also follows
// what a clean end has saved through all later starts (together_saved_test.go).
//
//	make test PKG=./lab TESTFLAGS='-run TestFeaturesTogether$$ -seeds 5001-6000 -v -timeout 0'

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"redislab/lab"
	"redislab/lab/backend"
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
	for _, seed := range chosenSeeds(t, testset.Count(2, testset.SampleSize(80, 1000))) {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			inproc.Repeat(t, uint64(seed), func(t *testing.T, first *inproc.Backend) {
				newBackend := func() backend.Backend {
					b := inproc.Sim(inproc.Seed(uint64(seed)))
					b.Faults().(interface{ Stagger() }).Stagger() // as Repeat does for the first
					return b
				}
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
	for _, c := range lab.Commands() {
		isDrawn, isExcused := draws[c.Name].weight > 0, excuses[c.Name] != ""
		if isDrawn == isExcused {
			t.Errorf("add %q either to commandDraws, or with a reason to undrawnCommands", c.Name)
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
