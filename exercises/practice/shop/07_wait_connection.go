package shop

import (
	"context"
	"fmt"

	"github.com/redis/go-redis/v9"
)

// Orders stores orders in the keys "order:ID".
type Orders struct{ rdb *redis.Client }

// NewOrders uses the master's client that the whole shop shares. You can't change its options.
func NewOrders(shared *redis.Client) *Orders { return &Orders{shared} }

// Place stores an order. It returns nil only if both replicas have the order, and gives up after a second.
func (o *Orders) Place(ctx context.Context, id string) error {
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
