package shop

import (
	"context"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"
)

// Orders stores orders in the keys "order:ID".
type Orders struct{ rdb *redis.Client }

// NewOrders uses the master's client that the whole shop shares. You can't change its default timeouts.
func NewOrders(shared *redis.Client) *Orders { return &Orders{shared} }

// Place stores an order, perhaps for the second time. It returns nil only if both replicas have the order.
// It gives them one second, and then frees its connection. Even with a silent master, it returns within two seconds.
// After an error, the order may be stored or not.
func (o *Orders) Place(ctx context.Context, id string) error {
	ctx, cancel := context.WithTimeout(ctx, 1800*time.Millisecond)
	defer cancel()
	// The shared client may ignore deadlines. Its ReadTimeout then ends the goroutine.
	result := make(chan error, 1)
	go func() { result <- o.store(ctx, id) }()
	select {
	case err := <-result:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (o *Orders) store(ctx context.Context, id string) error {
	// WAIT waits for the writes of its own connection. A pipeline uses one connection, also when go-redis retries it.
	pipe := o.rdb.Pipeline()
	pipe.Set(ctx, "order:"+id, "placed", 0)
	wait := pipe.Do(ctx, "WAIT", 2, 1000)
	if _, err := pipe.Exec(ctx); err != nil {
		return err
	}
	replicas, err := wait.Int()
	if err == nil && replicas < 2 {
		return fmt.Errorf("only %d of 2 replicas have order %s", replicas, id)
	}
	return err
}
