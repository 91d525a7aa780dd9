package check_test

import (
	"io"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab/check"
	"redislab/lab/internal/tests/testkit"
)

func TestRecoversWithin(t *testing.T) {
	const late = "the program has not worked again within 5s"
	for want, results := range map[string][]error{
		"":                             {io.EOF, nil},
		late:                           {io.EOF, io.EOF, nil},
		late + "; the last error: EOF": {io.EOF, io.EOF, io.EOF},
	} {
		synctest.Test(t, func(t *testing.T) {
			test := &errorRecorder{TB: t}
			calls := 0
			check.New(test).RecoversWithin(5*time.Second, func() error {
				time.Sleep(2 * time.Second)
				calls++
				return results[calls-1]
			})
			testkit.Equal(t, "failures", strings.Join(test.errors, "\n"), want)
		})
	}
}

// fatalRecorder is an errorRecorder whose test can end.
type fatalRecorder struct{ errorRecorder }

func (r *fatalRecorder) Fatalf(format string, args ...any) {
	r.Errorf(format, args...)
	runtime.Goexit()
}

func TestRecoversWithinEndsABlockedOperation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		test := &fatalRecorder{errorRecorder{TB: t}}
		var testGoroutine sync.WaitGroup
		testGoroutine.Go(func() {
			check.New(test).RecoversWithin(10*time.Second, func() error { <-t.Context().Done(); return nil })
		})
		testGoroutine.Wait()
		testkit.Equal(t, "failures", strings.Join(test.errors, "\n"),
			"the program has not worked again within 10s; its operation has not returned after 40s")
	})
}
