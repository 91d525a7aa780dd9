// Package sweep tries every fault at every command of one operation. Tests call inproc.Sweep, and get the [Case] and
// the options from this package:
//
//	inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
//		rdb := redis.NewClient(&redis.Options{Addr: l.Master(t).Addr(), Dialer: c.Dialer()})
//		l.Adopt(rdb)
//		c.Run(func(ctx context.Context) error { return rdb.Incr(ctx, "visits").Err() })
//		if l.Master(t).Get("visits") == "2" {
//			t.Error("one visit was counted twice")
//		}
//	}, sweep.KeepGoing())
//
// The manual is lab/SWEEP.md.
package sweep

import (
	"testing"

	"redislab/lab"
	"redislab/lab/internal/caller"
	"redislab/lab/internal/simtime"
	"redislab/lab/say"
)

// Body sets up the data, calls [Case.Run] once, and checks what must hold afterwards.
type Body func(t *testing.T, l *lab.Lab, c *Case)

// sweeper runs the cases of one sweep.
type sweeper struct {
	settings
	newBackend func() lab.Backend
	topology   lab.Topology
	body       Body
}

// On implements inproc.Sweep. newBackend is called in each case's bubble, and returns a backend in simulated time.
func On(t *testing.T, newBackend func() lab.Backend, topology lab.Topology, body Body, opts ...Option) (r Report) {
	t.Helper()
	settings, err := newSettings(opts)
	if err != nil {
		t.Fatal(err)
	}
	s := sweeper{settings, newBackend, topology, body}
	defer simtime.PrepareCases(t)()
	r = s.runCases(t, s.plan(t))
	reason := r.whyNotJudged()
	if reason != "" {
		t.Errorf("%s%s", notJudged, reason)
	} else {
		t.Log(r)
	}
	return r
}

// notJudged begins the message about a sweep or a case that proves nothing.
const notJudged = "not judged: "

// plan runs the body without faults, and returns the cases. It ends the test if that run fails.
func (s sweeper) plan(t *testing.T) (strikes []strike) {
	t.Helper()
	calm := s.runWithoutFaults(t)
	var again []point
	if hasSeveralKeys(calm.commands) {
		again = s.runWithoutFaults(t).commands
	}
	for _, p := range identify(calm.commands, again) {
		for _, kind := range s.kinds() {
			if kind.fits(p, calm) {
				strikes = append(strikes, strike{p, kind})
			}
		}
	}
	return strikes
}

// runWithoutFaults uses no sub-test, so that it also runs if go test -run selects a single case.
func (s sweeper) runWithoutFaults(t *testing.T) (o outcome) {
	t.Helper()
	s.runCase(t, nil, &o)
	return o
}

func (s sweeper) runCases(t *testing.T, strikes []strike) (r Report) {
	t.Helper()
	r.Cases = map[Fault]int{}
	for _, next := range strikes {
		var o outcome
		passed := t.Run(next.name(), func(t *testing.T) {
			defer logRerun(t)
			s.runCase(t, &next, &o)
			if o.progress != struck {
				t.Skip(o.progress)
			}
		})
		r.add(next, o, passed)
		if !passed && !s.keepsGoing {
			break
		}
	}
	return r
}

// runCase runs the body in a new lab. A failure ends the goroutine, so the outcome is a parameter.
func (s sweeper) runCase(t *testing.T, at *strike, o *outcome) {
	t.Helper()
	o.progress = notReached
	simtime.Run(t, simtime.Case, 1, func(t *testing.T) {
		l := lab.Run(t, s.topology, s.newBackend(), s.labOptions...)
		c := newCase(t, l, s.settings, at)
		t.Cleanup(func() { *o = c.finish() })
		s.body(t, l, c)
	})
}

func logRerun(t *testing.T) {
	if t.Failed() {
		logPlain(t, "To run only this case: go test -run "+say.ShellWords(caller.TestPattern(t.Name())))
	}
}

// logPlain logs a line without a position in this package, which would mean nothing to the reader.
func logPlain(t *testing.T, text string) {
	_, _ = t.Output().Write([]byte(text + "\n")) // a test's output doesn't fail
}
