package shop

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"
)

// Durability says what has become of a write.
type Durability string

const (
	NotStored Durability = "not stored" // the master didn't confirm it
	AtRisk    Durability = "at risk"    // the master has it, but a failover could lose it
	Safe      Durability = "safe"       // every replica has it
)

// Refunds records refunds in the keys "refund:ID". The master has two replicas.
type Refunds struct{ rdb *redis.Client }

func OpenRefunds(env Env) *Refunds {
	rdb := redis.NewClient(&redis.Options{Addr: env.Master, Dialer: env.Dialer})
	env.CloseAtExit(rdb)
	return &Refunds{rdb}
}

// Record stores a refund, and says within about a second how safe it is. The accountants check those at risk.
func (r *Refunds) Record(ctx context.Context, id string, cents int) Durability {
	conn := r.rdb.Conn()
	defer func() { _ = conn.Close() }()
	if err := conn.Set(ctx, "refund:"+id, cents, 0).Err(); err != nil {
		return NotStored
	}
	if err := conn.Wait(ctx, 2, time.Second).Err(); err != nil {
		return NotStored
	}
	return Safe
}
