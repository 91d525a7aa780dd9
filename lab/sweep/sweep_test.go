package sweep_test

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"path"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/sweep"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
)

func TestMain(m *testing.M) {
	testset.OneThreadIfQuick()
	m.Run()
}

type dialer = func(ctx context.Context, network, addr string) (net.Conn, error)

func sentinels() lab.Topology { return lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "2000")) }

func cluster() lab.Topology { return lab.Cluster(3, 1, lab.Set("cluster-node-timeout", "2000")) }

// connect returns the kind of client that the topology needs, with default options.
func connect(l *lab.Lab, dial dialer) redis.UniversalClient {
	first := l.MustNode("node-1")
	o := &redis.UniversalOptions{Addrs: []string{first.Addr()}, Dialer: dial, Password: first.Spec().Password()}
	switch {
	case l.EndpointAddr() != "":
		o.Addrs = []string{l.EndpointAddr()}
	case first.Spec().Cluster:
		o.Addrs = append(o.Addrs, l.MustNode("node-2").Addr())
	case len(l.Sentinels()) > 0:
		o.Addrs, o.MasterName = l.AllSentinelAddrs(), lab.MyMaster
	}
	c := redis.NewUniversalClient(o)
	l.Adopt(c)
	return c
}

var redeemOnce = redis.NewScript(`
	if redis.call("SET", KEYS[2], 1, "NX") then redis.call("DECRBY", KEYS[1], 30) end
	return 1`)

// redeemsOnce is a test that survives every fault. run is Case.Run, or stands in for it.
func redeemsOnce(t *testing.T, l *lab.Lab, dial dialer, run func(func(context.Context) error) error) {
	rdb, checker := connect(l, dial), connect(l, l.Dialer("client-checks"))
	testkit.Must(t, rdb.Set(t.Context(), "{ann}points", 100, 0).Err())
	err := run(func(ctx context.Context) error {
		return redeemOnce.Run(ctx, rdb, []string{"{ann}points", "{ann}order"}).Err()
	})
	points := checker.Get(t.Context(), "{ann}points")
	if points.Val() != "70" && (err == nil || points.Val() != "100") {
		t.Errorf("%v after the error %v, want 70", points, err)
	}
}

func TestCorrectOperationSurvives(t *testing.T) {
	secure := sweep.Lab(lab.WithPassword("secret"), lab.WithTLS())
	for _, c := range testset.Variants(2, []struct {
		name     string
		topology lab.Topology
		option   sweep.Option
		want     int
	}{
		{"single", lab.Single(), sweep.Lab(), 35},
		{"replicas", lab.OneToOne(), sweep.Lab(), 35},
		{"sentinels", sentinels(), sweep.Lab(), 35},
		{"cluster", cluster(), sweep.Lab(lab.WithPassword("secret")), 41},
		{"cluster without replicas", lab.Cluster(3, 0), sweep.Lab(), 41},
		{"endpoint", sentinels().With(lab.Set("endpoint", "master")), sweep.Lab(), 35},
		{"TLS", lab.Single(), secure, 35},
	}) {
		t.Run(c.name, func(t *testing.T) {
			r := inproc.Sweep(t, c.topology, func(t *testing.T, l *lab.Lab, c *sweep.Case) {
				redeemsOnce(t, l, c.Dialer(), c.Run)
			}, c.option)
			testkit.Equal(t, "cases", r.Total(), c.want)
		})
	}
}

// observe sweeps a body that returns what it has seen, and returns that by the names of the cases.
func observe(t *testing.T, topology lab.Topology, body func(*testing.T, *lab.Lab, *sweep.Case) string,
	opts ...sweep.Option,
) map[string]string {
	seen := map[string]string{}
	inproc.Sweep(t, topology, func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		text := body(t, l, c)
		if c.Fault() != "" {
			seen[path.Base(t.Name())] = text
		}
	}, opts...)
	return seen
}

func withoutRetries(l *lab.Lab, c *sweep.Case) *redis.Client {
	rdb := redis.NewClient(&redis.Options{Addr: l.MustNode("node-1").Addr(), Dialer: c.Dialer(), MaxRetries: -1})
	l.Adopt(rdb)
	return rdb
}

// brief returns the first word of an error's cause.
func brief(err error) string {
	if err == nil {
		return "ok"
	}
	var netErr *net.OpError
	if errors.As(err, &netErr) {
		err = netErr.Err
	}
	return strings.Fields(err.Error())[0]
}

