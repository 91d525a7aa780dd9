package inproc_test

import (
	"context"
	"crypto/tls"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/sweep"
)

// isOldestClient is true under make module, which runs these tests with the oldest go-redis that the lab allows.
var isOldestClient = redis.Version() == "9.7.0"

// dialCounter is a hook of the client's own.
type dialCounter struct{ dials *int }

func (h dialCounter) DialHook(next redis.DialHook) redis.DialHook {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		*h.dials++
		return next(ctx, network, addr)
	}
}

func (dialCounter) ProcessHook(next redis.ProcessHook) redis.ProcessHook { return next }

func (dialCounter) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func TestAdoptConnectsAClientAndKeepsItsHooksAndTimeout(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		n, before, after := l.Master(t), 0, 0
		c := redis.NewClient(&redis.Options{Addr: n.Addr(), DialTimeout: 8 * time.Second})
		c.AddHook(dialCounter{&before})
		l.Adopt(c)
		c.AddHook(dialCounter{&after})
		testkit.Must(t, c.Ping(t.Context()).Err())
		testkit.Equal(t, "dials that the hooks have seen", []int{before, after}, []int{1, 1})

		testkit.Must(t, l.Cut(lab.ClientEnd, n.ID()))
		began := time.Now()
		_, err := c.Options().Dialer(t.Context(), "tcp", n.Addr())
		testkit.Match(t, "error", err, "dial tcp …: i/o timeout")
		testkit.Equal(t, "the dial's time", time.Since(began), 8*time.Second)
	}, lab.Strict())
}

func TestAdoptConnectsARingsOldAndNewShards(t *testing.T) {
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		ring := redis.NewRing(&redis.RingOptions{Addrs: map[string]string{"a": l.MustNode("node-1").Addr()}})
		l.Adopt(ring)
		testkit.Must(t, ring.Set(t.Context(), "k", 1, 0).Err())
		ring.SetAddrs(map[string]string{"b": l.MustNode("node-2").Addr()})
		testkit.Match(t, "error", ring.Set(t.Context(), "k", 1, 0).Err(), "READONLY …")
	})
}

func TestClusterClientWithoutADialerLeavesADeadMaster(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 1, lab.Set("cluster-node-timeout", "1000")), func(t *testing.T, l *lab.Lab) {
		c := redis.NewClusterClient(&redis.ClusterOptions{Addrs: []string{l.MustNode("node-1").Addr()}})
		l.Adopt(c)
		testkit.Must(t, c.Set(t.Context(), "k", 1, 0).Err())
		old := l.MasterOf(t, "k")
		testkit.Must(t, old.Kill())
		_, err := l.WaitMasterOf(t.Context(), "k", old)
		testkit.Must(t, err)
		for began := time.Now(); c.Set(t.Context(), "k", 2, 0).Err() != nil; time.Sleep(100 * time.Millisecond) {
			if time.Since(began) > 10*time.Second {
				t.Fatal("the client still dials the dead master")
			}
		}
	})
}

func TestAdoptedClientUsesItsOwnTLSConfig(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		ping := func(config *tls.Config) error {
			c := redis.NewClient(&redis.Options{Addr: l.Master(t).Addr(), TLSConfig: config, MaxRetries: -1})
			l.Adopt(c)
			return c.Ping(t.Context()).Err()
		}
		right, wrong := l.TLSConfig(), l.TLSConfig()
		right.ServerName, wrong.ServerName = "", "shop.invalid"
		testkit.Must(t, ping(right))
		testkit.Match(t, "with another name", ping(wrong), "tls: failed to verify certificate: …")
		testkit.Equal(t, "it works without TLS", ping(nil) == nil, false)
	}, lab.WithTLS())
}

func TestKeepAliveEndsABlockedReadOfAnAdoptedClient(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		n := l.Master(t)
		c := redis.NewClient(&redis.Options{Addr: n.Addr(), MaxRetries: -1})
		l.Adopt(c)
		time.AfterFunc(time.Second, func() { testkit.Must(t, n.PowerOff()) })
		began := time.Now()
		err := c.BLPop(t.Context(), time.Hour, "jobs").Err()
		// Only one read gets the kernel's timeout. Newer clients spend it on looking for push messages, and then get EOF.
		kind, wait := "closed", 30*time.Second+3*5*time.Second
		if isOldestClient {
			kind, wait = "timeout", 5*time.Minute+9*15*time.Second
		}
		testkit.Equal(t, "error", lab.ErrorKind(err), kind)
		testkit.Equal(t, "the wait", time.Since(began), wait)
	})
}

func TestSweepStrikesAClientWithoutADialer(t *testing.T) {
	var counts []string
	hasDied := false
	inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb := redis.NewClient(&redis.Options{Addr: l.Master(t).Addr()})
		l.Adopt(rdb)
		err := c.Run(func(ctx context.Context) error { return rdb.Incr(ctx, "n").Err() })
		counts = append(counts, l.Master(t).Get("n"))
		hasDied = hasDied || c.ClientDied() && err != nil
	})
	testkit.Equal(t, "a lost reply has counted twice", slices.Contains(counts, "2"), true)
	testkit.Equal(t, "the client has died", hasDied, true)
}

func TestReconnectOverASlowLinkIsReported(t *testing.T) {
	var test *passes
	inproc.Bubble(t, func(t *testing.T) {
		test = &passes{failures{TB: t}}
		l := lab.Run(test, lab.Single(), inproc.Sim())
		n := l.Master(t)
		c := redis.NewClient(&redis.Options{Addr: n.Addr()})
		l.Adopt(c)
		news := c.Subscribe(t.Context(), "news")
		defer func() { _ = news.Close() }()
		news.Channel()
		reconnect := func() {
			testkit.Must(t, n.Kill())
			testkit.Must(t, n.Restart(t.Context()))
			time.Sleep(time.Second)
		}
		reconnect()
		testkit.Equal(t, "softenings on a healthy link", len(l.Softenings()), 0)
		testkit.Must(t, l.Delay(lab.ClientEnd, n.ID(), 50*time.Millisecond))
		reconnect()
		testkit.Equal(t, "softened dials", l.Parts().Clients.SoftenedDials(), 0)
	})
	testkit.Match(t, "log", test.text, "the lab has softened a fault. A reconnect over a slow or lossy link …")
}

func TestSweepNamesASkippedDelay(t *testing.T) {
	r := inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		n := l.Master(t)
		rdb := redis.NewClient(&redis.Options{Addr: n.Addr()})
		l.Adopt(rdb)
		_ = c.Run(func(ctx context.Context) error { return rdb.Set(ctx, "k", 1, 0).Err() })
		news := rdb.Subscribe(t.Context(), "news")
		defer func() { _ = news.Close() }()
		news.Channel()
		testkit.Must(t, l.Delay(sweep.ClientName, n.ID(), 50*time.Millisecond))
		testkit.Must(t, n.Kill())
		time.Sleep(time.Second)
	}, sweep.Only(sweep.LoseReply))
	testkit.Match(t, "report", r, "survived 1 case…softened a fault. A reconnect over a slow or lossy link …")
	testkit.Equal(t, "cases with softened dials", len(r.Softened), 0)
}

// passes keeps the log of a test that passes.
type passes struct{ failures }

func (*passes) Failed() bool { return false }
