package proc_test

import (
	"fmt"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/proc"
	"redislab/node/recording"
	"redislab/node/version"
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
			slots := []lab.Slots{{First: 7, Last: 7}, {First: 3000, Last: 4000}}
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
