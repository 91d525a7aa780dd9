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
	var mu sync.Mutex         // ForEachMaster visits the masters at the same time
	seen := map[string]bool{} // SCAN may return a key twice
	err := s.rdb.ForEachMaster(ctx, func(ctx context.Context, master *redis.Client) error {
		conn := master.Conn() // it breaks at a restart, after which the cursor would skip keys
		defer func() { _ = conn.Close() }()
		keys := conn.Scan(ctx, 0, "session:*", 100).Iterator() // a cursor belongs to one node
		for key := range keys.Vals(ctx) {
			mu.Lock()
			seen[key] = true
			mu.Unlock()
		}
		return keys.Err()
	})
	return slices.Collect(maps.Keys(seen)), err
}
