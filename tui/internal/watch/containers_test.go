package watch_test

import (
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/tui/internal/watch"
)

// asContainers lists a lab's nodes as containers with published ports. The service of node-1 is redis-1.
func asContainers(l *lab.Lab, change func(*watch.Container)) watch.Options {
	return watch.Options{Containers: func(context.Context) (all []watch.Container, _ error) {
		for _, n := range l.Nodes() {
			service := strings.Replace(n.ID(), "node", "redis", 1)
			c := watch.Container{
				Addr: service + ":6379", Name: "shop-" + service, Endpoint: n.Addr(), Password: "hunter22",
				Aliases:  []watch.Alias{{Network: "shop", Addr: n.Addr()}},
				IsPaused: n.State() == view.StatePaused, HasStopped: n.State() == view.StateKilled,
			}
			change(&c)
			all = append(all, c)
		}
		return all, nil
	}}
}

func TestContainersAreNamedByService(t *testing.T) {
	topology := lab.Sentinel(3, 1, lab.Set("down-after-milliseconds", "2000"), lab.Set("failover-timeout", "5000"))
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
		w := startWatching(t, l, asContainers(l, func(*watch.Container) {}))
		defer w.Close()
		w.reports("redis-2:6379 is a replica of redis-1:6379, link up", "milestone quorum: .*`docker kill shop-redis-1`")
		w.settles(watch.Sentinels, "sentinel/failover")
		if got := w.shot.Hide("it is hunter22"); got != "it is (hidden)" {
			t.Errorf("Hide = %q, want the password hidden", got)
		}
		w.do("pause node-2").reports("problem suspended: redis-2:6379 is paused.*`docker unpause shop-redis-2`")
		w.do("resume node-2").reports("solved suspended", "milestone in-sync")
		w.do("kill node-1").reports("redis-1:6379 has stopped", "redis-2:6379 replaced redis-1:6379",
			"problem node-down: .*redis-1:6379")
		w.do("restart node-1").reports("milestone rejoined")
	}, lab.WithPassword("hunter22"))
}

// With Docker Desktop, only published ports can be reached.
func TestUnpublishedContainersAreNotDown(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 1), func(t *testing.T, l *lab.Lab) {
		w := startWatching(t, l, asContainers(l, func(c *watch.Container) {
			if c.Aliases[0].IsUnreachable = true; c.Name == "shop-redis-6" {
				c.Endpoint = ""
			}
		}))
		defer w.Close()
		w.reports("milestone slots-served", "question .*publishes no port")
		w.drawsOnce("not-collected", "unreachable-address")
	}, lab.WithPassword("hunter22"))
}

// A sentinel stops answering while it waits for the name of a dead container.
func TestSilentSentinelIsNoDeadMaster(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(1, 1), func(t *testing.T, l *lab.Lab) {
		w := startWatching(t, l, asContainers(l, func(c *watch.Container) { c.IsPaused = false }))
		defer w.Close()
		w.reports("milestone in-sync", "sentinel-1:6379 is a sentinel")
		w.do("kill node-1").do("pause sentinel-1")
		w.reports("problem stalled: sentinel-1:6379", "problem master-down: .*redis-1")
		for _, p := range w.shot.Groups[0].Problems {
			if p.Kind == "master-down" && !strings.Contains(p.Text.En, "redis-1") {
				t.Errorf("problem %q, want only redis-1 called a dead master", p.Text.En)
			}
		}
	}, lab.WithPassword("hunter22"))
}

func TestWebPortGetsOnePingAndNoPassword(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		requests := make(chan string, 100)
		o := watch.Options{Containers: func(context.Context) ([]watch.Container, error) {
			return []watch.Container{
				{Addr: "stack:6379", Endpoint: l.Nodes()[0].Addr(), Password: "hunter22", IsGuess: true},
				{Addr: "stack:8001", Endpoint: "web", Password: "hunter22", IsGuess: true},
			}, nil
		}}
		o.Connect.Dial = func(ctx context.Context, _, addr string) (net.Conn, error) {
			if addr != "web" {
				return l.Backend().Dial(ctx, lab.ClientEnd, addr)
			}
			near, far := net.Pipe()
			go func() { _, _ = io.WriteString(far, "HTTP/1.1 400 Bad Request\r\n") }()
			go func() {
				request, _ := io.ReadAll(far)
				requests <- string(request)
			}()
			return near, nil
		}
		w := watch.Start(t.Context(), o)
		defer w.Close()
		time.Sleep(15 * time.Second) // simulated
		groups := (<-w.Snapshots()).Groups
		if len(groups) != 1 || len(groups[0].Nodes) != 1 || !groups[0].IsJudged || len(groups[0].Problems) > 0 {
			t.Errorf("groups = %+v, want one healthy node", groups)
		}
		first := <-requests
		if first != "PING\r\n" || len(requests) > 0 {
			t.Errorf("the web server got %q and %d more requests, want one PING", first, len(requests))
		}
	}, lab.WithPassword("hunter22"))
}

func TestOneOfSeveralServersIsKilledAlone(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(3, 1), func(t *testing.T, l *lab.Lab) {
		w := startWatching(t, l, asContainers(l, func(c *watch.Container) { c.Name, c.IsGuess = "all", true }))
		defer w.Close()
		w.reports("milestone quorum: .*`docker exec all sh -c 'kill [1-9]")
	}, lab.WithPassword("hunter22"))
}

func TestEngineErrorIsReported(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		var isBack atomic.Bool
		w := startWatching(t, l, watch.Options{Containers: func(context.Context) ([]watch.Container, error) {
			if isBack.Load() {
				return nil, nil
			}
			return nil, errors.New("access denied")
		}})
		defer w.Close()
		w.reports("question engine-error: .*access denied")
		isBack.Store(true)
		w.reports("solved engine-error")
	})
}
