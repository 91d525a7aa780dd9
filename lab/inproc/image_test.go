package inproc_test

import (
	"runtime"
	"sync"
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
)

// Two checkpoints that each held some of the nodes would wait for each other, and stop simulated time.
func TestCheckpointsAtTheSameInstant(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(8)) // so that their steps interleave
	inproc.Simulate(t, lab.Cluster(3, 1), func(t *testing.T, l *lab.Lab) {
		var saving sync.WaitGroup
		for range 8 {
			saving.Go(func() {
				for range 5 {
					if _, err := l.Checkpoint(t.Context()); err != nil {
						t.Error(err)
					}
				}
			})
		}
		saving.Wait()
	})
}
