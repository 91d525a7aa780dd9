package inproc_test

import (
	"runtime"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

func TestBusLinksNeedNoGoroutines(t *testing.T) {
	const masters, maxPerNode = 16, 12 // each node has 30 ends of bus links
	before := runtime.NumGoroutine()
	inproc.Simulate(t, lab.Cluster(masters, 0), func(t *testing.T, _ *lab.Lab) {
		time.Sleep(time.Second)
		if perNode := (runtime.NumGoroutine() - before) / masters; perNode > maxPerNode {
			t.Errorf("%d goroutines per node, want at most %d", perNode, maxPerNode)
		}
	})
}

func TestLoadOfLargeClusterFindsTheNewMaster(t *testing.T) {
	testset.All.Only(t)
	inproc.Simulate(t, lab.Cluster(16, 1, lab.Set("cluster-node-timeout", "2000"), lab.Set("cluster-require-full-coverage", "no")), func(t *testing.T, l *lab.Lab) {
		if err := l.Load(lab.LoadWrites, commands.ScenarioWritesPerSecond); err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * time.Second)
		l.MustNode("node-1").Kill()
		time.Sleep(12 * time.Second)
		if s := l.WriteLoad(); s.Failing > 0 || s.Longest < 2*time.Second || s.Longest > 8*time.Second {
			t.Errorf("%d shards still fail, and the longest outage took %s; want none, and 2 to 8 s", s.Failing, s.Longest)
		}
	})
}

// The memory is the whole process's, so the figure is exact only if the test runs alone.
func TestClusterOf200NodesFailsOverWithin2GB(t *testing.T) {
	testset.Release.Only(t)
	inproc.Simulate(t, lab.Cluster(100, 1), func(t *testing.T, l *lab.Lab) {
		if err := l.Load(lab.LoadWrites, commands.ScenarioWritesPerSecond); err != nil {
			t.Fatal(err)
		}
		old := l.MasterOf(t, "key")
		old.Kill()
		time.Sleep(30 * time.Second)
		if _, err := l.WaitMasterOf(t.Context(), "key", old); err != nil {
			t.Fatal(err)
		}
		runtime.GC()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		need := 2 * (m.HeapAlloc + m.StackInuse) // with the default GOGC, the process takes twice what is live
		if t.Logf("%d MB", need/1e6); need > 2e9 {
			t.Errorf("the lab needs %d MB, want at most 2000", need/1e6)
		}
	})
}
