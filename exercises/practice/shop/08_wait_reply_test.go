package shop

import (
	"testing"
	"time"

	"redislab/lab"
)

func TestWaitReply(t *testing.T) {
	withLab(t, lab.OneToMany(2), func(t *testing.T, l *lab.Lab) {
		refunds, master := OpenRefunds(labEnv(t, l, "client-shop")), l.Master(t)
		record := func(when, id string, want Durability) {
			t.Helper()
			var got Durability
			_ = returnsWithin(t, 5*time.Second, "Record", func() error {
				got = refunds.Record(t.Context(), id, 250)
				return nil
			})
			if got != want {
				t.Fatalf("%s, Record = %q, want %q", when, got, want)
			}
			if want != NotStored {
				master.Check(t, "refund:"+id, "250")
			}
		}
		record("with healthy replicas", "1", Safe)

		l.Cut("node-1", "node-3")
		record("with one of two replicas cut off", "2", AtRisk)

		l.Answer("master", lab.Answer{To: "wait", Cut: true})
		record("when the reply to WAIT is lost", "3", AtRisk)

		master.Kill()
		record("with a dead master", "4", NotStored)
	})
}
