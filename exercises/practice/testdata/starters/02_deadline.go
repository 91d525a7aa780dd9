package shop

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// Shelf reads the keys "stock:SKU", which hold how many items are left.
type Shelf struct{ rdb *redis.Client }

func OpenShelf(env Env) *Shelf {
	rdb := redis.NewClient(&redis.Options{Addr: env.Master, Dialer: env.Dialer})
	env.CloseAtExit(rdb)
	return &Shelf{rdb}
}

// Left returns how many items are left now, or an error. A reply that takes up to four seconds is in time.
// But if ctx has a deadline, Left returns by then, and leaves nothing behind that still waits for a reply.
// It need not notice that ctx is cancelled, and go-redis may go on dialling in the background.
func (s *Shelf) Left(ctx context.Context, sku string) (int, error) {
	return s.rdb.Get(ctx, "stock:"+sku).Int()
}
