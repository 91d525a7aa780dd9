package libraries

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
)

// newGoRedis returns the go-redis client that suits the topology, with default options except for the dialer.
func newGoRedis(t *testing.T, l *lab.Lab, name string) (c redis.UniversalClient) {
	switch first := l.Nodes()[0]; {
	case len(l.Sentinels()) > 0:
		c = redis.NewFailoverClient(&redis.FailoverOptions{MasterName: lab.MyMaster, SentinelAddrs: l.AllSentinelAddrs(), Dialer: l.Dialer(name)})
	case first.Spec().Cluster:
		c = redis.NewClusterClient(&redis.ClusterOptions{Addrs: nodeAddrs(l), Dialer: l.Dialer(name)})
	default:
		c = redis.NewClient(&redis.Options{Addr: first.Addr(), Dialer: l.Dialer(name)})
	}
	t.Cleanup(func() { c.Close() })
	return c
}

func nodeAddrs(l *lab.Lab) (addrs []string) {
	for _, n := range l.Nodes() {
		addrs = append(addrs, n.Addr())
	}
	return addrs
}

func goRedisStore(c redis.UniversalClient) store {
	return store{
		put: func(ctx context.Context, key string, replicas int) error {
			if replicas == 0 {
				return c.Set(ctx, key, "tea", 0).Err()
			}
			p := c.Pipeline() // WAIT must use the same connection as the write
			if cluster, ok := c.(*redis.ClusterClient); ok {
				master, err := cluster.MasterForKey(ctx, key)
				if err != nil {
					return err
				}
				p = master.Pipeline()
			}
			p.Set(ctx, key, "tea", 0)
			wait := p.Do(ctx, "WAIT", replicas, 1000)
			_, err := p.Exec(ctx)
			if cluster, ok := c.(*redis.ClusterClient); ok && err != nil {
				cluster.ReloadState(ctx) // a node's own client doesn't follow redirections
			}
			got, _ := wait.Int64()
			return confirmed(got, err, replicas)
		},
		has: func(ctx context.Context, key string) (bool, error) {
			n, err := c.Exists(ctx, key).Result()
			return n == 1, err
		},
	}
}

func newGoRedisStore(t *testing.T, l *lab.Lab) store {
	return goRedisStore(newGoRedis(t, l, "client-a"))
}

func goRedisOrders(t *testing.T, l *lab.Lab) { placeOrders(t, l, newGoRedisStore(t, l)) }

func TestGoRedisSingle(t *testing.T) { survives(t, singleTopology(), goRedisOrders) }

func TestGoRedisFailover(t *testing.T) { survives(t, sentinelTopology(), goRedisOrders) }

func TestGoRedisCluster(t *testing.T) { survives(t, clusterTopology(), goRedisOrders) }

// goRedisNews publishes news to a subscriber. Pub/sub may lose messages and a retry may repeat them, but the subscriber must be back after the faults.
func goRedisNews(t *testing.T, l *lab.Lab) {
	publisher := newGoRedis(t, l, "client-publisher")
	subscription := newGoRedis(t, l, "client-subscriber").Subscribe(t.Context(), "news")
	var received sync.Map
	var subscriber sync.WaitGroup
	defer subscriber.Wait()
	defer subscription.Close()
	subscriber.Go(func() {
		for m := range subscription.Channel() {
			received.Store(m.Payload, true)
		}
	})
	for i := range 50 {
		publisher.Publish(t.Context(), "news", fmt.Sprint("news-", i))
		time.Sleep(200 * time.Millisecond)
	}
	l.Settle(t)
	mustRecover(t, "receiving", func() error {
		if _, ok := received.Load("last"); ok {
			return nil
		}
		return errors.Join(errors.New("the message has not arrived"), publisher.Publish(t.Context(), "news", "last").Err())
	})
}

func TestGoRedisPubSub(t *testing.T) {
	t.Run("single", func(t *testing.T) { survives(t, singleTopology(), goRedisNews) })
	t.Run("sentinel", func(t *testing.T) { survives(t, sentinelTopology(), goRedisNews) })
	t.Run("cluster", func(t *testing.T) { survives(t, clusterTopology(), goRedisNews) })
}
