package shop

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"
)

// Durability says what has become of a write.
type Durability string

const (
	NotStored Durability = "not stored" // the master hasn't confirmed it, though it may have it
	AtRisk    Durability = "at risk"    // the master has confirmed it, but not both replicas
	Safe      Durability = "safe"       // both replicas have confirmed it
)

// Refunds records refunds in the keys "refund:ID". The master has two replicas.
type Refunds struct{ rdb *redis.Client }

func OpenRefunds(env Env) *Refunds {
	rdb := redis.NewClient(&redis.Options{Addr: env.Master, Dialer: env.Dialer, ContextTimeoutEnabled: true})
	env.CloseAtExit(rdb)
	return &Refunds{rdb}
}

// Record stores a refund, gives the replicas at least a second to confirm it, and says how safe it is.
// It returns within two seconds, never takes a refund back, and leaks no connection.
func (r *Refunds) Record(ctx context.Context, id string, cents int) Durability {
	ctx, cancel := context.WithTimeout(ctx, 1800*time.Millisecond)
	defer cancel()
	conn := r.rdb.Conn()
	defer func() { _ = conn.Close() }()
	if err := conn.Set(ctx, "refund:"+id, cents, 0).Err(); err != nil {
		return NotStored
	}
	// A timeout is not an error: WAIT returns how many replicas have the write. It never undoes the write.
	replicas, err := conn.Wait(ctx, 2, time.Second).Result()
	if err != nil || replicas < 2 {
		return AtRisk
	}
	return Safe
}
