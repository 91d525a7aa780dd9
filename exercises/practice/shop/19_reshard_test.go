package shop

import (
	"testing"
	"time"

	"redislab/lab"
)

func TestReshard(t *testing.T) {
	withLab(t, clusterLab(), func(t *testing.T, l *lab.Lab) {
		ctx, loyalty := t.Context(), OpenLoyalty(labEnv(t, l, "client-shop"))
		noError(t, "storing points", l.ClusterClient().MSet(ctx, "points:{ann}", 100, "credit:{ann}", 0).Err())
		redeemTen := func() error { return loyalty.Redeem(ctx, "ann", 10) }
		noError(t, "Redeem", redeemTen())

		move, err := l.OpenSlot(ctx, lab.SlotOf("ann"), l.MasterOf(t, "bob").ID())
		noError(t, "opening the slot", err)
		_, err = move.Keys(ctx, 1) // one of ann's two keys has moved, and the other follows in three seconds
		noError(t, "moving a key", err)
		l.Note("", lab.EventFault, "ann's slot begins to move to "+move.To.ID()+", with one of its two keys", nil)
		time.AfterFunc(3*time.Second, func() { _, _ = move.Finish(ctx) })
		noError(t, "Redeem during a reshard", returnsWithin(t, 15*time.Second, "Redeem", redeemTen))
		noError(t, "Redeem after a reshard", returnsWithin(t, 15*time.Second, "Redeem", redeemTen))

		l.Answer(move.To.ID(), lab.Answer{Key: "*", Cut: true, Times: 1})
		_ = returnsWithin(t, 15*time.Second, "Redeem", redeemTen) // it may fail: its reply is lost
		points, credit := move.To.Get("points:{ann}"), move.To.Get("credit:{ann}")
		if points != "60" || credit != "40" {
			t.Fatalf("after redeeming 4 × 10 points, ann has %s points and %s credit, want 60 and 40", points, credit)
		}
	})
}
