package conformance

import (
	"slices"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
)

// BenchmarkStart measures how long the usual topologies take until a test can use them. It reports the median and the 95th percentile of
// all starts; -benchtime 100x makes a hundred of them.
func BenchmarkStart(b *testing.B, newBackend func() backend.Backend) {
	for _, t := range StartedTopologies() {
		b.Run(t.Name, func(b *testing.B) {
			var took []time.Duration
			for range b.N {
				began := time.Now()
				l := lab.Run(b, t, newBackend())
				took = append(took, time.Since(began))
				if err := l.Close(); err != nil {
					b.Error(err)
				}
			}
			median, high := Percentiles(took)
			b.ReportMetric(0, "ns/op") // would count the ends too; 0 hides it
			b.ReportMetric(median, "ms/median")
			b.ReportMetric(high, "ms/95th")
		})
	}
}

// StartedTopologies returns the topologies whose start is measured.
func StartedTopologies() []lab.Topology {
	return []lab.Topology{lab.Single(), lab.OneToMany(2), lab.Sentinel(3, 2), lab.Cluster(3, 1)}
}

// Percentiles returns the median and the 95th percentile in milliseconds. It sorts took.
func Percentiles(took []time.Duration) (median, high float64) {
	slices.Sort(took)
	at := func(i int) float64 { return float64(took[i].Microseconds()) / 1000 }
	return at(len(took) / 2), at((len(took) - 1) * 95 / 100)
}
