package distribution

import (
	"context"
	"errors"
	"fmt"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// clientSideShardingLesson: the client distributes keys over three servers that don't know each other. One server dies and comes
// back.
func clientSideShardingLesson() kit.Exercise {
	readsNothing := expectReadsPrice(expect.Nil).Named("a program that reads the price gets nothing", "读取价格的程序得到空值").For(328)
	return kit.Exercise{
		ID: "distribution/client-side", Chapter: chapterID, Items: []int{328},
		After:    []string{"distribution/ring"},
		Topology: func() lab.Topology { return standaloneTopology(3) },
		Begin:    writeThroughRing,
		Steps: []kit.Step{
			{
				Name:     "dies",
				Answer:   expect.Answer("value", expect.If(readsNothing, "nothing")),
				Commands: []kit.Cmd{kit.AtLab("kill " + node3)},
				Checks:   []kit.Check{expect.Down(node3), expectTwoThirdsFound().For(328), readsNothing},
			},
			{
				Name:     "returns",
				Answer:   expect.Answer("new", expect.If(expectReadsPrice("9"), "old")),
				Do:       raisePrice,
				Commands: []kit.Cmd{program.Server(node3)},
				Checks:   []kit.Check{expect.Up(node3), expectReadsPrice("9").For(328)},
			},
		},
	}
}

const (
	ringClientVal kit.Key[*redis.Ring] = "ring"
	priceKeyVal   kit.Key[string]      = "price" // a key that belongs to node-3
	ringKeyCount                       = 300
)

// newRingClient returns a client that distributes keys over the nodes.
func newRingClient(r *kit.Run) *redis.Ring {
	addrs := map[string]string{}
	for _, n := range r.Lab.Nodes() {
		addrs[n.ID()] = n.Addr()
	}
	return redis.NewRing(&redis.RingOptions{
		Addrs:      addrs,
		MaxRetries: -1,
		NewClient: func(o *redis.Options) *redis.Client {
			return r.Lab.Nodes()[0].Client(func(own *redis.Options) { own.Addr = o.Addr })
		},
	})
}

// writeThroughRing writes keys through the ring and makes node-3 save its part.
func writeThroughRing(ctx context.Context, r *kit.Run) error {
	ring := newRingClient(r)
	ringClientVal.Set(r, ring)
	r.Background(func(ctx context.Context) {
		<-ctx.Done()
		_ = ring.Close() // an error doesn't matter, because connections may be dead
	})
	for i := range ringKeyCount {
		if err := ring.Set(ctx, fmt.Sprint("user:", i), i, 0).Err(); err != nil {
			return err
		}
	}
	last := r.Lab.MustNode(node3)
	for i := 0; ; i++ {
		key := fmt.Sprint("price:", i)
		if err := ring.Set(ctx, key, "9", 0).Err(); err != nil {
			return err
		}
		there, err := last.Client().Exists(ctx, key).Result()
		if err != nil {
			return err
		}
		if there == 1 {
			priceKeyVal.Set(r, key)
			_, err := expect.Ask(ctx, r, node3, "SAVE")
			return err
		}
	}
}

// expectReadsPrice expects a program that uses the ring to read this price.
func expectReadsPrice(want string) kit.Check {
	return expect.Is("a program that reads the price gets "+want, "读取价格的程序得到 "+want, want,
		expect.Using(ringClientVal, func(ctx context.Context, r *kit.Run, ring *redis.Ring) (string, error) {
			got, err := ring.Get(ctx, priceKeyVal.Or(r, "")).Result()
			if errors.Is(err, redis.Nil) {
				got, err = expect.Nil, nil
			}
			return got, err
		})).In(expect.GossipWithin)
}

// expectTwoThirdsFound expects the ring to find about as many keys as the other two nodes have.
func expectTwoThirdsFound() kit.Check {
	return expect.That("about two thirds of the keys are still found", "约三分之二的键仍能找到", expect.Using(ringClientVal, func(ctx context.Context, r *kit.Run, ring *redis.Ring) (string, error) {
		there, pipe := 0, ring.Pipeline() // one by one, the reads would outlast a probe on a busy machine
		for i := range ringKeyCount {
			pipe.Get(ctx, fmt.Sprint("user:", i))
		}
		replies, _ := pipe.Exec(ctx) // each reply has its own error
		for _, reply := range replies {
			switch err := reply.Err(); {
			case err == nil:
				there++
			case !errors.Is(err, redis.Nil): // the client has not noticed the dead server yet
				return "", err
			}
		}
		r.Measure("keys still found", "仍能找到的键", fmt.Sprintf("%d / %d", there, ringKeyCount))
		seen := r.Say("%d of %d keys found", "找到 %d 个键，共 %d 个", there, ringKeyCount)
		return seen, checkInRange(r, float64(there), ringKeyCount/2, ringKeyCount*8/10)
	})).In(expect.GossipWithin)
}

// raisePrice sets the price to 12 through the ring while node-3 is down.
func raisePrice(ctx context.Context, r *kit.Run) error {
	ring, err := ringClientVal.Get(r)
	if err != nil {
		return err
	}
	return ring.Set(ctx, priceKeyVal.Or(r, ""), "12", 0).Err()
}
