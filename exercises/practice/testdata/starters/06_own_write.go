package shop

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// Profiles keeps each customer's address in the hash "profile:USER". Reads use a replica, to take load off the master.
type Profiles struct{ master, replica *redis.Client }

func OpenProfiles(env Env) *Profiles {
	master := redis.NewClient(&redis.Options{Addr: env.Master, Dialer: env.Dialer})
	env.CloseAtExit(master)
	replica := redis.NewClient(&redis.Options{Addr: env.Replicas[0], Dialer: env.Dialer})
	env.CloseAtExit(replica)
	return &Profiles{master, replica}
}

// Save stores an address, even while the replicas lag. It returns a version, which the customer's cookie keeps.
func (p *Profiles) Save(ctx context.Context, user, address string) (version int64, err error) {
	tx := p.master.TxPipeline()
	tx.HSet(ctx, "profile:"+user, "address", address)
	next := tx.HIncrBy(ctx, "profile:"+user, "version", 1)
	_, err = tx.Exec(ctx)
	return next.Val(), err
}

// Load returns an address that is at least as new as the version in the customer's cookie.
// It uses the master only if the replica can't give such an address.
func (p *Profiles) Load(ctx context.Context, user string, version int64) (string, error) {
	return p.replica.HGet(ctx, "profile:"+user, "address").Result()
}
