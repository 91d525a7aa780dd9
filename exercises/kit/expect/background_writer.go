package expect

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/callopt"
)

// Program has what the client of KeepWriting has experienced so far.
const Program kit.Key[*lab.Observer] = "program"

const writeInterval = 20 * time.Millisecond // on the lab's clock

// KeepWriting is a program that writes entries of the lab's ledger all the time, to one key after the other, until the lesson is left.
// It returns after the first write to each key. client must be one of seen's, and limit is the time limit for one write. A lesson can
// have one such program.
func KeepWriting(ctx context.Context, r *kit.Run, seen *lab.Observer, client redis.UniversalClient, limit time.Duration, keys ...string) error {
	for _, key := range keys {
		if _, err := r.Lab.Ledger().Push(ctx, client, key); err != nil {
			return r.Errorf("first write to %s: %w", "第一次写入 %s：%w", key, err)
		}
	}
	Program.Set(r, seen)
	WriteEvery(r, writeInterval, limit, func(ctx context.Context, i int) error {
		_, err := r.Lab.Ledger().Push(callopt.WithCalls(ctx, recordWrites(r)), client, keys[i%len(keys)])
		return err
	})
	return nil
}

// WriteEvery calls write with 0, 1, 2 … until the lesson is left. It pauses for interval on the lab's clock before each call.
func WriteEvery(r *kit.Run, interval, limit time.Duration, write func(ctx context.Context, i int) error) {
	r.Background(func(ctx context.Context) {
		for i := 0; r.Sleep(ctx, interval) == nil; i++ {
			one, cancel := context.WithTimeout(ctx, limit)
			_ = write(one, i) // the ledger and the observer record errors
			cancel()
		}
	})
}
