package explore_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/check"
	"redislab/lab/explore"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/node/testkit/testset"
)

// stuckClient is a program that doesn't recover from some fault, unless it is fixed.
type stuckClient struct {
	code     string // of the story
	topology lab.Topology
	open     func(t *testing.T, l *lab.Lab, isFixed bool) (operation func() error)
}

func stuckClients() []stuckClient {
	cluster := lab.Cluster(3, 1, lab.Set("cluster-node-timeout", "5000"))
	return []stuckClient{
		{"stale-slot-map", cluster, func(t *testing.T, l *lab.Lab, isFixed bool) func() error { // redis/go-redis#3979
			c := ownClusterClient(t, l, isFixed)
			return func() error { return c.Set(t.Context(), "cart", 1, 0).Err() }
		}},
		{"dead-connection", lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "5000")), func(t *testing.T, l *lab.Lab, isFixed bool) func() error { // redis/go-redis#3811
			c := redis.NewFailoverClient(&redis.FailoverOptions{MasterName: lab.MyMaster, SentinelAddrs: l.SentinelAddrs(), Dialer: l.Dialer("client-a")})
			t.Cleanup(func() { c.Close() })
			return hearing(t, c.Subscribe, c.Publish, isFixed)
		}},
		{"slot-moved", cluster, func(t *testing.T, l *lab.Lab, isFixed bool) func() error {
			c := ownClusterClient(t, l, true)
			return hearing(t, c.SSubscribe, c.SPublish, isFixed)
		}},
	}
}

func ownClusterClient(t *testing.T, l *lab.Lab, reloadsOften bool) *redis.ClusterClient {
	o := &redis.ClusterOptions{Addrs: []string{l.Nodes()[0].Addr(), l.Nodes()[1].Addr()}, Dialer: l.Dialer("client-a")}
	if reloadsOften {
		o.ClusterStateReloadInterval, o.DialTimeout, o.ReadTimeout, o.DialerRetries = time.Second, time.Second, time.Second, 1
	}
	c := redis.NewClusterClient(o)
	t.Cleanup(func() { c.Close() })
	return c
}

// hearing returns an operation that publishes a message and waits for it. The fix is a new subscription after each silence.
func hearing(t *testing.T, subscribe func(context.Context, ...string) *redis.PubSub, publish func(context.Context, string, any) *redis.IntCmd, isFixed bool) func() error {
	sub, sent := subscribe(t.Context(), "news"), 0
	t.Cleanup(func() { sub.Close() })
	receive := func() (any, error) {
		m, err := sub.ReceiveTimeout(t.Context(), time.Second)
		if err != nil {
			sub.Close()
			sub = subscribe(t.Context(), "news")
		}
		return m, err
	}
	if !isFixed {
		messages := sub.Channel()
		receive = func() (any, error) {
			select {
			case m := <-messages:
				return m, nil
			case <-time.After(time.Second):
				return nil, errors.New("no message")
			}
		}
	}
	return func() error {
		sent++
		err := publish(t.Context(), "news", sent).Err()
		for got := any(nil); err == nil; got, err = receive() {
			if m, ok := got.(*redis.Message); ok && m.Payload == fmt.Sprint(sent) {
				break
			}
		}
		return err
	}
}

func (c stuckClient) search(t *testing.T, isFixed bool, opts ...explore.Option) explore.Report {
	return inproc.Search(t, c.topology, func(t *testing.T, l *lab.Lab) {
		operation := c.open(t, l, isFixed)
		for end := time.Now().Add(10 * time.Second); time.Now().Before(end); time.Sleep(500 * time.Millisecond) {
			_ = operation() // errors are fine until Redis is back
		}
		if c.code == "slot-moved" && !isFixed { // after the repairs, only this flaw of the subscriber is left
			l.Settle(t)
		} else {
			l.WaitRecovered(t)
		}
		check.New(t).RecoversWithin(30*time.Second, operation)
	}, opts...)
}

func testStuckClients(t *testing.T, seeds uint64, schedules int) {
	for _, c := range stuckClients() {
		for seed := range seeds {
			t.Run(fmt.Sprint(c.code, "-", seed+1), func(t *testing.T) {
				r := c.search(t, false, explore.Seed(seed+1))
				if r.Failure == nil {
					t.Fatalf("nothing found in %s, want a failure", r.Summary())
				}
				if r.Failure.Story.Code != c.code {
					t.Errorf("got:\n%s\nwant the cause %s", r.Failure.In(say.En), c.code)
				}
			})
		}
		t.Run(c.code+"-fixed", func(t *testing.T) { wantSurvival(t, c.search(t, true, explore.Seed(1), explore.Schedules(schedules))) })
	}
}

