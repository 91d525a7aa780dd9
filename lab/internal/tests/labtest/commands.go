// Package labtest has the steps that the tests of the lab's parts share: commands, scripts and moments.
package labtest

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"redislab/lab"
	"redislab/lab/commands"
	"redislab/node/testkit/testset"
)

// Main is the TestMain of those tests. It fails them if a goroutine leaks.
func Main(m *testing.M) {
	testset.OneThreadIfQuick()
	goleak.VerifyTestMain(testset.AwaitingProbes{M: m})
}

// TopologyOf parses a topology.
func TopologyOf(t *testing.T, text string) lab.Topology {
	t.Helper()
	topology, err := lab.ParseTopology(text)
	if err != nil {
		t.Fatal(err)
	}
	return topology
}

// DoAll runs commands, and fails the test at the first error.
func DoAll(t *testing.T, l *lab.Lab, lines ...string) {
	t.Helper()
	for _, line := range lines {
		if err := l.Do(t.Context(), line); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
	}
}

// ExecAll runs pairs of a line and a part of its output. For a failure, the output is followed by "status N" or "refused: " and the error.
func ExecAll(t *testing.T, l *lab.Lab, pairs ...string) {
	t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		got, err := l.Exec(t.Context(), pairs[i])
		if exit := new(commands.ExitError); errors.As(err, &exit) {
			got += fmt.Sprint(" status ", exit.Status)
		} else if err != nil {
			got += "refused: " + err.Error()
		}
		want := pairs[i+1]
		if !strings.Contains(got, want) || err != nil && !strings.Contains(want, "status ") && !strings.Contains(want, "refused: ") {
			t.Fatalf("%s: got %q, want %q", pairs[i], got, want)
		}
	}
}

// MasterOfKey returns the master of a key, with or without a cluster.
func MasterOfKey(t *testing.T, l *lab.Lab, key string) *lab.Node {
	if l.Topology().Nodes[0].Cluster {
		return l.MasterOf(t, key)
	}
	return l.Master(t)
}

// QuickSentinel is a topology whose failovers take a few seconds.
const QuickSentinel = "sentinel down-after-milliseconds=2000 failover-timeout=5000"
