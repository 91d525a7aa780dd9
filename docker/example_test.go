package docker_test

import (
	"context"
	"fmt"

	"github.com/redis/go-redis/v9"

	"redislab/docker"
)

// This example needs Docker. It starts a master, two replicas and three sentinels, and writes to the master.
func Example() {
	ctx := context.Background()
	d, err := docker.RunSentinel(ctx, docker.Replicas(2))
	if err != nil {
		panic(err)
	}
	defer func() { _ = d.Close() }() // in a test: docker.CleanupContainer(t, d)

	url, err := d.ConnectionString(ctx)
	if err != nil {
		panic(err)
	}
	options, err := redis.ParseFailoverURL(url)
	if err != nil {
		panic(err)
	}
	client := redis.NewFailoverClient(options)
	defer func() { _ = client.Close() }()
	fmt.Println(client.Set(ctx, "city", "Paris", 0).Result())
}
