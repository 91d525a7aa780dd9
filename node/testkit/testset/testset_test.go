package testset_test

import (
	"os"
	"testing"

	"redislab/node/testkit/testset"
)

// skipRecorder notes a skip instead of ending the test. It also hides the log, which .ci/runtests reads.
type skipRecorder struct {
	testing.TB
	skipped bool
}

func (r *skipRecorder) Skip(...any)          { r.skipped = true }
func (r *skipRecorder) Skipf(string, ...any) { r.skipped = true }
func (r *skipRecorder) Log(...any)           {}

func TestSets(t *testing.T) {
	runs := func(declare func(testing.TB)) bool {
		r := &skipRecorder{TB: t}
		declare(r)
		return !r.skipped
	}
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"", "all", "release"} {
		t.Setenv(testset.Variable, name)
		hasPeers := name != "" && !testing.Short()
		_, found := testset.Optional(&skipRecorder{TB: t}, program)
		for what, c := range map[string]struct{ got, want bool }{
			"Quick runs":               {runs(testset.Quick.Only), true},
			"All runs":                 {runs(testset.All.Only), name != ""},
			"Release runs":             {runs(testset.Release.Only), name == "release"},
			"a test with a peer runs":  {runs(func(t testing.TB) { testset.Peer(t, program) }), hasPeers},
			"it runs without its peer": {runs(func(t testing.TB) { testset.Peer(t, program+"-missing") }), false},
			"Optional finds a peer":    {found, hasPeers},
			"a sweep takes all cases":  {len(testset.Sample(2, []int{1, 2, 3})) == 3, name == "release"},
			"it takes every second":    {len(testset.Sample(2, []int{1, 2, 3})) == 2, name != "release"},
			"a sweep takes all seeds":  {testset.SampleSize(1, 9) == 9, name == "release"},
			"all variants run":         {len(testset.Variants(1, []int{1, 2})) == 2, name != ""},
		} {
			if c.got != c.want {
				t.Errorf("set %q: %s = %v, want %v", name, what, c.got, c.want)
			}
		}
	}
}
