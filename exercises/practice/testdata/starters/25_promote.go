package shop

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"

	"github.com/redis/go-redis/v9"
)

// Promoter fails over by hand, where there are no sentinels.
type Promoter struct{ replicas []*redis.Client }

func OpenPromoter(env Env) *Promoter {
	p := new(Promoter)
	for _, addr := range env.Replicas {
		rdb := redis.NewClient(&redis.Options{Addr: addr, Dialer: env.Dialer, ContextTimeoutEnabled: true})
		env.CloseAtExit(rdb)
		p.replicas = append(p.replicas, rdb)
	}
	return p
}

// Promote replaces env.Master, which is dead and stays down. Of env.Replicas, it promotes the one that has got furthest
// in the master's writes, points the others at that node, and returns its address.
// Each of these nodes keeps its new role when it restarts. Promote needn't wait until the replicas have caught up.
// If a replica is down at the start, Promote fails and changes nothing: that replica may have the latest writes.
// If a later step can't be done, Promote fails, and may leave the failover half done.
func (p *Promoter) Promote(ctx context.Context) (addr string, err error) {
	best, err := p.furthestReplica(ctx)
	if err != nil {
		return "", err
	}
	addr = best.Options().Addr
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return "", err
	}
	if err := best.Do(ctx, "REPLICAOF", "NO", "ONE").Err(); err != nil {
		return "", fmt.Errorf("promoting %s: %w", addr, err)
	}
	for _, other := range p.replicas {
		if other == best {
			continue
		}
		if err := other.Do(ctx, "REPLICAOF", host, port).Err(); err != nil {
			return "", fmt.Errorf("repointing %s: %w", other.Options().Addr, err)
		}
	}
	return addr, nil
}

func (p *Promoter) furthestReplica(ctx context.Context) (best *redis.Client, err error) {
	var highest int64
	for _, rdb := range p.replicas {
		info := rdb.InfoMap(ctx, "replication")
		if err := info.Err(); err != nil {
			return nil, fmt.Errorf("asking %s: %w", rdb.Options().Addr, err)
		}
		offset, err := strconv.ParseInt(info.Item("Replication", "master_repl_offset"), 10, 64)
		if err != nil {
			return nil, err
		}
		if best == nil || offset > highest {
			best, highest = rdb, offset
		}
	}
	if best == nil {
		return nil, errors.New("there is no replica to promote")
	}
	return best, nil
}
