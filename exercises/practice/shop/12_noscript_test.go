package shop

import (
	"slices"
	"testing"
	"time"

	"redislab/lab"
)

func TestNoscript(t *testing.T) {
	withLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab) {
		ctx := t.Context()
		noError(t, "storing the stock", l.Master(t).Client().MSet(ctx, "stock:tea", 9, "stock:cup", 1).Err())
		stock, err := OpenStock(ctx, labEnv(t, l, "client-shop"))
		noError(t, "OpenStock", err)
		take := func(when string, want ...string) {
			t.Helper()
			if got, err := stock.Take(ctx, "tea", "cup"); !slices.Equal(got, want) || err != nil {
				t.Fatalf("%s, Take = %q, %v; want %q", when, got, err, want)
			}
		}
		take("at first", "tea", "cup")

		killAndReplaceMaster(t, l)
		time.Sleep(5 * time.Second) // the client has long heard of the new master
		take("after a failover", "tea")

		noError(t, "SCRIPT FLUSH", l.Master(t).Client().ScriptFlush(ctx).Err())
		take("after SCRIPT FLUSH", "tea")

		master := l.Master(t)
		master.Check(t, "stock:tea", "6")
		l.Delay("client-shop", "master", 400*time.Millisecond) // the rest sells out between two commands of Take
		time.AfterFunc(600*time.Millisecond, func() { master.Client().Set(ctx, "stock:tea", 0, 0) })
		_, err = stock.Take(ctx, "tea")
		noError(t, "Take beside another buyer", err)
		if tea, cups := master.Get("stock:tea"), master.Get("stock:cup"); tea != "0" || cups != "0" {
			t.Fatalf("another buyer took the last tea during Take. Oversold: %s tea and %s cups are left", tea, cups)
		}
	})
}
