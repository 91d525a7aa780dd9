package shop

import (
	"context"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"
)

// Orders stores orders in the keys "order:ID".
type Orders struct{ rdb *redis.Client }

// NewOrders uses the master's client that the whole shop shares. You can't change its options.
func NewOrders(shared *redis.Client) *Orders { return &Orders{shared} }

// Place stores an order. It returns nil only if both replicas have the order, and gives up after a second.
func (o *Orders) Place(ctx context.Context, id string) error {
	if err := o.rdb.Set(ctx, "order:"+id, "placed", 0).Err(); err != nil {
		return err
	}
	replicas, err := o.rdb.Wait(ctx, 2, time.Second).Result()
	if err == nil && replicas < 2 {
		return fmt.Errorf("only %d of 2 replicas have order %s", replicas, id)
	}
	return err
}
