package wiretest

import (
	"context"
	"fmt"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/node/testkit/testset"
)

// trafficGenerator is a client that keeps writing and reading through go-redis's cluster client while the cluster changes.
type trafficGenerator struct {
	t      testing.TB
	c      *redis.ClusterClient
	stop   context.CancelFunc
	done   sync.WaitGroup
	mu     sync.Mutex
	acked  map[string]int // the last acknowledged value of each key
	failed []error
}

const trafficWorkers, trafficKeys = 2, 40

func startTraffic(t testing.TB, members []*clusterMember) *trafficGenerator {
	t.Helper()
	c := redis.NewClusterClient(&redis.ClusterOptions{Addrs: []string{members[0].addr(), members[1].addr()}, MaxRedirects: 10, ReadTimeout: testTimeout})
	ctx, stop := context.WithCancel(t.Context())
	tr := &trafficGenerator{t: t, c: c, stop: stop, acked: map[string]int{}}
	for worker := range trafficWorkers {
		tr.done.Go(func() {
			for i := 0; ctx.Err() == nil; i++ {
				tr.write(ctx, fmt.Sprintf("worker%d:%d", worker, i%trafficKeys), i)
			}
		})
	}
	t.Cleanup(func() { stop(); tr.done.Wait(); c.Close() })
	return tr
}

func (tr *trafficGenerator) write(ctx context.Context, key string, value int) {
	err := tr.c.Set(ctx, key, value, 0).Err()
	if ctx.Err() != nil {
		return
	}
	tr.mu.Lock()
	defer tr.mu.Unlock()
	if err != nil {
		tr.failed = append(tr.failed, fmt.Errorf("SET %s: %w", key, err))
		return
	}
	tr.acked[key] = value
}

// awaitAllRewritten waits until every key was written again after a node was lost, so that no write from before is still being retried. It forgets all
// errors up to then.
func (tr *trafficGenerator) awaitAllRewritten() {
	tr.t.Helper()
	began := false
	await(tr.t, "the client goes on", func() error {
		tr.mu.Lock()
		defer tr.mu.Unlock()
		failed := tr.failed
		if !began || len(failed) > 0 {
			began, tr.failed = true, nil
			clear(tr.acked)
		}
		if len(tr.acked) < trafficWorkers*trafficKeys {
			return fmt.Errorf("%d keys written after the errors %v", len(tr.acked), failed)
		}
		return nil
	})
}

// checkNoWriteLost fails the test if a write has failed or was lost since the start or the last settle.
func (tr *trafficGenerator) checkNoWriteLost(what string) {
	tr.t.Helper()
	tr.mu.Lock()
	defer tr.mu.Unlock()
	for _, err := range tr.failed {
		tr.t.Errorf("%s: %v", what, err)
	}
	if len(tr.acked) == 0 {
		tr.t.Errorf("%s: nothing was written", what)
	}
	for key, value := range tr.acked {
		if got, err := tr.c.Get(tr.t.Context(), key).Int(); err != nil || got < value {
			tr.t.Errorf("%s: %s is %d (%v), but %d was acknowledged", what, key, got, err, value)
		}
	}
	tr.failed = nil
}

// runClusterCLI runs redis-cli --cluster, which must succeed and print want.
func runClusterCLI(t testing.TB, want string, args ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, testset.Peer(t, "redis-cli"), append([]string{"--cluster"}, args...)...)
	out, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(out), want) {
		t.Fatalf("redis-cli --cluster %s: %v; want %q in\n%s", strings.Join(args, " "), err, want, out)
	}
	return string(out)
}

// reshard moves slots from one member to another.
func reshard(t testing.TB, from, to *clusterMember, slots int) {
	t.Helper()
	runClusterCLI(t, "Moving slot", "reshard", from.addr(), "--cluster-from", from.id, "--cluster-to", to.id, "--cluster-slots", strconv.Itoa(slots), "--cluster-yes")
}
