package inproc_test

import (
	"context"
	"errors"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
)

// go-redis wraps the nil reply of a sentinel that does not know the master. That must not look like a key that is gone.
func TestMissingMasterIsNotALostWrite(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(1, 0), func(t *testing.T, l *lab.Lab) {
		ctx, ledger := t.Context(), l.Ledger()
		if _, err := ledger.Write(ctx, l.Master(t).Client(), "order"); err != nil {
			t.Fatal(err)
		}
		if err := ledger.Verify(ctx, l.FailoverClient("nobody")); lab.ErrorKind(err) != "no-sentinel" {
			t.Errorf("verifying without a master: %v, want error kind %q", err, "no-sentinel")
		}
		if r := ledger.Report(); r.Lost != 0 {
			t.Errorf("%d writes are reported as lost, want Lost = 0", r.Lost)
		}
		l.MustNode("sentinel-1").Kill()
		if err := l.FailoverClient(lab.MyMaster).Ping(ctx).Err(); lab.ErrorKind(err) != "no-sentinel" {
			t.Errorf("all sentinels are dead: %v has the kind %q, want error kind %q", err, lab.ErrorKind(err), "no-sentinel")
		}
	})
}

// go-redis dials without a limit of its own, and closing a FailoverClient waits for that.
func TestDialsTimeOut(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		if err := l.Cut(lab.ClientEnd, "node-1"); err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		conn, err := l.Dialer(lab.ClientEnd)(context.Background(), "tcp", l.MustNode("node-1").Addr())
		if err == nil {
			conn.Close()
		}
		if took := time.Since(began); lab.ErrorKind(err) != "timeout" || took != 5*time.Second {
			t.Errorf("after %s: %v; want error kind %q, took = 5s", took, err, "timeout")
		}
	})
}

// Tests in simulated time and in real time may make their clients at the same time.
func TestFailoverClientsInsideAndOutside(t *testing.T) {
	outside := inproc.Run(t, lab.Sentinel(1, 0))
	var inside, done atomic.Bool
	var made sync.WaitGroup
	made.Go(func() {
		for !inside.Load() {
			runtime.Gosched()
		}
		for range 3 { // each asks the name server
			outside.FailoverClient(lab.MyMaster).Close()
		}
		done.Store(true)
	})
	inproc.Simulate(t, lab.Sentinel(1, 0), func(_ *testing.T, l *lab.Lab) {
		for inside.Store(true); !done.Load(); {
			l.FailoverClient(lab.MyMaster).Close()
		}
	})
	made.Wait()
}

// closeSignalBackend is a backend that tells when its lab begins to close: the first thing that Close does is to heal the links.
type closeSignalBackend struct {
	*inproc.Backend
	backend.FaultPlane
	onClose func()
}

func (c *closeSignalBackend) Faults() backend.FaultPlane { return c }

func (c *closeSignalBackend) Heal() { c.onClose() }

// The nodes still run while the lab closes its clients. A failover client that got through to a sentinel then would leave goroutines behind.
func TestNoClientConnectsWhileTheLabCloses(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		sim := inproc.Sim()
		b := &closeSignalBackend{Backend: sim, FaultPlane: sim.Faults()}
		l := lab.Run(t, lab.Single(), b)
		var err error
		b.onClose = func() { _, err = l.Parts().Clients.Dial(t.Context(), lab.ClientEnd, l.MustNode("node-1").Addr()) }
		l.Close()
		if !errors.Is(err, lab.ErrClosed) {
			t.Errorf("got %v, want %v", err, lab.ErrClosed)
		}
	})
}
