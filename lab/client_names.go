package lab

import (
	"slices"
	"sync"

	"redislab/lab/base/lists"
	"redislab/lab/view/rule"
)

// clientNames keeps the names under which clients have dialed, to find faults on clients that never existed.
type clientNames struct {
	mu        sync.Mutex
	connected []string
}

func (c *clientNames) noteConnect(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if rule.IsClient(name) {
		c.connected = lists.AppendNew(c.connected, name)
	}
}

func (c *clientNames) all() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.connected)
}
