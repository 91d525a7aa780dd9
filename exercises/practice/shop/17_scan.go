package shop

import (
	"context"
	"maps"
	"slices"
	"sync"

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
	var mu sync.Mutex         // ForEachMaster visits the masters at the same time
	seen := map[string]bool{} // SCAN may return a key twice
	err := s.rdb.ForEachMaster(ctx, func(ctx context.Context, master *redis.Client) error {
		keys := master.Scan(ctx, 0, "session:*", 100).Iterator() // a cursor belongs to one node
		for key := range keys.Vals(ctx) {
			mu.Lock()
			seen[key] = true
			mu.Unlock()
		}
		return keys.Err()
	})
	return slices.Collect(maps.Keys(seen)), err
}
