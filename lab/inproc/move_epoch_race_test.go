package inproc_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
)

// wantOwnerEverywhere lets the gossip settle, and checks that all nodes give a master the same slots.
func wantOwnerEverywhere(t *testing.T, l *lab.Lab, owner, want string) {
	t.Helper()
	mustDo(t, l, "wait 30s")
	for _, n := range l.View(t.Context()).Nodes {
		if got := fmt.Sprint(n.Cluster.Member(owner).Slots); got != want {
			t.Errorf("%s says that %s has %s, want %s", n.ID, owner, got, want)
		}
	}
}

// Two masters that bump at once share an epoch, as a node that has just joined may do. The one with the lower ID then takes a higher one.
func TestMoveHoldsWhileEpochsChange(t *testing.T) {
	for name, collides := range map[string]bool{"source is ahead": false, "source collides with target": true} {
		t.Run(name, func(t *testing.T) {
			inproc.Repeat(t, 1, func(t *testing.T, b *inproc.Backend) {
				l, ctx := lab.Run(t, lab.Cluster(3, 0).With(lab.Set("cluster-node-timeout", "15000")), b), t.Context()
				from, to, first, want := l.MustNode("node-1"), l.MustNode("node-3"), 0, "[0-63 10923-16383]"
				if collides {
					to, want = l.MustNode("node-2"), "[0-63 5461-10922]"
					if from.ClusterID() > to.ClusterID() {
						from, to, first, want = to, from, 5461, "[0-5524]"
					}
				}
				from.Do(ctx, "SET", lab.KeyIn(first), "v")
				mustDo(t, l, "delay-one-way "+from.ID()+" * 5s bus")
				from.Do(ctx, "CLUSTER", "BUMPEPOCH")
				to.Do(ctx, "CLUSTER", "BUMPEPOCH") // node-3 believes that it has the highest epoch already
				// On a busy machine, the source sends packets just before the target takes the slots.
				to.Client().AddHook(beforeTransaction(func() { mustDo(t, l, "wait 4s") }))
				mustDo(t, l, "reshard 64 "+from.ID()+" "+to.ID())
				wantOwnerEverywhere(t, l, to.ID(), want)
				if keys := to.Client().DBSize(ctx).Val(); keys != 1 {
					t.Errorf("the target has %d keys, want 1", keys)
				}
			})
		})
	}
}

// beforeTransaction is a go-redis hook.
type beforeTransaction func()

func (beforeTransaction) DialHook(next redis.DialHook) redis.DialHook          { return next }
func (beforeTransaction) ProcessHook(next redis.ProcessHook) redis.ProcessHook { return next }

func (f beforeTransaction) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error {
		if cmds[0].Name() == "multi" {
			f()
		}
		return next(ctx, cmds)
	}
}

func TestMoveFailsIfTheSourceOvertakesAtTheLastMoment(t *testing.T) {
	inproc.Repeat(t, 1, func(t *testing.T, b *inproc.Backend) {
		l, ctx := lab.Run(t, lab.Cluster(3, 0).With(lab.Set("cluster-node-timeout", "15000")), b), t.Context()
		l.MustNode("node-3").Client().AddHook(beforeTransaction(func() {
			mustDo(t, l, "delay-one-way node-1 * 5s bus")
			l.MustNode("node-1").Do(ctx, "CLUSTER", "BUMPEPOCH")
			mustDo(t, l, "wait 4s") // for a packet with the new epoch and the old slots
		}))
		if _, err := l.MoveSlots(ctx, lab.Move{From: "node-1", To: "node-3", Count: 64}); err == nil {
			t.Error("the move succeeded, want an error")
		}
		wantOwnerEverywhere(t, l, "node-3", "[0-63 10923-16383]")
	})
}
