package workspace

import (
	"fmt"
	"testing"
	"time"

	"redislab/exercises/practice"
)

const goRedisOnlyTest = `package shop

import (
	"testing"

	"github.com/redis/go-redis/v9"
)

func TestPlain(t *testing.T) { _ = redis.NewClient(&redis.Options{}).Close() }
`

// BenchmarkSaveToVerdict alternates each starter and each solution with a module whose only test just imports
// go-redis. A starter should take at most twice as long as that, and a pass six times, except for the search.
func BenchmarkSaveToVerdict(b *testing.B) {
	course, plain, files := open(b, b.TempDir()), open(b, b.TempDir()), practice.Files()
	for name := range files {
		remove(b, plain, name)
	}
	baseline := practice.Exercise{File: "plain_test.go", Test: "TestPlain"}
	compare := func(ex practice.Exercise, code string, want Outcome) func(*testing.B) {
		return func(b *testing.B) {
			var ours, theirs time.Duration
			for b.Loop() {
				ours += saveAndRun(b, course, ex, code, want)
				theirs += saveAndRun(b, plain, baseline, goRedisOnlyTest, Passed)
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(ours.Seconds()/float64(b.N), "s/save")
			b.ReportMetric(ours.Seconds()/theirs.Seconds(), "×go-redis")
		}
	}
	exercises := practice.Exercises()
	saveAndRun(b, course, exercises[0], files[exercises[0].File], Failed) // fills the build cache
	saveAndRun(b, plain, baseline, goRedisOnlyTest, Passed)
	for _, ex := range exercises {
		b.Run("starter/"+ex.ID, compare(ex, files[ex.File], Failed))
		b.Run("pass/"+ex.ID, compare(ex, ex.Solution(), Passed))
	}
}

func saveAndRun(b *testing.B, w *Workspace, ex practice.Exercise, code string, want Outcome) time.Duration {
	b.Helper()
	began := time.Now()
	write(b, w.Path(ex), fmt.Sprintf("%s\nvar saved%d = %d\n", code, ex.Number, began.UnixNano()))
	got, err := w.Run(b.Context(), ex)
	if got.Outcome != want || err != nil {
		b.Fatalf("%s: %s, %v: %q", ex.File, got.Verdict(), err, got.Output)
	}
	return time.Since(began)
}
