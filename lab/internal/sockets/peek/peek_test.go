// These tests need go-redis 9.24. They can't be in lab/inproc, whose tests are also built with older versions.
package peek_test

import (
	"context"
	"fmt"
	"net"
	"runtime"
	"sync"
	"testing"
	"time"
	"weak"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/explore"
	"redislab/lab/inproc"
	"redislab/lab/internal/clients/idle"
	"redislab/lab/internal/clients/tap"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/sweep"
)

type dialer = func(ctx context.Context, network, addr string) (net.Conn, error)

func withAndWithoutTLS(t *testing.T, topology lab.Topology, body func(*testing.T, lab.Topology)) {
	for _, topology.TLS = range []bool{false, true} {
		t.Run(fmt.Sprint("tls=", topology.TLS), func(t *testing.T) { body(t, topology) })
	}
}

func simulate(t *testing.T, topology lab.Topology, body func(*testing.T, *lab.Lab)) {
	withAndWithoutTLS(t, topology, func(t *testing.T, topology lab.Topology) { inproc.Simulate(t, topology, body) })
}

func cachingClient(l *lab.Lab, dial dialer) *redis.Client {
	c := redis.NewClient(&redis.Options{
		Addr: l.MustNode("node-1").Addr(), Dialer: dial, Protocol: 3,
		ClientSideCacheConfig: &redis.ClientSideCacheConfig{},
	})
	l.Adopt(c)
	return c
}

func writer(l *lab.Lab) *redis.Client {
	c := redis.NewClient(&redis.Options{Addr: l.MustNode("node-1").Addr(), Dialer: l.Dialer("client-writer")})
	l.Adopt(c)
	return c
}

func set(t *testing.T, c redis.Cmdable, key, value string) {
	t.Helper()
	if err := c.Set(t.Context(), key, value, 0).Err(); err != nil {
		t.Fatal(err)
	}
}

// expect reads a key after a simulated second.
func expect(t *testing.T, c redis.Cmdable, key, want string) {
	t.Helper()
	time.Sleep(time.Second)
	if got, err := c.Get(t.Context(), key).Result(); got != want {
		t.Errorf("GET %s = %q, %v; want %q", key, got, err, want)
	}
}

func TestCacheIsInvalidated(t *testing.T) {
	type config = redis.ClientSideCacheConfig
	for _, kind := range []struct {
		name      string
		topology  lab.Topology
		newClient func(*lab.Lab, *config) redis.UniversalClient
	}{
		{"plain", lab.Single(), func(l *lab.Lab, cache *config) redis.UniversalClient {
			return redis.NewClient(&redis.Options{
				Addr: l.Nodes()[0].Addr(), Dialer: l.Dialer("client"), Protocol: 3, ClientSideCacheConfig: cache,
			})
		}},
		{"cluster", lab.Cluster(3, 0), func(l *lab.Lab, cache *config) redis.UniversalClient {
			o := l.Parts().Clients.ClusterOptions("client")
			o.Protocol, o.ClientSideCacheConfig = 3, cache
			return redis.NewClusterClient(o)
		}},
		{"failover-cluster", lab.Sentinel(3, 1), func(l *lab.Lab, cache *config) redis.UniversalClient {
			o := l.FailoverOptions("client", lab.MyMaster)
			o.Protocol, o.ClientSideCacheConfig = 3, cache
			return redis.NewFailoverClusterClient(o)
		}},
	} {
		for _, isAdopted := range []bool{false, true} {
			t.Run(fmt.Sprint(kind.name, "/adopted=", isAdopted), func(t *testing.T) {
				simulate(t, kind.topology, func(t *testing.T, l *lab.Lab) {
					r, w := kind.newClient(l, &config{}), kind.newClient(l, nil)
					l.Adopt(w)
					if isAdopted {
						l.Adopt(r)
					} else {
						defer func() { _ = r.Close() }()
					}
					for _, value := range []string{"old", "new", "newest"} {
						set(t, w, "price", value)
						expect(t, r, "price", value)
					}
					testkit.Must(t, l.Cut("client", "*"))
					expect(t, r, "price", "newest") // only the cache can answer
					testkit.Must(t, l.Heal())
				})
			})
		}
	}
}

