package shop

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"redislab/lab"
)

func TestMget(t *testing.T) {
	withLab(t, clusterLab(), func(t *testing.T, l *lab.Lab) {
		ctx, catalog, admin := t.Context(), OpenCatalog(labEnv(t, l, "client-shop")), l.ClusterClient()
		skus, want := []string{"unicorn"}, []string{""}
		for i := range 100 {
			skus, want = append(skus, fmt.Sprint(i)), append(want, fmt.Sprint("Tea no. ", i))
			noError(t, "storing a name", admin.Set(ctx, "name:"+skus[i+1], want[i+1], 0).Err())
		}
		names := func() error {
			got, err := catalog.Names(ctx, skus...)
			if err == nil && !slices.Equal(got, want) {
				return fmt.Errorf("got %d names: %q …; want 101: %q …", len(got), got[:min(3, len(got))], want[:3])
			}
			return err
		}
		noError(t, "Names of 101 products", names())

		l.Delay("client-shop", "*", 50*time.Millisecond)
		noError(t, "Names", returnsWithin(t, 2*time.Second, "with round trips of 100ms, Names", names))
		l.Heal()

		l.MasterOf(t, "name:0").Kill() // another master has name:unicorn
		if got, err := catalog.Names(ctx, "unicorn", "0"); err == nil && !slices.Equal(got, want[:2]) {
			t.Fatalf("the master of name:0 is dead, but Names = %q without an error", got)
		}
	})
}
