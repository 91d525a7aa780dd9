package living

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/base/clock"
	"redislab/lab/view"
)

const (
	readInterval = 10 * time.Millisecond
	cacheTTL     = 500 * time.Millisecond
	hotReadCount = 300
)

func hotPriceKey() string { return view.KeyIn(clusterkit.FirstSlot1) + ":price" }

// localCacheLesson: a program keeps a hot value for half a second, and so asks its master less often.
func localCacheLesson() kit.Exercise {
	return clusterkit.LessonWithoutFailures(kit.Exercise{
		ID: "living/local-cache", Items: []int{323},
		After:    []string{"living/big-key"},
		Topology: clusterkit.SixNodes,
		Steps: []kit.Step{
			{
				Name:   "reads",
				Answer: expect.AnswerWhen("few", "most", fewReadsReachMaster),
				Do: expect.Sequence(
					setPrice,
					countReads(0, readsWithoutCacheVal, "reads that reached the master without a cache", "没有缓存时到达主节点的读取"),
					countReads(cacheTTL, readsWithCacheVal, "and with one", "有缓存时"),
				),
				Look:   []kit.Cmd{kit.At(node1, "INFO commandstats")},
				Checks: []kit.Check{expectMostReadsCached().For(323), expect.Get(node1, hotPriceKey(), "9")},
			},
			{
				Name:     "stale",
				Answer:   expect.AnswerWhen("old", "new", isOldPriceSeen),
				Do:       startPriceReaders,
				Commands: []kit.Cmd{kit.At(node1, "SET "+hotPriceKey()+" 12")},
				Checks:   []kit.Check{expect.Get(node1, hotPriceKey(), "12"), expectSeesNewPrice().For(323)},
				Pitfalls: []kit.Pitfall{{Name: "other-key", Commands: []kit.Cmd{kit.At(node1, "SET "+view.KeyIn(clusterkit.FirstSlot1)+":prices 12")}}},
			},
		},
	})
}

// cachedReader reads a key and keeps the value for some time.
type cachedReader struct {
	client redis.Cmdable
	clock  clock.Clock
	ttl    time.Duration

	value     string
	fetchedAt time.Time
}

func (c *cachedReader) get(ctx context.Context, key string) (string, error) {
	now := c.clock.Now()
	if !c.fetchedAt.IsZero() && now.Sub(c.fetchedAt) < c.ttl {
		return c.value, nil
	}
	v, err := c.client.Get(ctx, key).Result()
	if err == nil {
		c.value, c.fetchedAt = v, now
	}
	return v, err
}

const (
	readsWithoutCacheVal kit.Key[int64]  = "reads-without"
	readsWithCacheVal    kit.Key[int64]  = "reads-with"
	priceKeyVal          kit.Key[string] = "price-key"
)

func setPrice(ctx context.Context, r *kit.Run) error {
	priceKeyVal.Set(r, hotPriceKey())
	return r.Lab.MustNode(node1).Client().Set(ctx, hotPriceKey(), "9", 0).Err()
}

// countReads returns a Step.Do that reads the price 300 times through a cache and counts the reads that reach the master. The cache keeps
// the price for the given time.
func countReads(keep time.Duration, count kit.Key[int64], en, zh string) func(context.Context, *kit.Run) error {
	return func(ctx context.Context, r *kit.Run) error {
		clock := r.Lab.Clock()
		c := &cachedReader{client: r.Lab.MustNode(node1).Client(), clock: clock, ttl: keep}
		n, err := expect.CallsDuring(ctx, r, node1, "get", func() error {
			next := clock.Now()
			for range hotReadCount {
				if _, err := c.get(ctx, hotPriceKey()); err != nil {
					return err
				}
				next = next.Add(readInterval) // after a delay the loop catches up, so that the program reads the same number of times while it keeps a value
				if err := r.Sleep(ctx, next.Sub(clock.Now())); err != nil {
					return err
				}
			}
			return nil
		})
		if err == nil {
			count.Set(r, n)
			r.Measure(en, zh, n)
		}
		return err
	}
}

// fewReadsReachMaster reports whether less than a tenth of the reads reach the master when the program has a cache.
func fewReadsReachMaster(_ context.Context, r *kit.Run) (bool, error) {
	return readsWithCacheVal.Or(r, 0) < hotReadCount/10, nil
}

func expectMostReadsCached() kit.Check {
	return expect.That("with the cache less than a tenth of the reads reach the master", "有缓存时，到达主节点的读取不到十分之一", func(_ context.Context, r *kit.Run) (string, error) {
		a, b := readsWithoutCacheVal.Or(r, 0), readsWithCacheVal.Or(r, 0)
		seen := r.Say("%d without the cache, %d with it", "没有缓存时 %d 次，有缓存时 %d 次", a, b)
		return seen, expect.ErrorIf(r, a != hotReadCount || b == 0 || b*10 > a, "%d and at most %d are expected", "应为 %d 次和最多 %d 次", hotReadCount, hotReadCount/10)
	})
}

// readerCount is the number of programs that read the price. Each has its own cache.
const readerCount = 5

const (
	shownPriceVal    kit.Key[string]        = "shown-price" // by the programs; an old one as long as one program shows it
	staleDurationVal kit.Key[time.Duration] = "old-for"     // how long a program showed an old price
)

// startPriceReaders makes five programs read the price all the time. They start at different moments, so that their caches don't expire
// together.
func startPriceReaders(ctx context.Context, r *kit.Run) error {
	client, clock, key := r.Lab.MustNode(node1).Client(), r.Lab.Clock(), hotPriceKey()
	first, err := client.Get(ctx, key).Result()
	if err != nil {
		return err
	}
	var caches []*cachedReader
	for i := range readerCount {
		since := clock.Now().Add(-cacheTTL * time.Duration(i) / readerCount)
		caches = append(caches, &cachedReader{client: client, clock: clock, ttl: cacheTTL, value: first, fetchedAt: since})
	}
	r.Background(func(ctx context.Context) {
		var changed time.Time
		for turn := 0; r.Sleep(ctx, readInterval) == nil; turn++ {
			really, err := client.Get(ctx, key).Result()
			shown := really
			for i, c := range caches {
				price := c.value
				if i == turn%readerCount { // one program at a time; otherwise all would ask at once after the machine was busy
					var failed error
					price, failed = c.get(ctx, key)
					err = errors.Join(err, failed)
				}
				if price != really {
					shown = price
				}
			}
			if err != nil {
				continue
			}
			shownPriceVal.Set(r, shown)
			switch now := clock.Now(); {
			case shown != really && changed.IsZero():
				changed = now
			case shown == really && !changed.IsZero() && staleDurationVal.Or(r, 0) == 0:
				staleDurationVal.Set(r, now.Sub(changed))
			}
		}
	})
	return nil
}

func expectSeesNewPrice() kit.Check {
	return expect.That("all programs show 12, after some time with the old price", "所有程序都显示 12，此前有一段时间仍是旧价格", func(_ context.Context, r *kit.Run) (string, error) {
		price, wrong := shownPriceVal.Or(r, ""), staleDurationVal.Or(r, 0)
		if price != "12" || wrong == 0 {
			return price, r.Errorf("a program still shows the old price", "仍有程序显示旧价格")
		}
		r.Measure("old price shown for", "旧价格显示了", wrong)
		return r.Say("%s, after %s with the old price", "%s，此前有 %s 显示旧价格", price, kit.Seconds(wrong)), nil
	})
}

func isOldPriceSeen(_ context.Context, r *kit.Run) (bool, error) {
	return staleDurationVal.Or(r, 0) > 0, nil
}
