package examples_test

import (
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
)

func TestAppendOnlyFileSurvivesACrash(t *testing.T) {
	topology := lab.Single().With(lab.Set("appendonly", "yes"), lab.Set("appendfsync", "always"))
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
		ctx, node := t.Context(), l.Master(t)
		rdb := redis.NewClient(&redis.Options{Addr: node.Addr()})
		l.Adopt(rdb) // the lab connects it to the simulated network, and closes it
		if err := rdb.Set(ctx, "greeting", "hello", 0).Err(); err != nil {
			t.Fatal(err)
		}

		node.Kill()
		if err := rdb.Ping(ctx).Err(); err == nil {
			t.Fatal("a killed node has answered")
		}
		if err := node.Restart(ctx); err != nil {
			t.Fatal(err)
		}

		if got, err := rdb.Get(ctx, "greeting").Result(); got != "hello" {
			t.Errorf("after the restart, GET = %q, %v; want hello", got, err)
		}
	})
}
