package cli

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"testing"

	"redislab/lab/backend"
	"redislab/lab/inproc"
)

// runSimulated runs body as a Go test, because Go offers simulated time only to tests. body must run each lesson with the
// simulator it gets. runSimulated only returns if it fails to start. Otherwise the program ends, with 0 if body returns
// true and with 1 if not.
func runSimulated(body func(simulator) bool) error {
	null, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		return fmt.Errorf("simulated time: %w", err)
	}
	os.Stdout = null // package testing prints PASS there, which does not belong in our output
	return runAsTest(nil, func(t *testing.T) {
		if !body(simulator{t}) {
			t.Fail()
		}
	})
}

// runAsTest runs a test with the given flags, and ends the program with its result. It only returns if it fails to start.
func runAsTest(flags []string, test func(*testing.T)) error {
	testing.Init()
	if err := flag.CommandLine.Parse(flags); err != nil { // cobra has parsed our own
		return fmt.Errorf("simulated time: %w", err)
	}
	all := func(string, string) (bool, error) { return true, nil }
	testing.Main(all, []testing.InternalTest{{Name: "redislab", F: test}}, nil, nil)
	return errors.New("simulated time: the test did not end the program")
}

// simulator runs functions, each in its own bubble of simulated time.
type simulator struct{ t *testing.T }

func (s simulator) run(f func()) error {
	return s.subtest(func(t *testing.T) { inproc.Bubble(t, func(*testing.T) { f() }) })
}

// repeat implements headless.Options.Repeat.
func (s simulator) repeat(seed uint64, f func(backend.Backend)) error {
	return s.subtest(func(t *testing.T) { inproc.Repeat(t, seed, func(_ *testing.T, b *inproc.Backend) { f(b) }) })
}

func (s simulator) subtest(test func(*testing.T)) error {
	if !s.t.Run("run", test) {
		return errors.New("simulated time: the run did not end in order")
	}
	return nil
}
