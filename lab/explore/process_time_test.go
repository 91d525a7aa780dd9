package explore_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/check"
	"redislab/lab/explore"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/node/testkit/testset"
)

// needProcessTime keeps the second build out of the quick tests.
func needProcessTime(t *testing.T) {
	testset.Release.Only(t) // the tag faketime makes Go compile everything again, from the runtime up
	skipUnlessLong(t)
	if runtime.GOOS != "linux" {
		t.Skip("process time needs Linux")
	}
}

func wantSurvival(t *testing.T, r explore.Report) {
	t.Helper()
	if r.Failure != nil {
		t.Fatalf("want no failure, got:\n%s", r.Failure.In(say.En))
	}
	if r.Stalled > 0 || r.Faults == 0 {
		t.Errorf("got %s and the stall %q; want faults and no stall", r.Summary(), r.Stall)
	}
}

func clientWithoutDialer(l *lab.Lab) redis.UniversalClient {
	if len(l.Sentinels()) > 0 {
		return redis.NewFailoverClient(&redis.FailoverOptions{MasterName: lab.MyMaster, SentinelAddrs: l.SentinelAddrs()})
	}
	first := l.Nodes()[0]
	return redis.NewUniversalClient(&redis.UniversalOptions{Addrs: []string{first.Addr()}, IsClusterMode: first.Spec().Cluster})
}

// webShop returns a service with a mutex, an HTTP server and no dialer, which takes ten orders a second. It recovers, but may lose orders.
func webShop(d time.Duration, mustKeepOrders bool) func(*testing.T, *lab.Lab) {
	return func(t *testing.T, l *lab.Lab) {
		c, h := clientWithoutDialer(l), check.New(t)
		defer c.Close()
		var mu sync.Mutex
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			mu.Lock()
			defer mu.Unlock()
			if c.Set(r.Context(), r.URL.Path[1:], "tea", 0).Err() != nil {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
			w.Header().Set("Sent", time.Now().Format(time.RFC3339Nano))
		}))
		defer server.Close()
		order := func(id string) bool {
			reply, err := server.Client().Get(server.URL + "/" + id)
			if err != nil {
				t.Error(err)
				return false
			}
			defer reply.Body.Close()
			if sent, err := time.Parse(time.RFC3339Nano, reply.Header.Get("Sent")); err == nil && time.Since(sent) > 0 {
				t.Errorf("the clock has jumped by %s while a reply was under way", time.Since(sent))
			}
			return reply.StatusCode == http.StatusOK
		}
		var customers sync.WaitGroup
		for first := range 2 {
			customers.Go(func() {
				for i, end := first, time.Now().Add(d); time.Now().Before(end); i += 2 {
					if id := fmt.Sprint("order:", i); order(id) && mustKeepOrders {
						h.Acked(id)
					}
					time.Sleep(200 * time.Millisecond)
				}
			})
		}
		customers.Wait()
		l.Settle(t)
		for end := time.Now().Add(2 * time.Minute); !order("last"); time.Sleep(time.Second) {
			if time.Now().After(end) {
				t.Fatal("the shop has not recovered")
			}
		}
		if mustKeepOrders {
			h.NoneLost(func(id string) (bool, error) {
				n, err := c.Exists(t.Context(), id).Result()
				return n == 1, err
			})
		}
	}
}

func TestCorrectServiceSurvivesInProcessTime(t *testing.T) {
	needProcessTime(t)
	for name, topology := range map[string]lab.Topology{"sentinel": sentinelTopology(), "cluster": lab.Cluster(3, 1)} {
		t.Run(name, func(t *testing.T) {
			t.Parallel() // which users may do too
			faults := explore.Only(explore.Kill, explore.Pause, explore.PowerOff, explore.Cut, explore.CutClient)
			wantSurvival(t, inproc.Search(t, topology, webShop(20*time.Second, false), explore.InProcessTime(), faults, explore.Seed(1), explore.Schedules(30)))
		})
	}
}

func TestSearchMovesToProcessTimeAndExplains(t *testing.T) {
	needProcessTime(t)
	f := inproc.Search(t, sentinelTopology(), webShop(5*time.Second, true), explore.Only(explore.Isolate), explore.Seed(1)).Failure
	if f == nil || !f.ProcessTime || f.Repeated != f.Replays || !strings.Contains(f.In(say.En), "but its writes had not reached node-") {
		t.Errorf("got %+v; want lost writes in process time that always repeat, with their cause", f)
	}
}

func TestStalledReplaysMoveToProcessTime(t *testing.T) {
	needProcessTime(t)
	for range 2 { // the second one's workers must get past the first
		replay(t, "topology single\n", func(*testing.T, *lab.Lab) {
			var mu sync.Mutex
			mu.Lock()
			time.AfterFunc(time.Second, mu.Unlock)
			mu.Lock()
			defer mu.Unlock()
		})
	}
}

func TestReplayRunsInTheCallingProcess(t *testing.T) {
	runs := 0
	replay(t, "topology single\n", func(*testing.T, *lab.Lab) { runs++ })
	if runs != 1 {
		t.Errorf("runs = %d, want 1", runs)
	}
}

func TestProcessTimeWaitsForLargeValues(t *testing.T) {
	needProcessTime(t)
	wantSurvival(t, inproc.Search(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		c := clientWithoutDialer(l)
		defer c.Close()
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_, _ = io.WriteString(w, c.Get(r.Context(), "k").Val()) // the client counts the bytes
		}))
		defer server.Close()
		for size := 1 << 10; size <= 8<<20; size *= 2 {
			began := time.Now()
			c.Set(t.Context(), "k", make([]byte, size), 0)
			reply, err := server.Client().Get(server.URL)
			if err != nil {
				t.Fatal(err)
			}
			n, err := io.Copy(io.Discard, reply.Body)
			reply.Body.Close()
			if int(n) != size || time.Since(began) > time.Second {
				t.Fatalf("got %d bytes and %v after %s, want %d within 1s", n, err, time.Since(began), size)
			}
			time.Sleep(roundInterval)
		}
	}, explore.InProcessTime(), explore.Only(explore.Cut), explore.Seed(1), explore.Schedules(5)))
}

func TestGoroutinesDoNotReachTheNextSchedule(t *testing.T) {
	needProcessTime(t)
	runs := 0
	wantSurvival(t, inproc.Search(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		if runs++; runs > 1 {
			t.Error("the worker still has a goroutine of an earlier schedule")
		}
		go time.Sleep(time.Hour)
		writeUntilRefused(t, l, func() {})
	}, explore.InProcessTime(), explore.Only(explore.Kill), explore.Seed(1), explore.Schedules(3), explore.Workers(1)))
}
