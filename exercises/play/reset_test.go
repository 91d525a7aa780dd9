package play_test

import (
	"context"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/lab"
)

func TestProgramWritesAgainAfterAReset(t *testing.T) {
	startSimulatedPlayground(t, "single", func(l *lab.Lab, _ func(string) kit.Measure) {
		for range 2 {
			if err := l.Do(context.Background(), "reset"); err != nil {
				t.Fatal(err)
			}
			time.Sleep(3 * time.Second)
			if w := l.CountWrites(context.Background()); w.Acknowledged == 0 || w.Lost > 0 {
				t.Errorf("writes after a reset = %+v, want some, and none lost", w)
			}
		}
	})
}
