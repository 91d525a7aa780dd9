package inproc_test

import (
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend/conformance"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

// BenchmarkStart and TestSimulatedStarts measure the start times in lab/docs/MEASUREMENTS.md:
//
//	REDISLAB_TESTS=all go test ./lab/inproc ./lab/proc -run - -bench Start -benchtime 100x
//	REDISLAB_STARTS=100 go test ./lab/inproc -run TestSimulatedStarts -v
func BenchmarkStart(b *testing.B) {
	conformance.BenchmarkStart(b, func() lab.Backend { return inproc.New() })
}

// A benchmark cannot simulate time, so this measures a whole test that does nothing.
func TestSimulatedStarts(t *testing.T) {
	n, _ := strconv.Atoi(os.Getenv("REDISLAB_STARTS"))
	if n == 0 {
		testset.Release.Only(t)
		n = 3
	}
	for _, topology := range conformance.StartedTopologies() {
		var took []time.Duration
		for range n {
			began := time.Now()
			inproc.Simulate(t, topology, func(*testing.T, *lab.Lab) {})
			took = append(took, time.Since(began))
		}
		median, high := conformance.Percentiles(took)
		t.Logf("%-12s %6.1f ms median %6.1f ms 95th percentile", topology.Name, median, high)
	}
}

// The settings of lab.Sentinel are those of the sentinels. Whoever gives it a node's directive learns where that belongs.
func TestNodeDirectiveForSentinels(t *testing.T) {
	l, err := lab.Start(t.Context(), lab.Sentinel(1, 0, lab.Set("maxmemory", "10mb")), inproc.New())
	if err == nil {
		l.Close()
	}
	if err == nil || !strings.Contains(err.Error(), ".With(lab.Set(") {
		t.Errorf("the error is %v, want an error containing %q", err, ".With(lab.Set(")
	}
}
