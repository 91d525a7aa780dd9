package docker

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyASlowStartLogsItsSteps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var lines []string
		s := &startLog{print: func(args ...any) { lines = append(lines, fmt.Sprint(args...)) }}
		ctx, end := s.begin(t.Context())
		noteStep(ctx, "connecting")
		time.Sleep(4 * time.Second)
		noteStep(ctx, "compiling %s", "the relay")
		time.Sleep(2 * time.Second)
		noteStep(ctx, "waiting")
		end()
		noteStep(ctx, "restarting")
		want := []string{"redislab: still starting: compiling the relay", "redislab: still starting: waiting"}
		if !slices.Equal(lines, want) {
			t.Errorf("log = %q, want %q", lines, want)
		}
	})
}
