package shop

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"
)

// Profiles keeps each customer's address in the hash "profile:USER". Reads use a replica, to take load off the master.
type Profiles struct{ master, replica *redis.Client }

func OpenProfiles(env Env) *Profiles {
	master := redis.NewClient(&redis.Options{Addr: env.Master, Dialer: env.Dialer, ContextTimeoutEnabled: true})
	env.CloseAtExit(master)
	replica := redis.NewClient(&redis.Options{
		Addr: env.Replicas[0], Dialer: env.Dialer, ContextTimeoutEnabled: true,
		ReadTimeout: time.Second, DialTimeout: time.Second, DialerRetries: 1, MaxRetries: -1, // give up early
	})
	env.CloseAtExit(replica)
	return &Profiles{master, replica}
}

// Save stores an address, without waiting for replicas. It returns a version, which the customer's cookie keeps.
func (p *Profiles) Save(ctx context.Context, user, address string) (version int64, err error) {
	tx := p.master.TxPipeline()
	tx.HSet(ctx, "profile:"+user, "address", address)
	next := tx.HIncrBy(ctx, "profile:"+user, "version", 1)
	_, err = tx.Exec(ctx)
	return next.Val(), err
}

// Load returns an address that is at least as new as the version in the cookie, on any instance of the shop.
// Without a cookie, the version is 0. If the customer has never saved an address, the error is redis.Nil.
// Load asks the master if, and only if, the replica doesn't answer, or its address is missing or too old.
// A silent replica leaves the master enough time, even if ctx has a deadline of 300 ms.
// If the master doesn't answer then, Load fails. It may take some seconds to notice that the replica is back.
func (p *Profiles) Load(ctx context.Context, user string, version int64) (string, error) {
	quick, cancel := withHalfTheTime(ctx)
	defer cancel()
	var profile struct {
		Address string `redis:"address"`
		Version int64  `redis:"version"`
	}
	err := p.replica.HGetAll(quick, "profile:"+user).Scan(&profile) // one command, so both fields belong together
	if err == nil && profile.Version >= max(version, 1) {           // a missing hash reads as version 0
		return profile.Address, nil
	}
	return p.master.HGet(ctx, "profile:"+user, "address").Result()
}

// withHalfTheTime returns a context for the replica, which leaves the other half for the master.
func withHalfTheTime(ctx context.Context) (context.Context, context.CancelFunc) {
	if deadline, ok := ctx.Deadline(); ok {
		return context.WithTimeout(ctx, time.Until(deadline)/2)
	}
	return context.WithCancel(ctx)
}
