package lifecycle

import (
	"errors"
	"testing"

	"redislab/lab/backend"
	"redislab/lab/view"
)

var errCrash = errors.New("crash")

func launch(p *Process) (isFresh bool) {
	_, isFresh = p.BeginLaunch()
	p.Launched(nil)
	return isFresh
}

func TestExit(t *testing.T) {
	stop := func(p *Process, result error) {
		if err := p.End(view.StateStopped, func(backend.Instance) error { return result }); !errors.Is(err, result) {
			t.Errorf("End = %v, want %v", err, result)
		}
	}
	for _, c := range []struct {
		name         string
		before       func(*Process)
		err          error
		isUnexpected bool
		want         view.NodeState
	}{
		{"shutdown", func(*Process) {}, nil, true, view.StateStopped},
		{"crash", func(*Process) {}, errCrash, true, view.StateKilled},
		{"after a stop", func(p *Process) { stop(p, nil) }, errCrash, false, view.StateStopped},
		{"after a failed stop", func(p *Process) { stop(p, errCrash) }, errCrash, true, view.StateKilled},
		{"of an older instance", func(p *Process) { p.Reset(); launch(p) }, errCrash, false, view.StateUp},
	} {
		p := New()
		launch(p)
		c.before(p)
		if got := p.Exited(1, c.err); got != c.isUnexpected || p.Status().State != c.want {
			t.Errorf("%s: unexpected = %v, state = %s, want %v, %s", c.name, got, p.Status().State, c.isUnexpected, c.want)
		}
	}
}

func TestExitDuringEndIsExpected(t *testing.T) {
	p := New()
	launch(p)
	p.Lock()
	defer p.Unlock()
	_ = p.End(view.StateKilled, func(backend.Instance) error {
		if p.Exited(1, errCrash) {
			t.Error("the exit counts as unexpected")
		}
		return nil
	})
}

func TestResumeDoesNotReviveEndedNode(t *testing.T) {
	p := New()
	launch(p)
	p.SetPaused(true)
	if got := p.Status().State; got != view.StatePaused {
		t.Errorf("state = %s, want paused", got)
	}
	p.Exited(1, errCrash)
	p.SetPaused(false)
	if got := p.Status().State; got != view.StateKilled {
		t.Errorf("state = %s, want killed", got)
	}
}

func TestLaunchCounts(t *testing.T) {
	p := New()
	check := func(wantFresh bool, wantRestarts int) {
		t.Helper()
		if got := launch(p); got != wantFresh || p.Restarts() != wantRestarts {
			t.Errorf("fresh = %v, restarts = %d, want %v, %d", got, p.Restarts(), wantFresh, wantRestarts)
		}
	}
	check(true, 0)
	check(false, 1)
	p.LaunchFailed(3)
	check(false, 3)
	p.Reset()
	check(true, 0)
	p = New()
	p.MarkLaunchedBefore()
	check(false, 1)
}
