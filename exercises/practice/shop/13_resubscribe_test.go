package shop

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/sweep"
)

func TestResubscribe(t *testing.T) {
	withLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab) {
		ctx, page := t.Context(), &bannerPage{lab: l}
		page.stored.Store("")
		env, isSlow := labEnv(t, l, "client-shop"), make(chan bool, 100)
		spyOnConnections(&env).onRead = func(reply string) {
			if strings.Contains(reply, "Slow") {
				isSlow <- true
				time.Sleep(300 * time.Millisecond)
			}
		}
		page.follow(ctx, env)
		page.expect(t, time.Second, "without a key")
		page.edit(l.Master(t), "Sale")
		page.expect(t, time.Second, "on a healthy master")
		page.editUnheard(l.Master(t), "Closed")
		page.expect(t, 30*time.Second, "after a change while its connection was down")
		time.Sleep(time.Second)
		page.editUnheard(l.Master(t), "Slow")
		select {
		case <-isSlow:
		case <-time.After(30 * time.Second):
			t.Fatal("Follow hasn't read the key within 30s of a second broken connection")
		}
		page.edit(l.Master(t), "Quick")
		time.Sleep(time.Second)
		page.expect(t, time.Second, "after a change has overtaken a slow reply")

		noError(t, "waiting for the replicas", l.WaitReady(ctx))
		old := l.Master(t)
		old.Pause()
		master, err := l.WaitFailover(ctx, lab.MyMaster, old.Addr())
		noError(t, "waiting for the failover", err)
		page.edit(master, "New teas")
		page.expect(t, 30*time.Second, "after the failover of a frozen master")
		time.Sleep(30 * time.Second)

		page.edit(master, "Open")
		note(l, `a slow editor publishes the older text "New teas"`)
		mustDo(t, master, "PUBLISH", "banner", "New teas")
		time.Sleep(time.Second)
		page.expect(t, time.Second, "after a slow editor's message")

		mustDo(t, master, "CONFIG", "RESETSTAT")
		time.Sleep(35 * time.Second)
		stats, err := master.Info(ctx, "stats")
		noError(t, "INFO", err)
		if stats["keyspace_hits"] != "0" {
			t.Fatalf("nothing has changed for 35s, but Follow has read the key %s times", stats["keyspace_hits"])
		}

		page.stop(t)
		time.Sleep(time.Second)
		if master.Client().Publish(ctx, "banner", "Open").Val() > 0 {
			t.Fatal("Follow has returned, but is still subscribed")
		}
	})

	sweepLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		master, page := l.Master(t), &bannerPage{lab: l}
		page.edit(master, "Sale")
		c.Rival(func(context.Context) { page.edit(master, "Open") })
		_ = c.Run(func(ctx context.Context) error {
			page.follow(ctx, sweptEnv(t, l, c))
			time.Sleep(time.Second)
			page.expect(t, 40*time.Second, "at the start") // ten seconds for a failover, and then 30
			page.editUnheard(master, "Closed")
			page.expect(t, 40*time.Second, "after a broken connection")
			time.Sleep(time.Second)
			page.expect(t, 40*time.Second, "after a change while Follow subscribed")
			page.stop(t)
			return nil
		})
		if page.wasEmpty.Load() && !c.ClientDied() {
			t.Fatal("Follow has shown an empty banner, which the key never had")
		}
	})
}

// bannerPage knows what Follow shows, and what it should show.
type bannerPage struct {
	lab           *lab.Lab
	shown, stored atomic.Value
	wasEmpty      atomic.Bool
	hasEnded      func() bool
	stop          func(t *testing.T)
}

func (p *bannerPage) follow(ctx context.Context, env Env) {
	ctx, cancel := context.WithCancel(ctx)
	returned := make(chan error)
	go func() {
		defer close(returned)
		OpenBanner(env).Follow(ctx, func(text string) {
			p.shown.Store(text)
			p.wasEmpty.CompareAndSwap(false, text == "")
		})
	}()
	p.hasEnded = func() bool { return ctx.Err() != nil }
	p.stop = func(t *testing.T) {
		t.Helper()
		note(p.lab, "the caller cancels its context")
		cancel()
		_ = returnsWithin(t, 30*time.Second, "with a cancelled context, Follow", func() error { return <-returned })
	}
}

func (p *bannerPage) edit(master *lab.Node, text string) {
	p.publish(master, text, "an editor sets the banner to %q")
}

func (p *bannerPage) editUnheard(master *lab.Node, text string) {
	p.publish(master, text, "the subscription breaks, and misses the edit to %q", "CLIENT", "KILL", "TYPE", "pubsub")
}

// publish changes the banner, unless a fault prevents that. It runs the command before in the same transaction.
func (p *bannerPage) publish(master *lab.Node, text, story string, before ...any) {
	if master.State() != lab.StateUp {
		return
	}
	note(p.lab, story, text)
	ctx, tx := context.Background(), master.Client().TxPipeline()
	if before != nil {
		tx.Do(ctx, before...)
	}
	tx.Set(ctx, "banner", text, 0)
	tx.Publish(ctx, "banner", text)
	if _, err := tx.Exec(ctx); err == nil {
		p.stored.Store(text)
	}
}

func (p *bannerPage) expect(t *testing.T, limit time.Duration, when string) {
	t.Helper()
	worksWithin(t, limit, "Follow "+when, func() error {
		got, want := p.shown.Load(), p.stored.Load()
		if got != want && !p.hasEnded() {
			return fmt.Errorf("it shows %#v, want %#v", got, want)
		}
		return nil
	})
}
