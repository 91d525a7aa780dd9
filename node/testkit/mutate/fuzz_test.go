package mutate_test

import (
	"flag"
	"testing"

	"redislab/node/testkit/mutate"
)

func FuzzMutantsReachTheTarget(f *testing.F) {
	mutants := flag.Lookup("mutants").Value
	before := mutants.String()
	defer func() { _ = mutants.Set(before) }()
	_ = mutants.Set("20")

	calls, created := 0, 0
	fixture := mutate.Reuse(8, func(*testing.T) int {
		created++
		return created
	})
	f.Add("text", []byte("bytes"), 1, true)
	mutate.Fuzz(f, func(t *testing.T, _ string, _ []byte, _ int, _ bool) {
		calls++
		fixture(t)
	})
	isFuzzing := flag.Lookup("test.fuzz").Value.String() != "" // other processes then call the target
	if !isFuzzing && (calls != 20 || created != 3) {
		f.Errorf("calls, fixtures = %d, %d; want 20, 3", calls, created)
	}
}
