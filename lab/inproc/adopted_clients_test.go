package inproc_test

import (
	"context"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
	"redislab/node/testkit/testset"
)

type wrappedClient struct{ redis.UniversalClient }

func defaultFailoverOptions(l *lab.Lab) *redis.FailoverOptions {
	return &redis.FailoverOptions{
		MasterName: lab.MyMaster, SentinelAddrs: l.AllSentinelAddrs(), Dialer: l.Dialer("client"),
	}
}

// newClientOfKind returns a client with default options.
func newClientOfKind(l *lab.Lab, kind string) redis.UniversalClient {
	if inner, ok := strings.CutPrefix(kind, "wrapped-"); ok {
		return &wrappedClient{newClientOfKind(l, inner)}
	}
	o, addrs := defaultFailoverOptions(l), lists.Map(l.Nodes(), (*lab.Node).Addr)
	switch kind {
	case "plain":
		return redis.NewClient(&redis.Options{Addr: addrs[0], Dialer: o.Dialer})
	case "ring":
		return redis.NewRing(&redis.RingOptions{Addrs: map[string]string{"a": addrs[0]}, Dialer: o.Dialer})
	case "cluster":
		return redis.NewClusterClient(&redis.ClusterOptions{Addrs: addrs, Dialer: o.Dialer})
	case "universal":
		return redis.NewUniversalClient(&redis.UniversalOptions{
			MasterName: o.MasterName, Addrs: o.SentinelAddrs, Dialer: o.Dialer, ReadTimeout: 500 * time.Millisecond,
		})
	case "min-idle": // it dials before Adopt
		o.MinIdleConns = 3
	case "failover-cluster":
		o.RouteByLatency = true
		return redis.NewFailoverClusterClient(o)
	}
	o.ReplicaOnly = kind == "replica-only"
	return redis.NewFailoverClient(o)
}

// play runs commands and pauses, which are separated by "; ". It skips those about sentinels if the lab has none.
func play(t *testing.T, l *lab.Lab, lines string) {
	t.Helper()
	for line := range strings.SplitSeq(lines, "; ") {
		if pause, err := time.ParseDuration(line); err == nil {
			time.Sleep(pause)
		} else if len(l.Sentinels()) > 0 || !strings.Contains(line, "sentinel") {
			_, err := l.Exec(t.Context(), line)
			testkit.Must(t, err)
		}
	}
}

// A case that fails stops the clock, and the watchdog ends the tests.
func TestAdoptedClientsUnderFaults(t *testing.T) {
	kinds := []string{
		"failover", "wrapped-failover-cluster", "cluster", "plain", "ring", "universal", "replica-only",
		"failover-cluster", "wrapped-failover", "wrapped-cluster", "min-idle",
	}
	links := map[string]string{
		"fast": "0s", "1ms": "delay client * 1ms", "700ms": "delay client * 700ms", "lossy": "drop client * 0.3",
		"one-frozen": "pause sentinel-3",
	}
	faults := map[string]string{
		"restart":   "kill node-1; kill sentinel-1; kill sentinel-2; 1s; restart node-1; restart sentinel-1",
		"kill":      "kill node-1; kill sentinel-1",
		"stop":      "stop node-1",
		"freeze":    "pause node-1; pause sentinel-1",
		"mixed":     "kill node-1; pause sentinel-1; pause sentinel-2",
		"power-off": "power-off node-1; power-off sentinel-2",
		"isolate":   "isolate node-1",
		"cut":       "cut client *; kill node-1; 9s; heal",
		"one-way":   "kill node-1; cut-one-way sentinel-1 client; cut-one-way node-2 client",
		"new-ip":    "new-ip node-1; new-ip sentinel-1",
		"replies":   "lose-reply node-1 get; fill-memory node-1; bandwidth client * 1kb",
	}
	var cases [][]string
	for _, kind := range kinds {
		for _, link := range slices.Sorted(maps.Keys(links)) {
			for _, fault := range slices.Sorted(maps.Keys(faults)) {
				cases = append(cases, []string{kind, link, fault})
			}
		}
	}
	for _, c := range testset.Sample(47, cases) {
		t.Run(strings.Join(c, ","), func(t *testing.T) { useAdoptedClient(t, c[0], links[c[1]], faults[c[2]]) })
	}
}