func TestEachFaultIsWhatItSays(t *testing.T) {
	got := observe(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) string {
		rdb := withoutRetries(l, c)
		rdb.Set(t.Context(), "n", 0, 0)
		sha := rdb.ScriptLoad(t.Context(), `return redis.call("INCR", KEYS[1])`).Val()
		err := c.Run(func(ctx context.Context) error {
			err := rdb.EvalSha(ctx, sha, []string{"n"}).Err()
			testkit.Equal(t, "the context has ended", ctx.Err() != nil, c.ClientDied())
			return err
		})
		testkit.Equal(t, "the client is cut off", rdb.Ping(t.Context()).Err() != nil, c.ClientDied())
		return fmt.Sprint(brief(err), " ", l.Master(t).Get("n"), " ", c.ClientDied())
	}, sweep.WithLostWrites())
	testkit.Equal(t, "error, value and death", got, map[string]string{
		"node-1,EVALSHA,1,lose-request":      "EOF 0 false",
		"node-1,EVALSHA,1,lose-retries":      "EOF 0 false",
		"node-1,EVALSHA,1,lose-reply":        "EOF 1 false",
		"node-1,EVALSHA,1,no-reply":          "i/o 1 false",
		"node-1,EVALSHA,1,kill-client":       "EOF 0 true",
		"node-1,EVALSHA,1,kill-client-after": "EOF 1 true",
		"node-1,EVALSHA,1,refuse-writes":     "NOREPLICAS 0 false",
		"node-1,EVALSHA,1,forget-scripts":    "NOSCRIPT 0 false",
		"node-1,EVALSHA,1,restart-master":    "EOF 0 false",
		"node-1,EVALSHA,1,kill-master":       "EOF 0 false",
		"node-1,EVALSHA,1,kill-master-after": "EOF 1 false",
		"node-1,EVALSHA,1,freeze-master":     "i/o 1 false",
		"node-1,EVALSHA,1,lose-writes":       "ok 0 false",
	})
}

func TestLostRetriesSpareOtherCommands(t *testing.T) {
	got := observe(t, lab.Single(), func(_ *testing.T, l *lab.Lab, c *sweep.Case) (results string) {
		rdb := connect(l, c.Dialer())
		_ = c.Run(func(ctx context.Context) error {
			results = brief(rdb.Exists(ctx, "k").Err()) + " " + brief(rdb.Incr(ctx, "k").Err())
			return nil
		})
		return results
	}, sweep.Only(sweep.LoseRetries))
	testkit.Equal(t, "errors", got, map[string]string{
		"node-1,EXISTS,1,lose-retries": "EOF ok", "node-1,INCR,1,lose-retries": "ok EOF",
	})
}

func TestFailoverLosesWritesOnlyOnRequest(t *testing.T) {
	for name, topology := range map[string]lab.Topology{"sentinels": sentinels(), "cluster": cluster()} {
		t.Run(name, func(t *testing.T) {
			got := observe(t, topology, func(t *testing.T, l *lab.Lab, c *sweep.Case) string {
				rdb := withoutRetries(l, c)
				testkit.Must(t, l.Delay("node-1", "*", 50*time.Millisecond, lab.ReplicationLink))
				rdb.Set(t.Context(), "b", 1, 0) // in a cluster, node-1 has this key
				err := c.Run(func(ctx context.Context) error { return rdb.Incr(ctx, "b").Err() })
				role, _ := l.MustNode("node-1").Role(t.Context())
				testkit.Equal(t, "node-1 was replaced", role == view.Replica, c.Fault() != "")
				return brief(err) + " " + connect(l, l.Dialer("client")).Get(t.Context(), "b").Val()
			}, sweep.Only(sweep.KillMaster, sweep.KillMasterAfter, sweep.FreezeMaster, sweep.LoseWrites))
			testkit.Equal(t, "error and value", got, map[string]string{
				"node-1,INCR,1,kill-master":       "EOF 1",
				"node-1,INCR,1,kill-master-after": "EOF 2",
				"node-1,INCR,1,freeze-master":     "i/o 1",
				"node-1,INCR,1,lose-writes":       "ok 1",
			})
		})
	}
}

func TestSlotsMove(t *testing.T) {
	got := observe(t, cluster(), func(t *testing.T, l *lab.Lab, c *sweep.Case) string {
		rdb := withoutRetries(l, c)
		rdb.MSet(t.Context(), "{b}1", 1, "{b}2", 2)
		return brief(c.Run(func(ctx context.Context) error {
			return cmp.Or(rdb.Get(ctx, "{b}1").Err(), rdb.MGet(ctx, "{b}1", "{b}2").Err())
		}))
	}, sweep.Only(sweep.HalfMoveSlot, sweep.MoveSlot))
	testkit.Equal(t, "errors", got, map[string]string{
		"node-1,GET,1,half-move-slot": "ASK", "node-1,MGET,1,half-move-slot": "TRYAGAIN",
		"node-1,GET,1,move-slot": "MOVED", "node-1,MGET,1,move-slot": "MOVED",
	})
}

