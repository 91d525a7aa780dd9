package load

import (
	"context"
	"strconv"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/clients/goredis"
	"redislab/lab/view"
)

// startFuncsByKind has a function for each kind of load. It connects a client and returns what the generator does repeatedly.
var startFuncsByKind = map[view.LoadKind]func(life context.Context, p *Generator, s Shard) func(ctx context.Context, key string) error{
	view.LoadWrites:   startWrites,
	view.LoadReads:    startReads,
	view.LoadMessages: startMessages,
}

// verifyInterval is the time between two checks whether acknowledged writes are still there.
const verifyInterval = 2 * time.Second

// maxTrackedWrites is how many writes of a key the ledger keeps track of.
const maxTrackedWrites = 20_000

// verifyWrites keeps looking whether the acknowledged writes are still there, until life ends.
func (p *Generator) verifyWrites(life context.Context) {
	for p.host.Clock().Sleep(life, verifyInterval+timerOffset/2) == nil {
		var keys []string
		p.mu.Lock()
		for _, part := range p.parts {
			keys = append(keys, part.keys...)
		}
		p.mu.Unlock()
		hasReadAll := p.host.Verify(life, keys)
		lost, stamps := p.host.Lost()
		p.mu.Lock()
		p.counts.wrong, p.isUnverified = lost, !hasReadAll
		p.recent.setLost(stamps)
		p.mu.Unlock()
	}
}

func startWrites(_ context.Context, p *Generator, s Shard) func(context.Context, string) error {
	c := p.host.Client(s, false)
	return func(ctx context.Context, key string) (err error) {
		stamp, err := p.host.Push(ctx, c, key)
		defer func() {
			p.mu.Lock()
			defer p.mu.Unlock()
			p.recent.add(p.host.Clock().Now(), stamp, err)
		}()
		if err != nil {
			return err
		}
		if err := p.writeFiller(ctx, c, key); err != nil {
			return err
		}
		if p.host.Trim(key, maxTrackedWrites) {
			return c.LTrim(ctx, key, -maxTrackedWrites-maxTrackedWrites/10, -1).Err() // a tenth more, since some may be there twice
		}
		return nil
	}
}

// writeFiller overwrites one key in the slot of key, so that the replication stream grows and the data set doesn't.
func (p *Generator) writeFiller(ctx context.Context, c redis.Cmdable, key string) error {
	p.mu.Lock()
	filler := p.filler
	p.mu.Unlock()
	if len(filler) == 0 {
		return nil
	}
	return c.Set(ctx, "filler:{"+key+"}", filler, 0).Err()
}

func startReads(_ context.Context, p *Generator, s Shard) func(context.Context, string) error {
	c := p.host.Client(s, true)
	return func(ctx context.Context, key string) error {
		stale, err := p.host.Read(ctx, c, key)
		if stale {
			p.updateWrongCount(func(wrong int) int { return wrong + 1 })
		}
		return err
	}
}

// channelName is the channel on which the messages are published.
const channelName = "news"

// startMessages subscribes to the channel and publishes numbered messages, so that the subscriber notices which ones never arrived.
func startMessages(life context.Context, p *Generator, s Shard) func(context.Context, string) error {
	sender := p.host.Client(s, false)
	p.host.Go(func() {
		subscriber, last := p.host.Subscriber(s), 0
		count := func(payload string) {
			n, _ := strconv.Atoi(payload) // 0 for text that somebody else published
			if last > 0 && n > last+1 {
				p.updateWrongCount(func(wrong int) int { return wrong + n - last - 1 })
			}
			last = max(last, n)
		}
		for goesOn := true; goesOn; goesOn = p.host.Clock().Sleep(life, goredis.ResubscribeDelay) == nil {
			goredis.Listen(life, subscriber, channelName, count)
		}
	})
	sent := 1
	return func(ctx context.Context, _ string) error {
		err := sender.Publish(ctx, channelName, sent).Err()
		if err == nil {
			sent++
		}
		return err
	}
}
