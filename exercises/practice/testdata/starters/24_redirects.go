package shop

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/redis/go-redis/v9"
)

// SlotRouter talks to a cluster through one plain client for each node. env.Nodes may list only some of the nodes.
type SlotRouter struct {
	env     Env
	owners  sync.Map   // a slot's number → its owner's address
	mu      sync.Mutex // guards the rest
	clients map[string]*redis.Client
	guesses int
}

func OpenSlotRouter(env Env) *SlotRouter {
	return &SlotRouter{env: env, clients: map[string]*redis.Client{}}
}

// Do runs a command whose only key is in the given slot, and returns the node's reply or error, such as redis.Nil.
// It follows redirects, so it also works while the slot moves. If they never end, it fails within 20 attempts.
// Once a node has named the slot's owner, later commands go there first. A slot keeps its owner until its move ends.
// Do fails if a reply is lost, and never runs a command twice. After a failover, a caller who keeps trying succeeds.
// It is safe for concurrent use, and reuses its connections.
func (r *SlotRouter) Do(ctx context.Context, slot int, args ...any) (reply any, err error) {
	addr := r.firstAddr(slot)
	for range 5 {
		reply, err = r.client(addr).Do(ctx, args...).Result()
		var refusal redis.Error
		if err != nil && !errors.As(err, &refusal) {
			r.owners.Delete(slot) // the owner may be dead
		}
		if !redis.HasErrorPrefix(err, "MOVED ") && !redis.HasErrorPrefix(err, "ASK ") {
			return reply, err
		}
		words := strings.Fields(err.Error()) // MOVED or ASK, the slot, an address
		addr = words[len(words)-1]
		r.owners.Store(slot, addr)
	}
	return nil, fmt.Errorf("too many redirects: %w", err)
}

// firstAddr returns the slot's owner if it is known, and otherwise each of env.Nodes in turn.
func (r *SlotRouter) firstAddr(slot int) string {
	if owner, ok := r.owners.Load(slot); ok {
		return owner.(string)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	addr := r.env.Nodes[r.guesses%len(r.env.Nodes)]
	r.guesses++
	return addr
}

func (r *SlotRouter) client(addr string) *redis.Client {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.clients[addr] == nil {
		r.clients[addr] = redis.NewClient(&redis.Options{
			Addr: addr, Dialer: r.env.Dialer, ContextTimeoutEnabled: true,
			MaxRetries: -1, // after a lost reply, the command may have run
		})
		r.env.CloseAtExit(r.clients[addr])
	}
	return r.clients[addr]
}
