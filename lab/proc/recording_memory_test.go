package proc_test

import (
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/message"
	"redislab/lab/proc"
	"redislab/node/testkit/testset"
)

// The servers are processes, so this process's heap has little but the recording.
func TestRecordingIsBoundedUnderLoadAndAFullSync(t *testing.T) {
	testset.Release.Only(t)
	benchmark := testset.Peer(t, "redis-benchmark")
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	b, err := proc.Redis()
	must(err)
	l := lab.Run(t, lab.OneToMany(1).With(lab.Set("rdbcompression", "no")), b, lab.RecordMessages())
	var log message.Log
	_, err = l.HearMessages(&log)
	must(err)
	host, port, _ := strings.Cut(l.MustNode("node-1").Addr(), ":")
	peakGrowth := watchHeap()

	args := strings.Fields("-t set -n 200000 -r 100000000 -d 512 -P 16 -c 4 -q -h " + host + " -p " + port)
	must(exec.CommandContext(t.Context(), benchmark, args...).Run())
	replica := l.MustNode("node-2")
	must(replica.Do(t.Context(), "REPLICAOF", "NO", "ONE").Err())
	must(replica.Do(t.Context(), "REPLICAOF", host, port).Err())
	must(l.WaitReady(t.Context()))

	growth, batch, snapshot := peakGrowth(), log.Take(), 0
	for _, line := range batch.Lines {
		if line.Kind == message.Snapshot {
			snapshot = line.Size
		}
	}
	t.Logf("%d writes, a snapshot of %d MB; the heap grew by %d KB", batch.Unlisted, snapshot>>20, growth>>10)
	if snapshot < 100<<20 || growth > 10<<20 {
		t.Error("want a snapshot of at least 100 MB, and at most 10 MB of growth")
	}
}

// watchHeap samples the live heap until the function that it returns is called.
func watchHeap() (peakGrowth func() uint64) {
	live := func() uint64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return stats.HeapAlloc
	}
	before, result := live(), make(chan uint64)
	go func() {
		for peak := before; ; peak = max(peak, live()) {
			select {
			case result <- peak - before:
				return
			case <-time.After(20 * time.Millisecond):
			}
		}
	}()
	return func() uint64 { return <-result }
}
