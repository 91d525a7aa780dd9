package clients_test

import (
	"bytes"
	"math/rand/v2"
	"runtime"
	"testing"
	"testing/synctest"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/node/base/sparse"
)

// A seeded cluster starts at one instant of simulated time, so whatever a link needs while it connects, all links need at once.
func TestSimulatedClusterStartsInLittleMemory(t *testing.T) {
	const nodes, maxGoroutinesPerNode, maxKBPerNode = 24, 12, 620
	inproc.Repeat(t, 1, func(t *testing.T, b *inproc.Backend) {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		others := runtime.NumGoroutine()
		l, err := lab.Start(t.Context(), lab.Cluster(nodes, 0), b)
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		synctest.Wait()
		if got := (runtime.NumGoroutine() - others) / nodes; got > maxGoroutinesPerNode {
			t.Errorf("%d goroutines per node while the links connect, want at most %d", got, maxGoroutinesPerNode)
		}
		if err := l.WaitReady(t.Context()); err != nil {
			t.Fatal(err)
		}
		runtime.ReadMemStats(&after)
		if got := (after.TotalAlloc - before.TotalAlloc) / nodes >> 10; got > maxKBPerNode {
			t.Errorf("the start allocated %d KB per node, want at most %d", got, maxKBPerNode)
		}
	})
}

func TestSparseQueueReturnsWhatWasWritten(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var q sparse.Queue
	var want bytes.Buffer
	for i := range 500 {
		p := make([]byte, r.IntN([]int{20, 500, 3_000, 3_000, 140_000}[i%5]))
		for range r.IntN(len(p)/16+2) * min(len(p), i%3) {
			p[r.IntN(len(p))] = byte(i)
		}
		if want.Write(p); i%4 == 0 {
			q.WritePlain(p)
		} else {
			q.WriteSparse(p)
		}
		for range r.IntN(4) {
			got := bytes.Repeat([]byte{1}, r.IntN(want.Len()+9))
			next := want.Next(len(got))
			if n := q.Take(got); !bytes.Equal(got[:n], next) || q.Len() != want.Len() {
				t.Fatalf("after write %d: took %d bytes and left %d; want the %d oldest, and %d left", i, n, q.Len(), len(next), want.Len())
			}
		}
	}
	q = sparse.Queue{}
	if q.WriteSparse(append(make([]byte, 2048), 1)); q.Cap() > 64 {
		t.Errorf("2048 zeros and a one take %d bytes, want at most 64", q.Cap())
	}
}
