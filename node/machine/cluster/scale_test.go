package cluster_test

import (
	"testing"
	"time"

	"redislab/node/testkit/testset"
)

// idleBusBytesPerSecond returns how many bytes each of 200 idle real nodes sends on the bus per second, for two node timeouts.
func idleBusBytesPerSecond() map[time.Duration]int {
	return map[time.Duration]int{15 * time.Second: 63_000, 20 * time.Second: 40_000}
}

// bytesPerSecond lets time pass and returns how many bytes each node sent per second.
func (w *world) bytesPerSecond(d time.Duration) int {
	count := func() (bytes int) {
		for _, d := range w.disks {
			bytes += d.BusBytesSent
		}
		return bytes
	}
	before := count()
	w.Run(d)
	return (count() - before) / len(w.disks) / int(d/time.Second)
}

// TestLargeCluster runs 200 nodes for a while. They must not send more than Redis's do, and must not lose each other.
func TestLargeCluster(t *testing.T) {
	if !testset.Full() {
		t.Skip("it takes some seconds: make test-all runs it")
	}
	const timeout = 15 * time.Second
	w := newWorld(1, 100, 200, options(timeout))
	w.Run(time.Minute) // nodes that start together send their PINGs together at first
	if got, limit := w.bytesPerSecond(30*time.Second), idleBusBytesPerSecond()[timeout]; got > limit {
		t.Errorf("a node sends %d bytes a second, Redis's %d", got, limit)
	}
	if !w.allInfoContains("cluster_state:ok") || !w.allInfoContains("cluster_known_nodes:200") {
		t.Error("the cluster is not whole")
	}
}

// BenchmarkLargeCluster measures a minute of 200 nodes.
func BenchmarkLargeCluster(b *testing.B) {
	for timeout, limit := range idleBusBytesPerSecond() {
		b.Run(timeout.String(), func(b *testing.B) {
			w := newWorld(1, 100, 200, options(timeout))
			w.Run(3 * time.Minute)
			for b.Loop() {
				bytes := w.bytesPerSecond(time.Minute)
				b.ReportMetric(float64(bytes), "B/node/s")
				b.ReportMetric(float64(limit), "redis-B/node/s")
			}
		})
	}
}