// Even after Close, go-redis cleans up such a client by reading its channel, from outside the bubble.
func TestCoalescingClientsSurviveACollection(t *testing.T) {
	var clients []weak.Pointer[redis.Client]
	simulate(t, lab.Cluster(1, 0), func(t *testing.T, l *lab.Lab) {
		o := &redis.UniversalOptions{
			Addrs: []string{l.Nodes()[0].Addr()}, Dialer: l.Dialer("client"), Protocol: 3,
			ClientSideCacheConfig: &redis.ClientSideCacheConfig{}, ClientSideCacheCoalesceMisses: true,
		}
		plain, cluster, w := redis.NewClient(o.Simple()), redis.NewClusterClient(o.Cluster()), writer(l)
		l.Adopt(plain)
		l.Adopt(cluster)
		clients = append(clients, weak.Make(plain))
		cluster.OnNewNode(func(node *redis.Client) { clients = append(clients, weak.Make(node)) })
		for _, value := range []string{"old", "new"} {
			set(t, w, "price", value)
			expect(t, plain, "price", value)
			expect(t, cluster, "price", value)
		}
	})
	runtime.GC()
	runtime.GC() // a sync.Pool keeps its items for one more cycle
	for _, c := range clients {
		if c.Value() == nil {
			t.Error("a client was collected, so its cleanup will crash the process")
		}
	}
}

// After the heal, TLS takes both invalidations from the socket in one read.
func TestInvalidationsWaitForTheLink(t *testing.T) {
	simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		r, w := cachingClient(l, l.Dialer("client-reader")), writer(l)
		for _, value := range []string{"old", "new"} {
			for _, key := range []string{"a", "b"} {
				set(t, w, key, value)
				expect(t, r, key, "old")
			}
			testkit.Must(t, l.Cut("client-reader", "node-1"))
		}
		testkit.Must(t, l.Heal())
		expect(t, r, "b", "new")
	})
}

func TestCacheNoticesAnEndedConnection(t *testing.T) {
	simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		r, w := cachingClient(l, l.Dialer("client")), writer(l)
		set(t, w, "price", "old")
		expect(t, r, "price", "old")
		w.ClientKillByFilter(t.Context(), "TYPE", "normal")
		set(t, w, "price", "new")
		expect(t, r, "price", "new")
	})
}

func TestPoolNoticesAnEndedConnectionOnlyWithoutTLS(t *testing.T) {
	simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		c := redis.NewClient(&redis.Options{Addr: l.Master(t).Addr(), Dialer: l.Dialer("client"), MaxRetries: -1})
		l.Adopt(c)
		set(t, c, "price", "old")
		writer(l).ClientKillByFilter(t.Context(), "TYPE", "normal")
		time.Sleep(time.Second)
		wantsError := l.TLSConfig() != nil || runtime.GOOS == "windows"
		if err := c.Ping(t.Context()).Err(); (err != nil) != wantsError {
			t.Errorf("PING: %v, want an error: %v", err, wantsError)
		}
	})
}

func TestCacheInASweep(t *testing.T) {
	withAndWithoutTLS(t, lab.Single(), func(t *testing.T, topology lab.Topology) {
		inproc.Sweep(t, topology, func(t *testing.T, l *lab.Lab, c *sweep.Case) {
			r, w := cachingClient(l, c.Dialer()), writer(l)
			set(t, w, "price", "old")
			_ = c.Run(func(ctx context.Context) error { return r.Get(ctx, "price").Err() })
			set(t, w, "price", "new")
			time.Sleep(time.Second)
			if r.Get(t.Context(), "price").Val() == "old" { // a client that has crashed reads nothing
				t.Error("the cache is stale")
			}
		})
	})
}

func TestBusyCacheInASearch(t *testing.T) {
	t.Chdir(t.TempDir())
	inproc.Explore(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		r, w := cachingClient(l, l.Dialer("client")), writer(l)
		var users sync.WaitGroup
		for range 4 {
			users.Go(func() {
				for i := range 20 {
					w.Set(t.Context(), "price", i, 0)
					r.Get(t.Context(), "price")
					time.Sleep(time.Second)
				}
			})
		}
		users.Wait()
		l.Settle(t)
		time.Sleep(5 * time.Second) // after many failed dials, a pool tries only once a second
		for _, value := range []string{"old", "new"} {
			set(t, w, "price", value)
			expect(t, r, "price", value)
		}
	}, explore.Schedules(10), explore.Seed(1))
}

func TestTappedCacheInRealTime(t *testing.T) {
	withAndWithoutTLS(t, lab.Single(), func(t *testing.T, topology lab.Topology) {
		idle.Watch(t) // which makes the lab tap its connections
		l := inproc.Run(t, topology)
		r, w := cachingClient(l, func(ctx context.Context, _, addr string) (net.Conn, error) {
			conn, err := l.Parts().Clients.Dial(ctx, "client", addr)
			if err != nil {
				return nil, err
			}
			return tap.On(conn, tap.Route{}), nil
		}), writer(l)
		for _, value := range []string{"old", "new"} {
			set(t, w, "price", value)
			for began := time.Now(); r.Get(t.Context(), "price").Val() != value; runtime.Gosched() {
				if time.Since(began) > time.Minute {
					t.Fatalf("the cache never got %q", value)
				}
			}
		}
	})
}
