package shop

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// Sessions finds the keys "session:ID".
type Sessions struct{ rdb *redis.ClusterClient }

func OpenSessions(env Env) *Sessions {
	rdb := redis.NewClusterClient(&redis.ClusterOptions{Addrs: env.Nodes, Dialer: env.Dialer})
	env.CloseAtExit(rdb)
	return &Sessions{rdb}
}

// All returns the key of every session once, in any order, or an error. It must not use KEYS, which blocks a node.
func (s *Sessions) All(ctx context.Context) ([]string, error) {
	var all []string
	for cursor := uint64(0); ; {
		keys, next, err := s.rdb.Scan(ctx, cursor, "session:*", 100).Result()
		if err != nil {
			return nil, err
		}
		all, cursor = append(all, keys...), next
		if cursor == 0 {
			return all, nil
		}
	}
}
