package check_test

import (
	"testing"

	"redislab/lab/check"
	"redislab/lab/internal/tests/testkit"
)

type logRecorder struct {
	testing.TB
	lines []any
}

func (r *logRecorder) Log(args ...any) { r.lines = append(r.lines, args...) }

func TestNoneLostSaysThatNothingWasAcknowledged(t *testing.T) {
	test := &logRecorder{TB: t}
	check.New(test).NoneLost(nil)
	testkit.Equal(t, "log", test.lines, []any{check.NothingAcked})
}
