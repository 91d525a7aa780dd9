package fleet

import (
	"slices"
	"sync"

	"redislab/lab/base/lists"
	"redislab/lab/view/rule"
)

// ClientNames keeps the names under which clients have dialed, to find faults on clients that never existed.
type ClientNames struct {
	mu        sync.Mutex
	connected []string
}

// NoteConnect remembers the name of a client that dials. It ignores other ends.
func (c *ClientNames) NoteConnect(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if rule.IsClient(name) {
		c.connected = lists.AppendNew(c.connected, name)
	}
}

// All returns the names in the order of their first dials.
func (c *ClientNames) All() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.connected)
}

// Forget lets a fault on a client of an earlier test count as one on a client that never connected.
func (c *ClientNames) Forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.connected = nil
}
