package inproc_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
)

// fakeTest stands in for a test that may fail without failing the real one.
type fakeTest struct {
	testing.TB
	failed   bool
	log      []string
	cleanups []func()
}

func (r *fakeTest) Helper()          {}
func (r *fakeTest) Failed() bool     { return r.failed }
func (r *fakeTest) Cleanup(f func()) { r.cleanups = append(r.cleanups, f) }
func (r *fakeTest) Log(args ...any)  { r.log = append(r.log, fmt.Sprint(args...)) }
func (r *fakeTest) Error(args ...any) {
	r.failed = true
	r.Log(args...)
}
func (r *fakeTest) Fatal(args ...any) {
	r.failed = true
	r.Log(args...)
	runtime.Goexit()
}

// runCleanups runs the clean-ups, as after a test, and returns the log.
func (r *fakeTest) runCleanups() string {
	for _, f := range slices.Backward(r.cleanups) {
		f()
	}
	return strings.Join(r.log, "\n")
}

func TestFailureReport(t *testing.T) {
	r := &fakeTest{TB: t}
	l := lab.Run(r, lab.Single(), inproc.New())
	client := redis.NewClient(&redis.Options{Addr: l.MustNode("node-1").Addr(), MaxRetries: -1})
	defer client.Close()
	if err := l.MustNode("node-1").Kill(); err != nil {
		t.Fatal(err)
	}
	if err := client.Ping(t.Context()).Err(); err == nil {
		t.Error("PING to a killed node succeeded, want an error")
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		l.MustNode("nod-1")
		t.Error("the test goes on with a node that is not there")
	}()
	<-done
	told := r.runCleanups()
	for _, want := range []string{`the lab has no node "nod-1": it has node-1`, "node-1 killed", "Ready to accept connections"} {
		if !strings.Contains(told, want) {
			t.Errorf("the log lacks %q:\n%s", want, told)
		}
	}
}

func TestMistakesShowNoHealthyNodes(t *testing.T) {
	for want, mistake := range map[string]func(testing.TB, *lab.Lab){
		"l.MasterOf(t, ": func(t testing.TB, l *lab.Lab) { l.Master(t) },
		`"kil"`:          func(t testing.TB, l *lab.Lab) { t.Fatal(l.Do(t.Context(), "kil node-1")) },
	} {
		r, done := &fakeTest{TB: t}, make(chan struct{})
		l := lab.Run(r, lab.Cluster(3, 0), inproc.New())
		go func() {
			defer close(done)
			mistake(r, l)
		}()
		<-done
		told := r.runCleanups()
		if !strings.Contains(told, want) || strings.Contains(told, "Ready to accept") {
			t.Errorf("want %q, and no node's log:\n%s", want, told)
		}
	}
}

func TestExecAtANode(t *testing.T) {
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		for _, c := range [][2]string{
			{`@master SET a "green tea"`, "OK <nil>"},
			{"@node-1 GET a", "green tea <nil>"},
			{"@node-2 SET a 1", "READONLY … READONLY …"},
			{"@node-2 REPLICAOF {host:node-1} {port:node-1}", "OK Already connected… <nil>"},
			{"@node-9 PING", ` no node "node-9"…`},
			{"@node-1", " usage: @NODE…"},
			{`@node-1 GET "a`, "…unbalanced quotes"},
			{"@lab pause node-2", "OK <nil>"},
			{"@node-2 PING", " node node-2 is paused"},
			{"@node-1 SHUTDOWN NOW", "OK <nil>"},
		} {
			answer, err := l.Exec(t.Context(), c[0])
			testkit.Match(t, c[0], fmt.Sprintf("%s %v", answer, err), c[1])
		}
	})
}

// Two of three sentinels are dead. The log must say that the third one finds nobody to agree with, and must still show the kill in spite
// of the replica's many vain dials.
func TestFailureNamesTheCause(t *testing.T) {
	t.Setenv("REDISLAB_LOGS", "1")
	inproc.Bubble(t, func(t *testing.T) {
		r := &fakeTest{TB: t}
		l := lab.Run(r, lab.Sentinel(3, 1), inproc.Sim())
		for _, id := range []string{"sentinel-2", "sentinel-3", "node-1"} {
			if err := l.MustNode(id).Kill(); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(2 * time.Minute)
		r.failed = true
		told := r.runCleanups()
		for _, want := range []string{
			"node-1 is killed", "sentinel-1 does not replace mymaster: sentinels that consider the master down: 1 (2 needed)", " node-1 killed\n",
			"sentinel-1 +sdown sentinel sentinel-2", " times)",
		} {
			if !strings.Contains(told, want) {
				t.Errorf("the log lacks %q:\n%s", want, told)
			}
		}
	})
}

// A day passes for the keys, but no sentinel considers anybody down.
func TestAdvance(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(3, 1), func(t *testing.T, l *lab.Lab) {
		master, replica := l.Master(t), l.MustNode("node-2")
		client := master.Client()
		client.Set(t.Context(), "session", "v", 24*time.Hour)
		client.Set(t.Context(), "cart", "v", 25*time.Hour)
		if err := l.WaitReady(t.Context()); err != nil {
			t.Fatal(err)
		}
		if err := l.Advance(24 * time.Hour); err != nil {
			t.Fatal(err)
		}
		for _, n := range []*lab.Node{master, replica} {
			if err := n.Client().Get(t.Context(), "session").Err(); !errors.Is(err, redis.Nil) {
				t.Errorf("after a day %s still has the session: %v, want %v", n.ID(), err, redis.Nil)
			}
			if ttl := n.Client().TTL(t.Context(), "cart").Val(); ttl != time.Hour {
				t.Errorf("at %s the cart has %s left, want 1h", n.ID(), ttl)
			}
		}
		time.Sleep(time.Minute)
		if now := l.Master(t); now != master {
			t.Errorf("%s became master meanwhile, want no failover", now.ID())
		}
		for _, e := range l.Events() {
			if strings.Contains(e.Text, "sdown") || strings.Contains(e.Text, "tilt") {
				t.Errorf("a sentinel noticed: %s, want no reaction", e.Text)
			}
		}
	})
}