func TestHalfMovedKeyMayBeInAnotherDatabase(t *testing.T) {
	topology := cluster().With(lab.Set("cluster-databases", "2"))
	got := observe(t, topology, func(t *testing.T, l *lab.Lab, c *sweep.Case) string {
		rdb := redis.NewClient(&redis.Options{Addr: l.MasterOf(t, "b").Addr(), DB: 1, Dialer: c.Dialer()})
		defer func() { _ = rdb.Close() }()
		testkit.Must(t, rdb.Set(t.Context(), "b", 1, 0).Err())
		return brief(c.Run(func(ctx context.Context) error { return rdb.Get(ctx, "b").Err() }))
	}, sweep.Only(sweep.HalfMoveSlot))
	testkit.Equal(t, "errors", got, map[string]string{"node-1,GET,1,half-move-slot": "ASK"})
}

func TestPipelinesBreakAndTransactionsStayWhole(t *testing.T) {
	got := observe(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) string {
		pipe := withoutRetries(l, c).Pipeline()
		_ = c.Run(func(ctx context.Context) error {
			pipe.Append(ctx, "log", "a")
			pipe.Do(ctx, "MULTI")
			pipe.Do(ctx, "APPEND", "log", "b")
			pipe.Do(ctx, "APPEND", "log", "c")
			pipe.Do(ctx, "EXEC")
			pipe.Append(ctx, "log", "d")
			_, err := pipe.Exec(ctx)
			return err
		})
		return l.Master(t).Get("log")
	}, sweep.Only(sweep.LoseRequest, sweep.LoseReply))
	testkit.Equal(t, "values", got, map[string]string{
		"node-1,APPEND,1,lose-request": "", "node-1,APPEND,1,lose-reply": "a",
		"node-1,MULTI,1,lose-request": "a",
		"node-1,EXEC,1,lose-request":  "a", "node-1,EXEC,1,lose-reply": "abc",
		"node-1,APPEND,2,lose-request": "abc", "node-1,APPEND,2,lose-reply": "abcd",
	})
}

func TestRivalRunsOnceAtItsMoment(t *testing.T) {
	got := observe(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) string {
		rdb, other := connect(l, c.Dialer()), connect(l, l.Dialer("client-rival"))
		other.Set(t.Context(), "lease", "+", 10*time.Second)
		other.Set(t.Context(), "log", "", time.Hour)
		c.Rival(func(ctx context.Context) {
			other.Append(ctx, "log", "("+other.Get(ctx, "lease").Val())
			time.Sleep(100 * time.Millisecond)
			other.Append(ctx, "log", ")")
		})
		testkit.Must(t, c.Run(func(ctx context.Context) error { return rdb.Append(ctx, "log", "a").Err() }))
		return l.Master(t).Get("log")
	}, sweep.Only(sweep.LoseRequest, sweep.Rival, sweep.RivalOverlaps, sweep.RivalAfterLostReply, sweep.RivalAfterExpiry))
	testkit.Equal(t, "order", got, map[string]string{
		"node-1,APPEND,1,lose-request":           "a(+)",
		"node-1,APPEND,1,rival":                  "(+)a",
		"node-1,APPEND,1,rival-overlaps":         "(+a)",
		"node-1,APPEND,1,rival-after-lost-reply": "a(+)a",
		"node-1,APPEND,1,rival-after-expiry":     "()a",
	})
}

func TestRivalMayBlock(t *testing.T) {
	r := inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb, other := connect(l, c.Dialer()), connect(l, l.Dialer("client-rival"))
		var got []string
		c.Rival(func(ctx context.Context) { got = other.BLPop(ctx, 0, "jobs").Val() })
		testkit.Must(t, c.Run(func(ctx context.Context) error { return rdb.RPush(ctx, "jobs", "a").Err() }))
		testkit.Equal(t, "job", got, []string{"jobs", "a"})
	}, sweep.Only(sweep.Rival, sweep.RivalAfterExpiry))
	testkit.Equal(t, "cases, without a key that expires", r.Cases, map[sweep.Fault]int{sweep.Rival: 1})
}

