package shop

import (
	"context"
	"slices"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/sweep"
)

func TestNoscript(t *testing.T) {
	withLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab) {
		mustDo(t, l.Master(t), "MSET", "stock:tea", 5, "stock:cup", 1)
		stock, err := OpenStock(t.Context(), labEnv(t, l, "client-shop"))
		noError(t, "OpenStock", err)
		take := func(when string, want ...string) {
			t.Helper()
			got, err := stock.Take(t.Context(), "tea", "unicorn", "cup", "tea")
			if !slices.Equal(got, want) || err != nil {
				t.Fatalf("%s, Take = %q, %v; want %q", when, got, err, want)
			}
		}
		take("at first", "tea", "cup", "tea")

		killAndReplaceMaster(t, l)
		time.Sleep(5 * time.Second) // the client has long heard of the new master
		take("after a failover", "tea", "tea")

		note(l, "an operator runs SCRIPT FLUSH")
		mustDo(t, l.Master(t), "SCRIPT", "FLUSH")
		take("after SCRIPT FLUSH", "tea")
		l.Master(t).Check(t, "stock:tea", "0")

		note(l, "40 buyers come for 35 teas")
		mustDo(t, l.Master(t), "SET", "stock:tea", 35)
		served := atOnce(t, l, 40, func(env Env, _ int) error {
			buyer, err := OpenStock(t.Context(), env)
			if err == nil {
				_, err = buyer.Take(t.Context(), "tea")
			}
			return err
		})
		if served < 40 {
			t.Fatalf("Take has failed for %d of 40 simultaneous buyers", 40-served)
		}
		l.Master(t).Check(t, "stock:tea", "0")

		env, master := labEnv(t, l, "client-shop"), l.Master(t)
		note(l, "of 5000 teas, another buyer takes one after each reply")
		mustDo(t, master, "SET", "stock:tea", 5000)
		spyOnConnections(&env, master.Addr()).onRead = func(string) { // another buyer is always quicker
			master.Do(t.Context(), "EVAL", `if redis.call("GET", KEYS[1]) ~= "0" then redis.call("DECR", KEYS[1]) end`,
				1, "stock:tea")
		}
		stock, err = OpenStock(t.Context(), env)
		noError(t, "OpenStock", err)
		_, err = stock.Take(t.Context(), "tea")
		noError(t, "Take beside a very busy buyer", err)
	})

	for _, isForgotten := range []bool{false, true} { // the second sweep strikes the code that handles NOSCRIPT
		sweepLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
			mustDo(t, l.Master(t), "MSET", "stock:tea", 5, "stock:cup", 1)
			stock, err := OpenStock(t.Context(), sweptEnv(t, l, c))
			noError(t, "OpenStock", err)
			other, err := OpenStock(t.Context(), labEnv(t, l, "client-b"))
			noError(t, "OpenStock", err)
			if isForgotten {
				note(l, "an operator runs SCRIPT FLUSH")
				mustDo(t, l.Master(t), "SCRIPT", "FLUSH")
			}
			var got, rivalGot []string
			c.Rival(func(ctx context.Context) { rivalGot, _ = other.Take(ctx, "cup") })
			err = c.Run(func(ctx context.Context) (err error) {
				got, err = stock.Take(ctx, "tea", "cup")
				return err
			})
			if c.Fault() == sweep.ForgetScripts || c.Fault() == sweep.Rival {
				noError(t, "Take", err)
			}

			left := l.Master(t).Get("stock:tea") + " and " + l.Master(t).Get("stock:cup")
			isRight := left == "4 and 0" && slices.Equal(slices.Concat(got, rivalGot), []string{"tea", "cup"})
			if err != nil {
				isRight = slices.Contains([]string{"4 and 0", "5 and 0", "4 and 1", "5 and 1"}, left)
			}
			if !isRight {
				t.Fatalf("of 5 teas and 1 cup, %s are left. Take = %q, %v; the rival got %q", left, got, err, rivalGot)
			}
		})
	}
}