// After Advance, the times that a program computes from its own clock still mean what it meant.
func TestAbsoluteTimesAfterAdvance(t *testing.T) {
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		if err := l.Advance(24 * time.Hour); err != nil {
			t.Fatal(err)
		}
		ctx, master := t.Context(), l.Master(t).Client()
		inAnHour := time.Now().Add(time.Hour)
		master.Set(ctx, "expireat", "v", 0)
		master.ExpireAt(ctx, "expireat", inAnHour)
		master.SetArgs(ctx, "exat", "v", redis.SetArgs{ExpireAt: inAnHour})
		master.Set(ctx, "getex", "v", 0)
		master.Do(ctx, "GETEX", "getex", "PXAT", inAnHour.UnixMilli())
		master.Do(ctx, "RESTORE", "restore", inAnHour.UnixMilli(), master.Dump(ctx, "getex").Val(), "ABSTTL")
		master.Eval(ctx, `redis.call("SET", KEYS[1], "v", "EXAT", redis.call("TIME")[1] + 3600)`, []string{"script"})
		if err := l.WaitReady(ctx); err != nil {
			t.Fatal(err)
		}
		for _, n := range l.Nodes() {
			for _, key := range []string{"expireat", "exat", "getex", "restore", "script"} {
				if left := n.Client().TTL(ctx, key).Val(); left < time.Hour-2*time.Second || left > time.Hour {
					t.Errorf("%s: %s has %s left, not an hour", n.ID(), key, left)
				}
			}
			if at := n.Client().ExpireTime(ctx, "expireat").Val(); at != time.Duration(inAnHour.Unix())*time.Second {
				t.Errorf("%s: EXPIRETIME is %s, want %ds", n.ID(), at, inAnHour.Unix())
			}
		}
	})
}

func TestAnswers(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		ctx, client := t.Context(), l.Master(t).Client()
		answer := func(a lab.Answer) {
			t.Helper()
			if err := l.Answer("master", a); err != nil {
				t.Fatal(err)
			}
		}
		answer(lab.Answer{To: "GET", Key: "user:*", Error: "LOADING Redis is loading the dataset in memory", Times: 2})
		for _, c := range []struct {
			key  string
			kind string
		}{{"user:1", "LOADING"}, {"cart", "redis:"}, {"user:2", "LOADING"}, {"user:3", "redis:"}} {
			if kind := lab.ErrorKind(client.Get(ctx, c.key).Err()); kind != c.kind {
				t.Errorf("%s: %q, want %v", c.key, kind, c.kind)
			}
		}

		answer(lab.Answer{To: "set", Cut: true, Times: 1})
		if kind := lab.ErrorKind(client.Set(ctx, "order", "1", 0).Err()); kind != "closed" {
			t.Errorf("a connection that ends gives %q, want %q", kind, "closed")
		}
		if got := client.Get(ctx, "order").Val(); got != "1" {
			t.Errorf("the write has not taken effect: %q, want %q", got, "1")
		}

		answer(lab.Answer{Key: "order", Late: 2 * time.Second})
		began := time.Now()
		if got := client.Get(ctx, "order").Val(); got != "1" || time.Since(began) != 2*time.Second {
			t.Errorf("%q after %s; want got = %q, elapsed = 2s", got, time.Since(began), "1")
		}
		if err := l.Heal(); err != nil {
			t.Fatal(err)
		}
		began = time.Now()
		if err := client.Get(ctx, "order").Err(); err != nil || time.Since(began) != 0 {
			t.Errorf("healed, it takes %s: %v; want 0, no error", time.Since(began), err)
		}
		if err := l.Answer("master", lab.Answer{Error: "OOM"}); err == nil {
			t.Error("an answer to nothing is taken")
		}
	})
}

// If a client has more workers than connections, they wait with timers that go-redis keeps for the next test.
func TestDefaultPoolInSeveralBubbles(t *testing.T) {
	work := func(t *testing.T, l *lab.Lab) {
		client := redis.NewClient(&redis.Options{Addr: l.Master(t).Addr(), Dialer: l.Dialer(lab.ClientEnd), PoolSize: 4})
		defer client.Close()
		if err := client.Ping(t.Context()).Err(); err != nil {
			t.Fatal(err)
		}
		if err := l.Delay("master", lab.ClientEnd, 10*time.Millisecond); err != nil {
			t.Fatal(err)
		}
		var all sync.WaitGroup
		for range 20 {
			all.Go(func() {
				if err := client.Incr(context.Background(), "n").Err(); err != nil {
					t.Error(err)
				}
			})
		}
		all.Wait()
	}
	for range 3 {
		inproc.Simulate(t, lab.Single(), work)
	}
	l := inproc.Run(t, lab.Single()) // and in real time after that
	work(t, l)
}

func TestFilteringEventsLeavesTheLabsHistory(t *testing.T) {
	l := lab.Run(t, lab.Single(), inproc.New())
	l.Note("", "test.first", "", nil)
	l.Note("", "test.second", "", nil)
	isFirst := func(e lab.Event) bool { return e.Kind == "test.first" }

	filtered := slices.DeleteFunc(l.Events(), isFirst)

	testkit.Equal(t, "the filtered events have the first note", slices.ContainsFunc(filtered, isFirst), false)
	testkit.Equal(t, "the lab has the first note", slices.ContainsFunc(l.Events(), isFirst), true)
}
