package sweep_test

import (
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/sweep"
	"redislab/node/testkit/testset"
)

// subscriber describes a service that keeps a price in memory, and reads it again at each message.
type subscriber struct {
	subscribe  func(c redis.UniversalClient, ctx context.Context, channels ...string) *redis.PubSub
	channel    string
	publish    string // the command that announces a change; "" if Redis does
	catchesUp  bool
	viaAddress bool
}

func onChannel() subscriber {
	return subscriber{subscribe: redis.UniversalClient.Subscribe, channel: "prices", publish: "PUBLISH", catchesUp: true}
}

func (s subscriber) followsPrices(t *testing.T, l *lab.Lab, c *sweep.Case) {
	rdb, admin := connect(l, c.Dialer()), connect(l, l.Dialer("client-admin"))
	if s.viaAddress {
		rdb = connectTo(l, c.Addresses())
	}
	var price atomic.Value
	sub := s.subscribe(rdb, t.Context(), s.channel)
	defer func() { _ = sub.Close() }()
	_, err := sub.Receive(t.Context())
	testkit.Must(t, err)
	go func() {
		for event := range sub.ChannelWithSubscriptions() {
			if _, isMessage := event.(*redis.Message); isMessage || s.catchesUp {
				price.Store(rdb.Get(t.Context(), "price").Val())
			}
		}
	}()
	_ = c.Run(func(ctx context.Context) error {
		for _, next := range []string{"3", "4"} {
			admin.Set(ctx, "price", next, 0)
			if s.publish != "" {
				admin.Do(ctx, s.publish, "prices", next)
			}
		}
		return nil
	})
	if price.Load() != "4" {
		t.Errorf("the service has the price %v, want 4", price.Load())
	}
}

func TestSubscriberThatCatchesUpSurvives(t *testing.T) {
	pattern, shard, keyspace := onChannel(), onChannel(), onChannel()
	pattern.subscribe, pattern.channel = redis.UniversalClient.PSubscribe, "pri*"
	shard.subscribe, shard.publish = redis.UniversalClient.SSubscribe, "SPUBLISH"
	keyspace.channel, keyspace.publish = "__keyspace@0__:price", ""
	for name, c := range map[string]struct {
		topology lab.Topology
		subscriber
	}{
		"channel":   {lab.Single(), onChannel()},
		"pattern":   {lab.Single(), pattern},
		"shard":     {lab.Cluster(3, 0), shard},
		"bus":       {lab.Cluster(3, 0), onChannel()},
		"keyspace":  {lab.Single().With(lab.Set("notify-keyspace-events", "KEA")), keyspace},
		"sentinels": {sentinels(), onChannel()},
	} {
		t.Run(name, func(t *testing.T) {
			r := inproc.Sweep(t, c.topology, c.followsPrices, sweep.Only(sweep.LoseMessage), sweep.Lab(lab.Strict()))
			testkit.Equal(t, "lost messages", r.Cases[sweep.LoseMessage], 2)
		})
	}
}

func TestLostMessagesOnRealRedis(t *testing.T) {
	testset.All.Only(t)
	s := onChannel()
	s.viaAddress = true
	r := inproc.Sweep(t, lab.Single(), s.followsPrices, sweep.Only(sweep.LoseMessage), onRealRedis(t))
	testkit.Equal(t, "lost messages", r.Cases[sweep.LoseMessage], 2)
}

func TestSubscriberThatMissesAMessageFails(t *testing.T) {
	s := onChannel()
	s.catchesUp = false
	out := failure(t, s.followsPrices, sweep.Only(sweep.LoseMessage))
	wantTexts(t, out, "/node-1,message,1,lose-message", `the message on prices ("3") is lost`,
		"+1.100 s  the test's checks begin") // a second after the new subscription
}

func TestMessagesAreLostOnlyOnRequest(t *testing.T) {
	body := func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb := connect(l, c.Dialer())
		sub := rdb.Subscribe(t.Context(), "prices")
		defer func() { _ = sub.Close() }()
		_, _ = sub.Receive(t.Context())
		_ = c.Run(func(ctx context.Context) error {
			if rdb.Publish(ctx, "prices", 3).Val() == 1 {
				_, _ = sub.ReceiveMessage(ctx)
			}
			return nil
		})
	}
	others := slices.DeleteFunc(sweep.Faults(), func(f sweep.Fault) bool { return f == sweep.LoseRequest })
	r := inproc.Sweep(t, lab.Single(), body, sweep.Without(others...))
	testkit.Equal(t, "faults", slices.Sorted(maps.Keys(r.Cases)), []sweep.Fault{sweep.LoseRequest})
	wantTexts(t, r.String(), "add sweep.WithLostMessages()")

	r = inproc.Sweep(t, lab.Single(), body, sweep.Without(others...), sweep.WithLostMessages())
	testkit.Equal(t, "cases", r.Cases, map[sweep.Fault]int{sweep.LoseRequest: 1, sweep.LoseMessage: 1})
}

func TestSweepWithoutMessagesIsNotJudged(t *testing.T) {
	publishes := running(func(ctx context.Context, _ *testing.T, rdb *redis.Client) { rdb.Publish(ctx, "prices", 3) })
	wantTexts(t, failure(t, publishes, sweep.WithLostMessages()), "not judged: no message has reached the swept client")
}
