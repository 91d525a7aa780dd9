package sweep_test

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/proc"
	"redislab/lab/sweep"
	"redislab/node/testkit/testset"
)

func onRealRedis(t testing.TB) sweep.Option {
	testset.NeedPeers(t)
	_, err := proc.FindServer()
	testset.Uses(t, "redis-server", err)
	return sweep.InRealTime(proc.Redis)
}

// connectTo is connect for a client that has only addresses. It never times out, so a slow machine changes nothing.
func connectTo(l *lab.Lab, at sweep.Addresses) redis.UniversalClient {
	o := &redis.UniversalOptions{Addrs: []string{at.Addr}, Password: at.Password, TLSConfig: l.TLSConfig()}
	o.ReadTimeout = time.Hour
	switch {
	case l.EndpointAddr() != "":
	case l.MustNode("node-1").Spec().Cluster:
		o.Addrs = at.Nodes[:2]
	case at.MasterName != "":
		o.Addrs, o.MasterName = at.Sentinels, at.MasterName
	}
	c := redis.NewUniversalClient(o)
	l.Adopt(c)
	return c
}

func TestAddressesStayOnTheTap(t *testing.T) {
	for _, c := range testset.Variants(2, []struct {
		name     string
		topology lab.Topology
		option   sweep.Option
		want     string
	}{
		{"TLS", lab.Single(), sweep.Lab(lab.WithPassword("secret"), lab.WithTLS()), "node-1"},
		{"cluster", lab.Cluster(3, 0), sweep.Lab(), "node-3"},
		{"sentinels", lab.Sentinel(3, 2), sweep.Lab(), "node-1"},
		{"endpoint", sentinels().With(lab.Set("endpoint", "master")), sweep.Lab(), "endpoint"},
	}) {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			got := observe(t, c.topology, func(t *testing.T, l *lab.Lab, c *sweep.Case) string {
				rdb := connectTo(l, c.Addresses())
				testkit.Must(t, c.Run(func(ctx context.Context) error { return rdb.Incr(ctx, "foo").Err() }))
				return connectTo(l, c.OtherAddresses()).Get(t.Context(), "foo").Val()
			}, sweep.InRealTime(inproc.Open), sweep.Only(sweep.LoseReply), c.option)
			testkit.Equal(t, "values", got, map[string]string{c.want + ",INCR,1,lose-reply": "2"})
		})
	}
}

// countsVisits sweeps a service with all that stops simulated time: a URL, a real server, a mutex and an endless
// goroutine.
func countsVisits(t *testing.T, l *lab.Lab, c *sweep.Case) {
	options, err := redis.ParseURL(c.Addresses().URL + "?read_timeout=1h")
	testkit.Must(t, err)
	rdb := redis.NewClient(options)
	go func() { select {} }()
	var mu sync.Mutex
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		rdb.Incr(r.Context(), "visits")
	}))
	defer server.Close()
	_ = c.Run(func(context.Context) error {
		var visitors sync.WaitGroup
		for range 2 {
			visitors.Go(func() {
				reply, err := server.Client().Get(server.URL)
				if err == nil {
					_ = reply.Body.Close()
				}
			})
		}
		visitors.Wait()
		return nil
	})
	l.Master(t).Check(t, "visits", "2")
}

func TestRealTimeTellsTheStory(t *testing.T) {
	out := failure(t, countsVisits, sweep.InRealTime(inproc.Open))
	const pattern = "^TestRealTimeTellsTheStory$/^node-1,INCR,1,lose-reply$"
	wantTexts(t, out, "INCR visits → node-1: connection lost", "▶ INCR visits runs, but its reply is lost",
		"INCR visits → node-1: 3", pattern, "1 failed of 2 cases")
	wantTexts(t, outputOfFailure(t, pattern), "1 failed of 1 case that ran")
	wantTexts(t, outputOfFailure(t, t.Name()+"/INCR,2.*-reply"), "1 failed of 1 case that ran")
	wantTexts(t, outputOfFailure(t, t.Name()+"/node-1,SET,1,lose-reply"), "not judged: the operation has no case")
}

func TestAddressesNeedRealTime(t *testing.T) {
	wantTexts(t, failure(t, countsVisits), "not judged: simulated time has no real ports", "sweep.InRealTime(inproc.Open)")
}

