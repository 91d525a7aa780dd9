package shop

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/sweep"
)

func TestMget(t *testing.T) {
	withLab(t, clusterLab(), func(t *testing.T, l *lab.Lab) {
		ctx, catalog, admin := t.Context(), OpenCatalog(labEnv(t, l, "client-shop")), l.ClusterClient()
		skus, want := []string{"unicorn", "7"}, []string{"", "Tea no. 7"}
		for i := range 98 {
			skus, want = append(skus, fmt.Sprint(i)), append(want, fmt.Sprint("Tea no. ", i))
			noError(t, "storing a name", admin.Set(ctx, "name:"+skus[i+2], want[i+2], 0).Err())
		}
		names := func() error {
			got, err := catalog.Names(ctx, skus...)
			if err == nil && !slices.Equal(got, want) {
				return fmt.Errorf("got %d names: %q …; want 100: %q …", len(got), got[:min(3, len(got))], want[:3])
			}
			return err
		}
		noError(t, "Names of 100 products", names())
		got, err := catalog.Names(ctx)
		if len(got) > 0 || err != nil {
			t.Fatalf("Names of no products = %q, %v", got, err)
		}

		l.Delay("client-shop", "*", 50*time.Millisecond)
		noError(t, "Names", names()) // it may open more connections
		l.Cut(l.MasterOf(t, "name:0").ID(), "*", lab.ReplicationLink)
		want[2] = "Green tea"
		note(l, "the other team sets name:0 to Green tea")
		noError(t, "changing a name", admin.Set(ctx, "name:0", want[2], 0).Err())
		noError(t, "Names after a change", returnsWithin(t, time.Second, "with round trips of 100ms, Names", names))
		noError(t, "Names", returnsWithin(t, time.Second, "with round trips of 100ms and no key, Names", func() error {
			_, err := catalog.Names(ctx, want...) // no product has such a SKU
			return err
		}))
		l.Heal()

		isHonest := func(problem string) {
			t.Helper()
			got, err := catalog.Names(ctx, skus[:3]...)
			if err == nil && !slices.Equal(got, want[:3]) {
				t.Fatalf("the master of name:0 %s, but Names = %q without an error", problem, got)
			}
		}
		// Another master has name:unicorn.
		master := l.MasterOf(t, "name:0")
		_ = l.Answer(master.ID(), lab.Answer{Key: "name:0", Error: "ERR out of order"}) // real Redis lacks this fault
		isHonest("refuses to read it")
		master.Kill()
		isHonest("is dead")
	})

	sweepLab(t, clusterLab(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		catalog := OpenCatalog(sweptEnv(t, l, c))
		noError(t, "storing a name", l.ClusterClient().Set(t.Context(), "name:0", "Tea", 0).Err())
		_ = c.Run(func(ctx context.Context) error {
			got, err := catalog.Names(ctx, "unicorn", "0")
			mustWork := err == nil || c.Fault() == sweep.MoveSlot || c.Fault() == sweep.HalfMoveSlot
			if mustWork && !slices.Equal(got, []string{"", "Tea"}) {
				t.Fatalf("Names = %q, %v; want no name and Tea", got, err)
			}
			return err
		})
	})
}
