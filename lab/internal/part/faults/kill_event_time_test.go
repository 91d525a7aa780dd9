package faults_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/lab/view"
)

// slowKillBackend takes some time to report that a node is dead, like a container engine.
type slowKillBackend struct {
	backend.Backend
	killRequestedAt chan time.Time
}

func (e slowKillBackend) Launch(ctx context.Context, spec backend.LaunchSpec) (backend.Instance, error) {
	i, err := e.Backend.Launch(ctx, spec)
	return slowKillInstance{i, e.killRequestedAt}, err
}

type slowKillInstance struct {
	backend.Instance
	killRequestedAt chan time.Time
}

func (i slowKillInstance) Kill() error {
	i.killRequestedAt <- time.Now()
	return i.Instance.Kill()
}

// TestKillEventHasTimeOfRequest checks that the event of a kill has the time of the request. With the time of the engine's answer, elections would
// seem to come before their timeout.
func TestKillEventHasTimeOfRequest(t *testing.T) {
	e := slowKillBackend{inproc.New(), make(chan time.Time, 1)}
	l := lab.Run(t, lab.Single(), e)
	if err := l.Nodes()[0].Kill(); err != nil {
		t.Fatal(err)
	}
	events := l.Events()
	at := slices.IndexFunc(events, func(e view.Event) bool { return e.Kind == view.EventKilled })
	if at < 0 || events[at].At.After(<-e.killRequestedAt) {
		t.Errorf("the node was killed later than asked: %v, want a kill event no later than the request", events)
	}
}
