package members

import (
	"sync"
	"time"
)

// banTime is how long a node of a cluster ignores gossip about a node after CLUSTER FORGET.
const banTime = time.Minute

// Bans remembers when a cluster has forgotten nodes that still run. It is safe for concurrent use.
type Bans struct {
	mu    sync.Mutex
	until map[string]time.Time
}

// Add notes that the cluster has just forgotten a node.
func (b *Bans) Add(id string, now time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.until == nil {
		b.until = map[string]time.Time{}
	}
	b.until[id] = now.Add(banTime)
}

// Left returns how much longer a node is banned; 0 if it isn't.
func (b *Bans) Left(id string, now time.Time) time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	return max(0, b.until[id].Sub(now))
}

func (b *Bans) clear() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.until = nil
}