func TestConcurrentCommandsAreEachStruck(t *testing.T) {
	got := observe(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) (lost string) {
		rdb := withoutRetries(l, c)
		_ = c.Run(func(ctx context.Context) error {
			var wg sync.WaitGroup
			for key := range map[string]bool{"a": true, "b": true, "c": true} { // in random order
				wg.Go(func() {
					if rdb.Incr(ctx, key).Err() != nil {
						lost = key
					}
				})
			}
			wg.Wait()
			if rdb.Incr(ctx, rand.Text()).Err() != nil {
				lost = "random"
			}
			return nil
		})
		return lost
	}, sweep.Only(sweep.LoseRequest))
	testkit.Equal(t, "lost keys", got, map[string]string{
		"node-1,INCR_a,1,lose-request": "a", "node-1,INCR_b,1,lose-request": "b", "node-1,INCR_c,1,lose-request": "c",
		"node-1,INCR,4,lose-request": "random",
	})
}

func TestUnreachedCommandIsNotCounted(t *testing.T) {
	var once sync.Once
	r := inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb := connect(l, c.Dialer())
		testkit.Must(t, c.Run(func(ctx context.Context) error {
			once.Do(func() { rdb.Get(ctx, "settings") })
			return rdb.Set(ctx, "k", 1, 0).Err()
		}))
	}, sweep.Only(sweep.LoseReply))
	testkit.Equal(t, "report", r.String(),
		"survived 1 case: 1 lose-reply\n1 more never reached their command, such as node-1,GET,1,lose-reply")
}

func TestSoftenedFaultIsReported(t *testing.T) {
	r := inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb := connect(l, c.Dialer())
		news := rdb.Subscribe(t.Context(), "news")
		defer func() { _ = news.Close() }()
		news.Channel()
		_ = c.Run(func(ctx context.Context) error { return rdb.Publish(ctx, "news", "a").Err() })
		if c.Fault() == sweep.LoseReply {
			n := l.Master(t)
			testkit.Must(t, n.Kill())
			testkit.Must(t, l.Cut(sweep.ClientName, n.ID()))
			time.Sleep(time.Second)
		}
	}, sweep.Only(sweep.LoseRequest, sweep.LoseReply))
	testkit.Match(t, "report", r, "survived 2 cases…\n1 case had a softened fault. …")
}

func TestRivalRunsAfterADeliveredReply(t *testing.T) {
	got := observe(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) (order string) {
		rdb := withoutRetries(l, c)
		c.Rival(func(context.Context) { order += "the rival sees " + l.Master(t).Get("n") })
		_ = c.Run(func(ctx context.Context) error {
			n := rdb.Incr(ctx, "n").Val()
			order += fmt.Sprint(", the client gets ", n)
			return nil
		})
		return order
	}, sweep.Only(sweep.RivalAfterReply))
	testkit.Equal(t, "order", got["node-1,INCR,1,rival-after-reply"], "the rival sees 1, the client gets 1")
}

func TestWaitingCommandIsStruckAtItsReply(t *testing.T) {
	got := observe(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) string {
		done := make(chan string, 1)
		go work(t.Context(), withoutRetries(l, c), func(job string) { done <- job })
		_ = c.Run(func(ctx context.Context) error { return l.Master(t).Client().RPush(ctx, "jobs", "a").Err() })
		return fmt.Sprint(len(done), " done")
	}, sweep.Only(sweep.LoseRequest, sweep.LoseReply))
	testkit.Equal(t, "jobs", got, map[string]string{
		"node-1,waiting_BRPOP,1,lose-reply": "0 done", "node-1,BRPOP,1,lose-request": "1 done",
	})
}

func TestExpiryAndCancel(t *testing.T) {
	body := func(t *testing.T, l *lab.Lab, c *sweep.Case) string {
		rdb := withoutRetries(l, c)
		err := c.Run(func(ctx context.Context) error {
			pipe := rdb.Pipeline()
			pipe.Set(ctx, "hits", 5, time.Minute)
			pipe.Incr(ctx, "hits")
			_, err := pipe.Exec(ctx)
			return cmp.Or(err, ctx.Err())
		})
		return brief(err) + " " + rdb.Get(t.Context(), "hits").Val()
	}
	got := observe(t, lab.Single(), body, sweep.Without(sweep.Faults()...), sweep.WithExpiryAndCancel())
	testkit.Equal(t, "error and value", got, map[string]string{
		"node-1,SET,1,cancel-context": "context 6", "node-1,INCR,1,cancel-context": "context 6",
		"node-1,INCR,1,expire-keys": "ok 1",
	})
}