func TestStuckClientsAreFound(t *testing.T) {
	testset.Release.Only(t)
	testStuckClients(t, 1, 15)
}

func TestTrialStuckClients(t *testing.T) {
	skipUnlessRelease(t)
	testStuckClients(t, 10, 300)
}

func TestRefusedFaultsAreNoPass(t *testing.T) {
	unpromotable := lab.Sentinel(1, 1).With(lab.Set("replica-priority", "0"))
	writer := func(t *testing.T, l *lab.Lab) { writeSteadily(t, l, time.Second) }
	r := inproc.Search(t, unpromotable, writer, explore.Only(explore.Failover), explore.Schedules(3), explore.Seed(1))
	if v, reason := r.Verdict(); v != verdict.NotJudged || r.Faults != 0 || !strings.Contains(reason.En, "none struck") {
		t.Errorf("got %s (%s) after %s, want not judged, since no fault struck", v, reason, r.Summary())
	}
}

func TestOneStallIsNoPass(t *testing.T) {
	if v, _ := (explore.Report{Wanted: 300, Tried: 300, Faults: 400, Stalled: 1}).Verdict(); v != verdict.NotJudged {
		t.Errorf("verdict = %s, want not judged", v)
	}
}

func TestWordsOfAMessageChooseNoCause(t *testing.T) {
	r := inproc.Search(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		c := l.Nodes()[0].Client()
		err := c.Set(t.Context(), "order:7", 1, 0).Err()
		writeSteadily(t, l, time.Second)
		l.Settle(t)
		if err == nil && l.Nodes()[0].Client().Exists(t.Context(), "order:7").Val() != 1 {
			t.Error("order:7 should be closed")
		}
	}, explore.Only(explore.Kill), explore.Seed(1))
	if f := r.Failure; f == nil || f.Story.Code != "lost-in-restart" || len(f.Story.Causes) != 1 {
		t.Errorf("got %+v, want only a write that was lost in a restart", f)
	}
}

func TestKeepGoingListsDistinctFailures(t *testing.T) {
	testset.All.Only(t)
	volatile := lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "2000"))
	r := inproc.Search(t, volatile, ordersBesideALog, explore.KeepGoing(), explore.Only(explore.Kill, explore.Isolate), explore.Schedules(40), explore.Seed(1))
	var got []string
	for _, f := range r.Failures() {
		got = append(got, f.Story.Code)
	}
	if slices.Sort(got); r.Tried != 40 || !slices.Equal(got, []string{"lost-in-failover", "lost-in-restart"}) {
		t.Errorf("got %q after %s, want each of the two losses once", got, r.Summary())
	}
}

func TestSearchPlaysTheStandardFailuresFirst(t *testing.T) {
	testset.All.Only(t)                                                       // TestFirstSchedulesAreTheStandardFailures checks the order without a lab
	r := inproc.Search(t, lab.Cluster(3, 1), func(t *testing.T, l *lab.Lab) { // like redis/rueidis#658, it follows only one failover
		var masters []*lab.Node
		write := func() error {
			owner, err := l.FindOwner(t.Context(), lab.SlotOf("b"))
			if err == nil && len(masters) < 2 && !slices.Contains(masters, owner) {
				masters = append(masters, owner)
			}
			return masters[len(masters)-1].Client().Set(t.Context(), "b", 1, 0).Err()
		}
		for range 10 {
			_ = write() // errors are fine until Redis is back
			time.Sleep(time.Second)
		}
		l.WaitRecovered(t)
		check.New(t).RecoversWithin(30*time.Second, write)
	}, explore.Seed(1), explore.Schedules(12), explore.Without(explore.Reshard))
	if r.Failure == nil || !strings.Contains(r.Failure.Scenario.String(), "CLUSTER FAILOVER") || !strings.Contains(r.Failure.In(say.En), "Attempts to connect to") {
		t.Errorf("got %+v after %s, want a failover and a death, with the facts", r.Failure, r.Summary())
	}
}

func TestARetryThatChangesNothingIsExplained(t *testing.T) {
	r := inproc.Search(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		c := redis.NewClient(&redis.Options{Addr: l.MustNode("node-1").Addr(), Dialer: l.Dialer("client-a")})
		defer c.Close()
		for i := range 30 {
			if isNew, err := c.SetNX(t.Context(), fmt.Sprint("key:", i), 1, time.Hour).Result(); err == nil && !isNew {
				t.Errorf("key:%d exists", i)
			}
			time.Sleep(200 * time.Millisecond)
		}
	}, explore.Only(explore.LoseReply), explore.Seed(1))
	if f := r.Failure; f == nil || f.Story.Code != "repeated-write" || !strings.Contains(f.In(say.En), "were sent again: 1") {
		t.Errorf("got %+v, want a repeated write", f)
	}
}
