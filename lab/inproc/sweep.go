package inproc

import (
	"testing"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/sweep"
)

// Sweep tries every fault at every command of one operation. It runs body as [Simulate] does: first without faults,
// and then once for each command and each fault that fits it. Each case is a sub-test with a lab of its own.
//
//	inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
//		rdb := redis.NewClient(&redis.Options{Addr: l.Master(t).Addr()})
//		l.Adopt(rdb)
//		rdb.Set(t.Context(), "points", 100, 0)
//		err := c.Run(func(ctx context.Context) error { return redeem(ctx, rdb, 30) })
//		if err == nil {
//			l.Master(t).Check(t, "points", "70")
//		}
//	}, sweep.WithExpiryAndCancel())
//
// The test fails at the first case that fails or can't be judged. It must not be parallel, unless the option
// sweep.InRealTime chooses another backend. The manual is lab/docs/SWEEP.md.
func Sweep(t *testing.T, topology lab.Topology, body sweep.Body, opts ...sweep.Option) sweep.Report {
	t.Helper()
	newBackend := func() backend.Backend {
		b := Sim()
		b.isStaggered = true
		return b
	}
	return sweep.On(t, newBackend, topology, body, opts...)
}

// Open returns [New]'s backend, in the form that sweep.InRealTime takes.
func Open() (*Backend, error) { return New(), nil }
