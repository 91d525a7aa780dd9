package lab_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
)

// slowEngine takes some time to report that a node is dead, like a container engine.
type slowEngine struct {
	lab.Backend
	asked chan time.Time
}

func (e slowEngine) Launch(ctx context.Context, spec lab.LaunchSpec) (lab.Instance, error) {
	i, err := e.Backend.Launch(ctx, spec)
	return slowInstance{i, e.asked}, err
}

type slowInstance struct {
	lab.Instance
	asked chan time.Time
}

func (i slowInstance) Kill() error {
	i.asked <- time.Now()
	return i.Instance.Kill()
}

// TestKillEventHasTimeOfRequest checks that the event of a kill has the time of the request. With the time of the engine's answer, elections would
// seem to come before their timeout.
func TestKillEventHasTimeOfRequest(t *testing.T) {
	e := slowEngine{inproc.New(), make(chan time.Time, 1)}
	l := lab.Run(t, lab.Single(), e)
	if err := l.Nodes()[0].Kill(); err != nil {
		t.Fatal(err)
	}
	events := l.Events()
	at := slices.IndexFunc(events, func(e lab.Event) bool { return e.Kind == lab.EventKilled })
	if at < 0 || events[at].At.After(<-e.asked) {
		t.Errorf("the node was killed later than asked: %v, want a kill event no later than the request", events)
	}
}
