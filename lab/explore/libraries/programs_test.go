package libraries

import (
	"context"
	"fmt"
	"os"
	"sync"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/check"
	"redislab/lab/explore"
	"redislab/lab/inproc"
	"redislab/lab/say"
)

func singleTopology() lab.Topology { return lab.Single().With(durable...) }

func clusterTopology() lab.Topology {
	return lab.Cluster(3, 1, lab.Set("cluster-node-timeout", "2000")).With(durable...)
}

// survives expects a correct program to finish 100 schedules without a failure or a stall. REDISLAB_SEED and REDISLAB_SCHEDULES try others.
func survives(t *testing.T, topology lab.Topology, body func(*testing.T, *lab.Lab)) {
	t.Helper()
	var opts []explore.Option
	if os.Getenv("REDISLAB_SEED") == "" {
		opts = append(opts, explore.Seed(1))
	}
	if os.Getenv("REDISLAB_SCHEDULES") == "" {
		opts = append(opts, explore.Schedules(100))
	}
	r := inproc.Search(t, topology, body, opts...)
	switch {
	case r.Failure != nil:
		t.Errorf("got a failure after %s, want none:\n%s", r.Summary(), r.Failure.In(say.En))
	case r.Stalled > 0:
		t.Errorf("got %d stalls in %s, want none. In the first, %s", r.Stalled, r.Summary(), r.Stall)
	case r.Tried < r.Wanted:
		t.Errorf("got %s, want all of them", r.Summary())
	default:
		t.Log(r.Summary())
	}
}

// store is what the programs need from a client.
type store struct {
	// put writes a key. It returns nil only if the master and the given number of replicas have the key.
	put func(ctx context.Context, key string, replicas int) error
	has func(ctx context.Context, key string) (bool, error)
}

// replicasPerMaster returns how many replicas must confirm a write, so that it survives a failover.
func replicasPerMaster(l *lab.Lab) int {
	switch {
	case len(l.Sentinels()) > 0:
		return 2
	case l.Nodes()[0].Spec().Cluster:
		return 1
	}
	return 0
}

// confirmed turns the reply to WAIT into an error, unless enough replicas have the write.
func confirmed(got int64, err error, want int) error {
	if err == nil && got < int64(want) {
		return fmt.Errorf("only %d of %d replicas have the write", got, want)
	}
	return err
}

// placeOrders has three goroutines write through one client. No acknowledged order may be lost, and the client must work again after the faults.
func placeOrders(t *testing.T, l *lab.Lab, s store) {
	h, replicas := check.New(t), replicasPerMaster(l)
	put := func(id string) error {
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		return s.put(ctx, id, replicas)
	}
	var writers sync.WaitGroup
	for writer := range 3 {
		writers.Go(func() {
			for i := range 20 {
				if id := fmt.Sprint("order:", writer, "-", i); put(id) == nil {
					h.Acked(id)
				}
				time.Sleep(250 * time.Millisecond)
			}
		})
	}
	writers.Wait()
	l.Settle(t)
	mustRecover(t, "writing", func() error { return put("order:last") })
	h.NoneLost(func(id string) (found bool, err error) {
		err = retry(func() (err error) {
			found, err = s.has(t.Context(), id)
			return err
		})
		return found, err
	})
}

// retry repeats an operation for two minutes at most, until it succeeds. A client may need that long to notice a dead connection or a new master.
func retry(operation func() error) error {
	for end := time.Now().Add(2 * time.Minute); ; time.Sleep(time.Second) {
		if err := operation(); err == nil || time.Now().After(end) {
			return err
		}
	}
}

// mustRecover fails the test unless an operation succeeds soon. Call it after Settle.
func mustRecover(t *testing.T, what string, operation func() error) {
	t.Helper()
	if err := retry(operation); err != nil {
		t.Fatalf("%s after the last repair: got %v, want no error", what, err)
	}
}

// connect repeats open until it succeeds, as a supervisor restarts a service that can't reach Redis.
func connect[T any](open func() (T, error)) T {
	for {
		if c, err := open(); err == nil {
			return c
		}
		time.Sleep(time.Second)
	}
}
