package shop

import (
	"context"
	"errors"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/sweep"
)

func TestSlotMap(t *testing.T) {
	for _, takeDown := range []func(*lab.Node) error{(*lab.Node).Pause, (*lab.Node).Kill, (*lab.Node).PowerOff} {
		withLab(t, clusterLab(), func(t *testing.T, l *lab.Lab) {
			ctx, env := t.Context(), labEnv(t, l, "client-shop")
			conns := spyOnConnections(&env)
			ratings := OpenRatings(env)
			for _, sku := range []string{"tea", "cup"} { // they have different masters
				conns.dials.Store(0)
				for range 40 {
					noError(t, "Rate", ratings.Rate(ctx, sku, 3))
				}
				if conns.dials.Load() > 30 {
					t.Fatalf("40 calls of Rate have opened %d connections", conns.dials.Load())
				}

				old := l.MasterOf(t, "stars:"+sku)
				noError(t, "taking down "+old.ID(), takeDown(old))
				rated := make(chan error, 1)
				go func() { // the customer keeps trying, also before the election
					for ratings.Rate(ctx, sku, 5) != nil && ctx.Err() == nil {
						if sku == "cup" {
							_ = ratings.Rate(ctx, "tea", 5) // other customers reach a healthy master
						}
						time.Sleep(100 * time.Millisecond)
					}
					rated <- nil
				}()
				master, err := l.WaitMasterOf(ctx, "stars:"+sku, old)
				noError(t, "waiting for the election", err)
				worksWithin(t, 5*time.Second, "Rate after the election", func() error {
					if len(rated) == 0 {
						return errors.New("no call has succeeded")
					}
					return nil
				})
				master.Check(t, "stars:"+sku, "5")
				noError(t, "repairing "+old.ID(), errors.Join(old.Repair(ctx), l.WaitReady(ctx)))
			}
			if conns.open.Load() > 18 {
				t.Fatalf("after two elections, %d connections to six nodes are open", conns.open.Load())
			}
		})
	}

	sweepLab(t, clusterLab(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		ratings := OpenRatings(sweptEnv(t, l, c))
		if c.Run(func(ctx context.Context) error { return ratings.Rate(ctx, "tea", 5) }) == nil {
			l.MasterOf(t, "stars:tea").Check(t, "stars:tea", "5")
		}
	})
}