func useAdoptedClient(t *testing.T, kind, atStart, faults string) {
	text := "sentinel down-after-milliseconds=2000"
	switch strings.TrimPrefix(kind, "wrapped-") {
	case "plain", "ring":
		text = "one-to-one"
	case "cluster":
		text = "cluster cluster-node-timeout=4000"
	}
	topology, err := lab.ParseTopology(text)
	testkit.Must(t, err)
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
		c := newClientOfKind(l, kind)
		l.Adopt(c)
		play(t, l, "1ms; "+atStart)
		ctx, stop := context.WithCancel(t.Context())
		var users sync.WaitGroup
		defer users.Wait()
		defer stop()
		users.Go(func() {
			sub := c.Subscribe(ctx, "b")
			defer func() { _ = sub.Close() }()
			sub.Channel()
			<-ctx.Done()
		})
		for i, key := range []string{"a", "b", "b", "b"} {
			users.Go(func() {
				time.Sleep(time.Duration(i/2) * time.Millisecond) // so that handshakes overlap
				for ; ctx.Err() == nil; time.Sleep(500 * time.Millisecond) {
					c.Get(ctx, key)
				}
			})
		}
		play(t, l, "15s; "+faults+"; 30s") // the subscriber's health check is due at the same instant
	})
}

func TestAdoptedClientChangesSentinelsBehindSlowLinks(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(3, 2), func(t *testing.T, l *lab.Lab) {
		c := newClientOfKind(l, "failover")
		l.Adopt(c)
		l.Adopt(wrappedClient{c}) // twice does no harm
		play(t, l, "delay client * 1ms")
		for _, n := range l.Sentinels() {
			play(t, l, "kill "+n.ID()+"; kill node-1; restart node-1; 1s")
			for c.Ping(t.Context()).Err() != nil {
				time.Sleep(time.Second)
			}
			play(t, l, "restart "+n.ID())
		}
	})
}

func TestAdoptedSubscriberReconnects(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(3, 1), func(t *testing.T, l *lab.Lab) {
		c := newClientOfKind(l, "failover")
		l.Adopt(c)
		sub := c.Subscribe(t.Context(), "news")
		defer func() { _ = sub.Close() }()
		sub.Channel()
		admin := l.Master(t).Client(func(o *redis.Options) { o.Dialer = l.Dialer("client-admin") })
		subscribersAfter := func(pause string) int64 {
			play(t, l, pause)
			return admin.Publish(t.Context(), "news", 1).Val()
		}
		play(t, l, "1s")
		admin.ClientKillByFilter(t.Context(), "type", "pubsub")
		testkit.Equal(t, "subscribers with fast sentinels", subscribersAfter("1ms"), 1)

		for _, n := range l.Sentinels() {
			play(t, l, "delay client "+n.ID()+" 2s")
		}
		admin.ClientKillByFilter(t.Context(), "type", "pubsub")
		testkit.Equal(t, "subscribers before a slow sentinel answers", subscribersAfter("1900ms"), 0)
		testkit.Equal(t, "subscribers afterwards", subscribersAfter("2300ms"), 1)
	})
}

func TestFaultDuringASubscribersHandshake(t *testing.T) {
	for fault, repair := range map[string]string{"cut-one-way node-1 client": "heal", "pause node-1": "resume node-1"} {
		inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
			var dials atomic.Int32
			dial := func(ctx context.Context, _, addr string) (net.Conn, error) {
				conn, err := l.Parts().Clients.Dial(ctx, "client", addr)
				if dials.Add(1) == 2 {
					play(t, l, fault)
				}
				return conn, err
			}
			admin := l.Master(t).Client()
			c := redis.NewClient(&redis.Options{Addr: l.Master(t).Addr(), Dialer: dial})
			l.Adopt(c)
			sub := c.Subscribe(t.Context(), "news")
			defer func() { _ = sub.Close() }()
			sub.Channel()
			play(t, l, "1s")
			admin.ClientKillByFilter(t.Context(), "type", "pubsub")
			play(t, l, "20s; "+repair+"; 1s")
			testkit.Equal(t, "subscribers after "+repair, admin.Publish(t.Context(), "news", 1).Val(), 1)
		})
	}
}

func TestReplayKeepsASentinelSilent(t *testing.T) {
	file := filepath.Join(t.TempDir(), "frozen.txt")
	scenario := "topology sentinel down-after-milliseconds=2000\n3s pause sentinel-1\n3s pause node-1\n"
	testkit.Must(t, os.WriteFile(file, []byte(scenario), 0o600))
	inproc.Replay(t, file, func(t *testing.T, l *lab.Lab) {
		c := newClientOfKind(l, "failover")
		l.Adopt(c)
		testkit.Must(t, c.Set(t.Context(), "k", 1, 0).Err())
		time.Sleep(5 * time.Second)
		l.WaitRecovered(t)
		if c.Set(t.Context(), "k", 2, 0).Err() == nil {
			t.Error("the write has worked, want go-redis to be stuck on the frozen sentinel")
		}
	})
}
