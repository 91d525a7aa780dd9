package shop

import (
	"context"
	"fmt"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/sweep"
)

func TestWaitReply(t *testing.T) {
	record := func(ctx context.Context, t *testing.T, refunds *Refunds, id string) (got Durability) {
		t.Helper()
		_ = returnsWithin(t, 2*time.Second, "Record", func() error {
			got = refunds.Record(ctx, id, 250)
			return nil
		})
		return got
	}
	withLab(t, lab.OneToMany(2), func(t *testing.T, l *lab.Lab) {
		awaitBothReplicas(t, l)
		env, master, id := labEnv(t, l, "client-shop"), l.Master(t), 0
		conns := spyOnConnections(&env)
		refunds := OpenRefunds(env)
		expect := func(when string, want Durability) {
			t.Helper()
			id++
			got := record(t.Context(), t, refunds, fmt.Sprint(id))
			if got != want {
				t.Fatalf("%s, Record = %q, want %q", when, got, want)
			}
			if want != NotStored {
				master.Check(t, fmt.Sprint("refund:", id), "250")
			}
		}
		l.Delay("node-1", "node-2", 350*time.Millisecond)
		expect("with a replica that takes 700ms", Safe)

		l.Cut("node-1", "node-3")
		expect("with one of two replicas cut off", AtRisk)
		l.Cut("node-1", "node-2")
		for range 5 {
			expect("with both replicas cut off", AtRisk)
		}
		accept := refuseWrites(t, l, master)
		for range 5 {
			expect("while the master refuses writes", NotStored)
		}
		accept()
		if conns.open.Load() > 4 {
			t.Fatalf("12 calls of Record have left %d connections open", conns.open.Load())
		}

		time.AfterFunc(500*time.Millisecond, func() { master.Kill() })
		got := record(t.Context(), t, refunds, "late")
		if got != AtRisk {
			t.Fatalf("when the master dies during WAIT, Record = %q, want %q", got, AtRisk)
		}
		noError(t, "restarting the master", master.Restart(t.Context()))
		refunds = OpenRefunds(env)
		l.Answer("master", lab.Answer{To: "wait", Cut: true})
		expect("when the reply to WAIT is lost", AtRisk)
		master.Kill()
		expect("with a dead master", NotStored)
	})

	sweepLab(t, lab.OneToMany(2), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		refunds := OpenRefunds(sweptEnv(t, l, c))
		l.Delay("node-1", "node-2", 200*time.Millisecond)
		var got Durability
		_ = c.Run(func(ctx context.Context) error {
			got = record(ctx, t, refunds, "1")
			if got == Safe && !l.MustNode("node-2").Exists("refund:1") {
				t.Fatalf("Record = %q, but the replica node-2 doesn't have the refund", got)
			}
			return nil
		})
		if got != NotStored && !l.Master(t).Exists("refund:1") {
			t.Fatalf("Record = %q, but the master doesn't have the refund", got)
		}
	})
}
