// Goredis counts visits, listens for the new counts, and waits for jobs, until it is killed.
//
//	redislab drill sentinel -- ./goredis [--fixed]
//	redislab drill cluster -- ./goredis --cluster [--fixed]
//
// This package is only wiring; it is an example, and no test runs it.
package main

import (
	"context"
	"errors"
	"flag"
	"log"
	"os"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

var (
	fixed   = flag.Bool("fixed", false, "use the corrected form")
	cluster = flag.Bool("cluster", false, "connect to the cluster in REDIS_NODES")
)

func main() {
	flag.Parse()
	ctx, client := context.Background(), connect()
	go repeat("listen", func() error { return listen(ctx, client) })
	go repeat("take job", func() error { return client.BLPop(ctx, 2*time.Second, "{shop}:jobs").Err() })
	repeat("write", func() error {
		time.Sleep(200 * time.Millisecond)
		visits, err := client.Incr(ctx, "{shop}:visits").Result()
		if err != nil {
			return err
		}
		return client.Publish(ctx, "{shop}:news", visits).Err()
	})
}

func connect() redis.UniversalClient {
	if *cluster {
		opts := &redis.ClusterOptions{Addrs: strings.Split(os.Getenv("REDIS_NODES"), ",")}
		if *fixed {
			opts.ClusterStateReloadInterval = 2 * time.Second // a dead node sends no MOVED
			opts.DialTimeout = time.Second                    // the client dials a silent node several times
		}
		return redis.NewClusterClient(opts)
	}
	if sentinels := os.Getenv("REDIS_SENTINELS"); sentinels != "" {
		return redis.NewFailoverClient(&redis.FailoverOptions{
			MasterName:    os.Getenv("REDIS_MASTER_NAME"),
			SentinelAddrs: strings.Split(sentinels, ","),
		})
	}
	opts, err := redis.ParseURL(os.Getenv("REDIS_URL"))
	if err != nil {
		log.Fatal(err)
	}
	return redis.NewClient(opts)
}

func listen(ctx context.Context, client redis.UniversalClient) error {
	subscription := client.Subscribe(ctx, "{shop}:news")
	defer subscription.Close()
	if !*fixed {
		for range subscription.Channel() {
		}
		return nil
	}
	// Messages come five times a second, so silence means that the subscription is dead.
	for {
		if _, err := subscription.ReceiveTimeout(ctx, 3*time.Second); err != nil {
			return err
		}
	}
}

func repeat(name string, step func() error) {
	for {
		if err := step(); err != nil && !errors.Is(err, redis.Nil) {
			log.Printf("%s: %v", name, err)
			time.Sleep(500 * time.Millisecond)
		}
	}
}
