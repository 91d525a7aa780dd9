package libraries

import (
	"context"
	"errors"
	"path"
	"slices"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/lab/sweep"
)

type watchFunc = func(ctx context.Context, rdb *redis.ClusterClient, f func(*redis.Tx) error, key string) error

func plainWatch(ctx context.Context, rdb *redis.ClusterClient, f func(*redis.Tx) error, key string) error {
	return rdb.Watch(ctx, f, key)
}

// guardedWatch is the guard that README.md recommends.
func guardedWatch(ctx context.Context, rdb *redis.ClusterClient, f func(*redis.Tx) error, key string) error {
	hasRun := false
	err := rdb.Watch(ctx, func(tx *redis.Tx) error {
		hasRun = true
		return f(tx)
	}, key)
	if err == nil && !hasRun {
		err = errors.New("the key's slot is moving: try again")
	}
	return err
}

// droppedWrites returns the cases in which a transaction has reported success without its write.
func droppedWrites(t *testing.T, watch watchFunc, opts ...sweep.Option) (cases []string) {
	inproc.Sweep(t, lab.Cluster(3, 0), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb := redis.NewClusterClient(&redis.ClusterOptions{Addrs: []string{l.Nodes()[0].Addr()}, Dialer: c.Dialer()})
		l.Adopt(rdb)
		if err := rdb.Set(t.Context(), "points", 100, 0).Err(); err != nil {
			t.Fatal(err)
		}
		err := c.Run(func(ctx context.Context) error {
			return watch(ctx, rdb, func(tx *redis.Tx) error {
				_, err := tx.TxPipelined(ctx, func(p redis.Pipeliner) error { return p.Set(ctx, "points", 70, 0).Err() })
				return err
			}, "points")
		})
		if err == nil && l.MasterOf(t, "points").Get("points") != "70" {
			cases = append(cases, path.Base(t.Name()))
		}
	}, append(opts, sweep.Only(sweep.HalfMoveSlot), sweep.Lab(lab.Strict()))...)
	return cases
}

func TestClusterWatchDropsAWrite(t *testing.T) {
	check := func(t *testing.T, opts ...sweep.Option) {
		want := []string{"node-2,WATCH,1,half-move-slot"}
		if got := droppedWrites(t, plainWatch, opts...); !slices.Equal(got, want) {
			t.Errorf("Watch drops its write in %q, want %q", got, want)
		}
		if got := droppedWrites(t, guardedWatch, opts...); got != nil {
			t.Errorf("the guarded Watch drops its write in %q", got)
		}
	}
	t.Run("simulated", func(t *testing.T) { check(t) })
	t.Run("real-Redis", func(t *testing.T) {
		if _, err := proc.FindServer(); err != nil {
			t.Skip(err)
		}
		check(t, sweep.InRealTime(proc.Redis))
	})
}