func TestNamedCaseGetsTheFullOutageFirst(t *testing.T) {
	if os.Getenv(childEnvVar) == "" {
		out := outputOfFailure(t, t.Name()+"/node-1,INCR,1,lose-retries")
		wantTexts(t, out, "node-1,INCR,1,lose-retries: 30s\nshort-outage: 3s\n")
		return
	}
	inproc.Sweep(t, lab.Sentinel(1, 1), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		_ = c.Run(func(ctx context.Context) error { return withoutRetries(l, c).Incr(ctx, "n").Err() })
		fmt.Printf("%s: %s\n", path.Base(t.Name()), l.Overload().FailureTimeout)
	}, sweep.InRealTime(inproc.Open))
	t.Fail() // for outputOfFailure
}

func TestRealTimeNamesWhatItCannotPlay(t *testing.T) {
	r := inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		byAddress, byDialer := connectTo(l, c.Addresses()), connect(l, c.Dialer())
		testkit.Must(t, c.Run(func(ctx context.Context) error {
			byDialer.Set(ctx, "lease", 1, 4*time.Minute)
			byDialer.Get(ctx, "lease")
			return byAddress.Del(ctx, "lease").Err()
		}))
	}, sweep.InRealTime(inproc.Open), sweep.Only(sweep.ExpireKeys, sweep.RestartMaster))
	testkit.Equal(t, "report", r.String(), `survived 3 cases: 3 restart-master
not counted, because a client behind an address can't be stalled:
  node-1,DEL,1,expire-keys
not counted, because the keys outlast a short outage; run the case by its name:
  node-1,GET,1,expire-keys
in real time on inproc, with short outages (6s)`)
}

func getsWithTimeout(timeout time.Duration) sweep.Body {
	return func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb := redis.NewClient(&redis.Options{Addr: l.Master(t).Addr(), Dialer: c.Dialer(), ReadTimeout: timeout})
		l.Adopt(rdb)
		_ = c.Run(func(ctx context.Context) error { return rdb.Get(ctx, "k").Err() })
	}
}

func TestLateTimeoutIsNotCounted(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	r := inproc.Sweep(t, lab.Single(), getsWithTimeout(5*time.Minute),
		sweep.InRealTime(inproc.Open), sweep.Only(sweep.LoseReply, sweep.NoReply))
	testkit.Match(t, "reason", r.NotCounted["node-1,GET,1,no-reply"], "the client has not timed out…")
}

func TestHangIsNotJudgedInRealTime(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	for _, timeout := range []time.Duration{-1, time.Hour} {
		t.Run(timeout.String(), func(t *testing.T) {
			t.Parallel()
			out := failure(t, getsWithTimeout(timeout),
				sweep.InRealTime(inproc.Open), sweep.Only(sweep.LoseReply, sweep.NoReply), sweep.TimeLimit(20*time.Second))
			wantTexts(t, out, "not judged: the operation has not returned after 20s")
		})
	}
}

func TestChildProcess(t *testing.T) {
	realRedis := onRealRedis(t)
	testset.Uses(t, "python3-redis", exec.Command("/usr/bin/python3", "-c", "import redis").Run())
	t.Parallel()
	for _, topology := range []lab.Topology{lab.Single(), lab.Sentinel(3, 2), lab.Cluster(3, 1)} {
		for mode, want := range map[string]string{"once": "-30", "plain": "-60"} {
			t.Run(topology.Name+"/"+mode, func(t *testing.T) {
				t.Parallel()
				got := observe(t, topology, func(t *testing.T, l *lab.Lab, c *sweep.Case) string {
					testkit.Must(t, c.Run(func(ctx context.Context) error {
						cmd := exec.CommandContext(ctx, "/usr/bin/python3", "testdata/redeem.py", mode)
						cmd.Env, cmd.Stderr = c.Env(), t.Output()
						return cmd.Run()
					}))
					return connectTo(l, c.OtherAddresses()).Get(t.Context(), "{ann}points").Val()
				}, realRedis, sweep.Only(sweep.LoseReply, sweep.CancelContext))
				testkit.Equal(t, "points", slices.Collect(maps.Values(got)), []string{want})
			})
		}
	}
}
