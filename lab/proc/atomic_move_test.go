package proc_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/proc"
	"redislab/lab/view"
	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
)

// Slots go to another master and back, and at last a master gives away all that it has.
func TestAtomicMoveOnRealServers(t *testing.T) {
	for _, v := range []version.Version{version.Redis70, version.Redis88, version.Valkey91} {
		t.Run(v.String(), func(t *testing.T) {
			b, err := proc.RedisAt(recording.RequireServerOf(t, v))
			if err != nil {
				t.Fatal(err)
			}
			l, ctx := lab.Run(t, lab.Cluster(3, 1), b), t.Context()
			for i := range 100 {
				l.MustNode("node-1").Client().Set(ctx, fmt.Sprint("{b}", i), i, 0) // slot 3300
			}
			slots := []view.Slots{{First: 7, Last: 7}, {First: 3000, Last: 4000}}
			if v == version.Redis70 {
				if err := l.Do(ctx, "reshard 1 node-1 node-2 atomic"); err == nil || !strings.Contains(err.Error(), "has no atomic slot migration") {
					t.Errorf("error = %v, want a refusal", err)
				}
				return
			}
			for _, m := range []lab.Move{{To: "node-2", Slots: slots}, {To: "node-1", Slots: slots}, {To: "node-3", From: "node-1", Count: 5461}} {
				m.Atomic = true
				moved, err := l.MoveSlots(ctx, m)
				if keys := l.MustNode(m.To).Client().DBSize(ctx).Val(); err != nil || moved.Keys != 100 || keys != 100 {
					t.Fatalf("%+v: moved %+v, %v; the target has %d keys, want 100", m, moved, err, keys)
				}
			}
		})
	}
}

func TestMovesKeepAllDatabasesOnRealValkey(t *testing.T) {
	b, err := proc.RedisAt(recording.RequireServerOf(t, version.Valkey91))
	if err != nil {
		t.Fatal(err)
	}
	databases := lab.Set("cluster-databases", "16")
	l, ctx := lab.Run(t, lab.Cluster(3, 1, databases), b), t.Context()
	each := func(do func(c *redis.Client, key, value string)) {
		owner := l.MasterOf(t, view.KeyIn(0))
		for _, db := range []int{0, 3, 15} {
			c := owner.Client(func(o *redis.Options) { o.DB = db })
			for i := range 25 {
				do(c, fmt.Sprint(view.KeyIn(0), i), fmt.Sprint(db, "/", i))
			}
		}
	}
	each(func(c *redis.Client, key, value string) { c.Set(ctx, key, value, 0) })
	check := func(after string) {
		each(func(c *redis.Client, key, value string) {
			if got, err := c.Get(ctx, key).Result(); got != value {
				t.Fatalf("after %s: %s = %q, %v; want %s", after, key, got, err, value)
			}
		})
	}
	for _, lines := range []string{
		"reshard 2 node-1 node-2", "reshard 2 node-2 node-1 atomic", "reshard 1 node-1 node-3 over 100ms",
		"open-slot 0 node-1; move-keys 0 30; close-slot 0 node-3", "open-slot 0 node-1; move-keys 0 30; settle",
	} {
		for line := range strings.SplitSeq(lines, "; ") {
			if err := l.Do(ctx, line); err != nil {
				t.Fatalf("%s: %v", line, err)
			}
		}
		if err := l.WaitReady(ctx); err != nil {
			t.Fatalf("%s: %v", lines, err)
		}
		check(lines)
	}
	if _, err := l.AddNode(ctx, backend.NodeSpec{ID: "node-7", Cluster: true, Directives: []backend.Directive{databases}}); err != nil {
		t.Fatal(err)
	}
	if err := cmp.Or(l.WaitReady(ctx), l.Do(ctx, "reshard 1 node-1 node-7"), l.RemoveNode(ctx, "node-7"), l.WaitReady(ctx)); err != nil {
		t.Fatal(err)
	}
	check("RemoveNode")
}
