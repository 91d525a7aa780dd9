package node

import (
	"context"
	"strconv"
	"sync"
	"testing"
)

// TestForkIsPointInTime copies the data while other clients change it and while it is being saved.
func TestForkIsPointInTime(t *testing.T) {
	n := testNode(t)
	client := testClient(t, n.Addr().String())
	fillAllTypes(t, client)
	for i := range 20 * bucketsPerCopyStep {
		if err := client.Set(t.Context(), "k"+strconv.Itoa(i), i, 0).Err(); err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	var others sync.WaitGroup
	others.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			client.Del(ctx, "k"+strconv.Itoa(i%(20*bucketsPerCopyStep)))
			client.Append(ctx, "k"+strconv.Itoa(i*7%(20*bucketsPerCopyStep)), "more")
		}
	})
	others.Go(func() {
		for ctx.Err() == nil {
			client.BgSave(ctx)
		}
	})
	for range 10 {
		n.enter()
		own, err := n.newEmptyFork()
		if err != nil {
			t.Fatal(err)
		}
		want := keyspaceDigest(n.ks)
		n.copyKeysToFork(own.ks)
		n.leave()
		if got := keyspaceDigest(own.ks); got != want {
			t.Errorf("the copy is %s, the data were %s", got.String(), want.String())
		}
		own.Kill()
	}
	cancel()
	others.Wait()
}
