package wiretest

import (
	"context"
	"strconv"
	"sync"
	"testing"

	"redislab/node/internal/part/debugcmd"
)

// TestForkIsPointInTime copies the data while other clients change it and while it is being saved.
func TestForkIsPointInTime(t *testing.T) {
	const keys = 5120 // enough for twenty steps of the copy
	n := testNode(t)
	client := testClient(t, n.Addr().String())
	fillAllTypes(t, client)
	for i := range keys {
		if err := client.Set(t.Context(), "k"+strconv.Itoa(i), i, 0).Err(); err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	var others sync.WaitGroup
	others.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			client.Del(ctx, "k"+strconv.Itoa(i%keys))
			client.Append(ctx, "k"+strconv.Itoa(i*7%keys), "more")
		}
	})
	others.Go(func() {
		for ctx.Err() == nil {
			client.BgSave(ctx)
		}
	})
	for range 10 {
		parts(n).Enter()
		own, err := parts(n).Scripts.NewFork()
		if err != nil {
			t.Fatal(err)
		}
		want := debugcmd.KeyspaceDigest(parts(n).Keys)
		parts(n).Disk.CopyKeysToFork(own.Keys)
		parts(n).Leave()
		if got := debugcmd.KeyspaceDigest(own.Keys); got != want {
			t.Errorf("the copy is %s, the data were %s", got.String(), want.String())
		}
		own.Host.Kill()
	}
	cancel()
	others.Wait()
}
