package lives

import (
	"flag"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"redislab/node/redis/version"
	"redislab/node/testkit/testset"
)

var (
	firstSeedFlag    = flag.Uint64("lives.seed", 1, "the first life")
	durationFlag     = flag.Duration("lives.for", 0, "go on with more lives for this long")
	runCountFlag     = flag.Uint64("lives.count", 4, "the number of lives that run in any case")
	stepCountFlag    = flag.Int("lives.steps", 250, "commands and events in a life")
	parallelRunsFlag = flag.Int("lives.together", 4, "lives at the same time: most of them wait")
	shrinkTimeFlag   = flag.Duration("lives.shrink", 20*time.Second, "how long to look for a short script that fails")
	scriptFileFlag   = flag.String("lives.script", "", "run the life in this file instead of random ones")
)

func TestMain(m *testing.M) {
	if os.Getenv(serverEnvVar) != "" {
		os.Exit(runAsServer(os.Args[1:]))
	}
	os.Exit(m.Run())
}

// TestLives runs each server as a process.
func TestLives(t *testing.T) {
	testset.All.Only(t)
	w := &processHost{}
	for _, v := range []version.Version{version.Redis70, version.Redis74, version.Valkey80, version.Valkey91} {
		if !w.hasRealServer(v) {
			t.Logf("without a real %s, nodes of ours that speak it are the twins and the replicas of the other kind", v.Title())
		}
	}
	runSoakTests(t, generateScript, func(s soakScript) error { return runSoakScript(w, t.TempDir(), s) })
}

// TestSimulatedLives runs only nodes of ours, in simulated time.
func TestSimulatedLives(t *testing.T) {
	runSoakTests(t, generateScript, func(s soakScript) error { return runSimulatedInSubprocess(t.TempDir(), s) })
}

// TestClusterLives runs a cluster of our nodes, in simulated time.
func TestClusterLives(t *testing.T) {
	testset.All.Only(t)
	runSoakTests(t, generateClusterScript, func(s soakScript) error { return runSimulatedInSubprocess(t.TempDir(), s) })
}

func readScript(t *testing.T) soakScript {
	t.Helper()
	text, err := os.ReadFile(*scriptFileFlag)
	if err != nil {
		t.Fatal(err)
	}
	s, err := parseScript(string(text))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// failedRun is a life that went wrong.
type failedRun struct {
	name   string
	script soakScript
	err    error
}

// runSoakTests runs the life in -lives.script. Without such a file, it runs the lives of one seed after the other until -lives.count and
// -lives.for are reached or one fails.
func runSoakTests(t *testing.T, scripts func(seed uint64, steps int) soakScript, run func(soakScript) error) {
	t.Helper()
	var f *failedRun
	if *scriptFileFlag != "" {
		s := readScript(t)
		if err := run(s); err != nil {
			f = &failedRun{*scriptFileFlag, s, err}
		}
	} else {
		f = runSeeds(t, scripts, run)
	}
	if f == nil {
		return
	}
	t.Errorf("life %s: %.4000s", f.name, f.err)
	if short := shrinkScript(f.script, f.err, *shrinkTimeFlag, run); len(short) < len(f.script) {
		t.Errorf("These %d of %d steps fail like that. Write them to a file and run: REDISLAB_TESTS=all go test ./lab/internal/tests/lives -run '%s$' -lives.script FILE\n%s",
			len(short), len(f.script), t.Name(), short)
	}
}

func runSeeds(t *testing.T, scripts func(seed uint64, steps int) soakScript, run func(soakScript) error) *failedRun {
	t.Helper()
	var first atomic.Pointer[failedRun]
	var seed atomic.Uint64
	var all sync.WaitGroup
	began := time.Now()
	for range *parallelRunsFlag {
		all.Go(func() {
			for next := seed.Add(1); (next <= *runCountFlag || time.Since(began) < *durationFlag) && first.Load() == nil; next = seed.Add(1) {
				s := scripts(*firstSeedFlag+next-1, *stepCountFlag)
				if err := run(s); err != nil {
					first.CompareAndSwap(nil, &failedRun{fmt.Sprint(*firstSeedFlag + next - 1), s, err})
				}
			}
		})
	}
	all.Wait()
	t.Logf("%d lives from seed %d on, in %s", seed.Load()-uint64(*parallelRunsFlag), *firstSeedFlag, time.Since(began).Round(time.Millisecond))
	return first.Load()
}
