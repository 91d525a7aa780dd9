package lives

import (
	"flag"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"redislab/node/testset"
	"redislab/node/version"
)

var (
	firstSeed  = flag.Uint64("lives.seed", 1, "the first life")
	duration   = flag.Duration("lives.for", 0, "go on with more lives for this long")
	count      = flag.Uint64("lives.count", 4, "the number of lives that run in any case")
	length     = flag.Int("lives.steps", 250, "commands and events in a life")
	together   = flag.Int("lives.together", 4, "lives at the same time: most of them wait")
	shrinking  = flag.Duration("lives.shrink", 20*time.Second, "how long to look for a short script that fails")
	scriptFile = flag.String("lives.script", "", "run the life in this file instead of random ones")
)

func TestMain(m *testing.M) {
	if os.Getenv(serverVariable) != "" {
		os.Exit(serve(os.Args[1:]))
	}
	os.Exit(m.Run())
}

// TestLives runs each server as a process.
func TestLives(t *testing.T) {
	testset.All.Only(t)
	w := &processes{}
	for _, v := range []version.Version{version.Redis70, version.Redis74, version.Valkey80} {
		if !w.real(v) {
			t.Logf("without a real %s, nodes of ours that speak it are the twins and the replicas of the other kind", v.Title())
		}
	}
	runLives(t, generate, func(s script) error { return runLife(w, t.TempDir(), s) })
}

// TestSimulatedLives runs only nodes of ours, in simulated time.
func TestSimulatedLives(t *testing.T) {
	runLives(t, generate, func(s script) error { return simulate(t.TempDir(), s) })
}

// TestClusterLives runs a cluster of our nodes, in simulated time.
func TestClusterLives(t *testing.T) {
	testset.All.Only(t)
	runLives(t, generateCluster, func(s script) error { return simulate(t.TempDir(), s) })
}

func readScript(t *testing.T) script {
	t.Helper()
	text, err := os.ReadFile(*scriptFile)
	if err != nil {
		t.Fatal(err)
	}
	s, err := parseScript(string(text))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// failedLife is a life that went wrong.
type failedLife struct {
	name string
	s    script
	err  error
}

// runLives runs the life in -lives.script. Without such a file, it runs the lives of one seed after the other until -lives.count and
// -lives.for are reached or one fails.
func runLives(t *testing.T, scripts func(seed uint64, steps int) script, run func(script) error) {
	t.Helper()
	var f *failedLife
	if *scriptFile != "" {
		s := readScript(t)
		if err := run(s); err != nil {
			f = &failedLife{*scriptFile, s, err}
		}
	} else {
		f = runSeeds(t, scripts, run)
	}
	if f == nil {
		return
	}
	t.Errorf("life %s: %.4000s", f.name, f.err)
	if short := shrink(f.s, f.err, *shrinking, run); len(short) < len(f.s) {
		t.Errorf("These %d of %d steps fail like that. Write them to a file and run: REDISLAB_TESTS=all go test ./lab/lives -run '%s$' -lives.script FILE\n%s",
			len(short), len(f.s), t.Name(), short)
	}
}

func runSeeds(t *testing.T, scripts func(seed uint64, steps int) script, run func(script) error) *failedLife {
	t.Helper()
	var first atomic.Pointer[failedLife]
	var seed atomic.Uint64
	var all sync.WaitGroup
	began := time.Now()
	for range *together {
		all.Go(func() {
			for next := seed.Add(1); (next <= *count || time.Since(began) < *duration) && first.Load() == nil; next = seed.Add(1) {
				s := scripts(*firstSeed+next-1, *length)
				if err := run(s); err != nil {
					first.CompareAndSwap(nil, &failedLife{fmt.Sprint(*firstSeed + next - 1), s, err})
				}
			}
		})
	}
	all.Wait()
	t.Logf("%d lives from seed %d on, in %s", seed.Load()-uint64(*together), *firstSeed, time.Since(began).Round(time.Millisecond))
	return first.Load()
}
