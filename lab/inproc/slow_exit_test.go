package inproc_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
)

// slowExitBackend reports a node's end a second after its connections have closed, as a container engine may.
type slowExitBackend struct{ *inproc.Backend }

type slowExitInstance struct {
	backend.Instance
	done chan struct{}
}

func (i slowExitInstance) Done() <-chan struct{} { return i.done }

func (b slowExitBackend) Launch(ctx context.Context, spec backend.LaunchSpec) (backend.Instance, error) {
	instance, err := b.Backend.Launch(ctx, spec)
	if err != nil {
		return nil, err
	}
	done := make(chan struct{})
	go func() {
		<-instance.Done()
		time.Sleep(time.Second)
		close(done)
	}()
	return slowExitInstance{instance, done}, nil
}

func TestANodeStartsRightAfterItsShutdown(t *testing.T) {
	for _, start := range []string{"redis-server node-1/redis.conf", "restart node-1"} {
		t.Run(start, func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				t.Cleanup(func() { time.Sleep(time.Second) }) // for the report of the last end
				l := lab.Run(struct{ testing.TB }{t}, lab.Single(), slowExitBackend{inproc.Sim()})
				for _, line := range []string{"redis-cli set k v", "redis-cli shutdown save", start} {
					if err := l.Do(t.Context(), line); err != nil {
						t.Fatalf("%s: %v", line, err)
					}
				}
				time.Sleep(2 * time.Second)
				n := l.MustNode("node-1")
				if got, err := n.Client().Get(t.Context(), "k").Result(); got != "v" || n.State() != lab.StateUp {
					t.Errorf("node-1 is %s and k = %q, %v; want it up with v", n.State(), got, err)
				}

				began := time.Now()
				out, _ := l.Exec(t.Context(), "redis-server node-1/redis.conf")
				if took := time.Since(began); !strings.Contains(out, "Address already in use") || took >= time.Second {
					t.Errorf("a second server printed %q after %s, want at once that the address is in use", out, took)
				}
			})
		})
	}
}
