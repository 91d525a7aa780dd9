package shop

import (
	"context"
	"maps"
	"slices"

	"github.com/redis/go-redis/v9"
)

// Sessions finds the keys "session:ID".
type Sessions struct{ rdb *redis.ClusterClient }

func OpenSessions(env Env) *Sessions {
	rdb := redis.NewClusterClient(env.ClusterOptions())
	env.CloseAtExit(rdb)
	return &Sessions{rdb}
}

// All returns the key of every session that the masters have, in any order, and never a key twice.
// It may miss a session that begins, ends or moves to another master meanwhile, or whose master restarts.
// It returns an error if it can't read a master, and works again once that master has been replaced.
// (On Redis 7.0, it may go on failing until the old master is back, since go-redis still lists it.)
// It must not block a node: no KEYS, and no COUNT above 1000. It holds no mutex while it waits for Redis.
func (s *Sessions) All(ctx context.Context) ([]string, error) {
	seen := map[string]bool{} // SCAN may return a key twice
	for cursor := uint64(0); ; {
		keys, next, err := s.rdb.Scan(ctx, cursor, "session:*", 100).Result()
		if err != nil {
			return nil, err
		}
		for _, key := range keys {
			seen[key] = true
		}
		cursor = next
		if cursor == 0 {
			return slices.Collect(maps.Keys(seen)), nil
		}
	}
}
