package shop

import (
	"context"
	"errors"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/sweep"
)

func TestReshard(t *testing.T) {
	account := func(t *testing.T, l *lab.Lab) string {
		master := l.MasterOf(t, "ann")
		return master.Get("points:{ann}") + " points and " + master.Get("credit:{ann}") + " credit"
	}
	withLab(t, clusterLab(), func(t *testing.T, l *lab.Lab) {
		ctx, loyalty := t.Context(), OpenLoyalty(labEnv(t, l, "client-shop"))
		mustDo(t, l.MasterOf(t, "ann"), "MSET", "points:{ann}", 100, "credit:{ann}", 0)
		redeemTen := func() error { return loyalty.Redeem(ctx, "ann", 10) }
		noError(t, "Redeem", redeemTen())

		move, err := l.OpenSlot(ctx, lab.SlotOf("ann"), l.MasterOf(t, "bob").ID())
		noError(t, "opening the slot", err)
		_, err = move.Keys(ctx, 1)
		noError(t, "moving a key", err)
		note(l, "ann's slot begins to move to %s, with one of its two keys", move.To.ID())
		impatient, cancel := context.WithCancel(ctx)
		cancelAfter(l, 7*time.Second, cancel)
		err = returnsWithin(t, 9*time.Second, "with a context that ends after 7s, Redeem", func() error {
			return loyalty.Redeem(impatient, "ann", 10)
		})
		if err == nil || impatient.Err() == nil {
			t.Fatalf("during a reshard, Redeem = %v; want it to wait until ctx ends, and then to fail", err)
		}

		moved := make(chan error, 1)
		time.AfterFunc(longestWait(), func() {
			note(l, "ann's second key moves, and the reshard is interrupted")
			_, err := move.Keys(ctx, 1)
			moved <- err
		})
		const what = "both keys have moved and the slot is still open, but Redeem"
		noError(t, "Redeem during a long reshard", returnsWithin(t, longestWait()+time.Minute, what, redeemTen))
		noError(t, "moving a key", <-moved)
		_, err = move.Finish(ctx)
		noError(t, "moving the slot", errors.Join(err, l.WaitReady(ctx)))

		move.To.Kill()
		master, err := l.WaitMasterOf(ctx, "ann", move.To)
		noError(t, "waiting for the election", err)
		worksWithin(t, 5*time.Second, "Redeem after an election", redeemTen)
		if account(t, l) != "70 points and 30 credit" {
			t.Fatalf("after redeeming 3 × 10 of 100 points, ann has %s", account(t, l))
		}

		note(l, "the test sets ann's credit to n/a")
		mustDo(t, master, "SET", "credit:{ann}", "n/a")
		err = returnsWithin(t, time.Second, "with a credit that isn't a number, Redeem", redeemTen)
		if err == nil || master.Get("points:{ann}") != "70" {
			t.Fatalf("Redeem = %v, and ann has %s; want an error and 70 points", err, account(t, l))
		}
	})

	for _, takeDown := range []func(*lab.Node) error{(*lab.Node).Kill, (*lab.Node).Pause} {
		withLab(t, clusterLab(), func(t *testing.T, l *lab.Lab) { // with a fresh slot map, which isn't due for a reload
			loyalty, old := OpenLoyalty(labEnv(t, l, "client-shop")), l.MasterOf(t, "ann")
			mustDo(t, old, "MSET", "points:{ann}", 100, "credit:{ann}", 0)
			redeemTen := func() error { return loyalty.Redeem(t.Context(), "ann", 10) }
			noError(t, "Redeem", redeemTen())
			time.Sleep(time.Second)
			noError(t, "taking down "+old.ID(), takeDown(old))
			_, err := l.WaitMasterOf(t.Context(), "ann", old)
			noError(t, "waiting for the election", err)
			worksWithin(t, 5*time.Second, "Redeem after an election", redeemTen)
		})
	}

	sweepLab(t, clusterLab(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		loyalty := OpenLoyalty(sweptEnv(t, l, c))
		mustDo(t, l.MasterOf(t, "ann"), "MSET", "points:{ann}", 100, "credit:{ann}", 0)
		err := c.Run(func(ctx context.Context) error { return loyalty.Redeem(ctx, "ann", 10) })
		if c.Fault() == sweep.MoveSlot || c.Fault() == sweep.HalfMoveSlot {
			noError(t, "Redeem during a reshard", err)
		}
		got := account(t, l)
		if got != "90 points and 10 credit" && (err == nil || got != "100 points and 0 credit") {
			t.Fatalf("after redeeming 10 of 100 points, ann has %s. Redeem = %v", got, err)
		}
	})
}
