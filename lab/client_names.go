package lab

import (
	"slices"
	"sync"

	"redislab/lab/internal/lists"
	"redislab/lab/netfault"
)

// clientNames keeps the names that clients and faults have used, to find faults on clients that never existed: a misspelled name is not an error,
// since a client may connect after the fault.
type clientNames struct {
	mu                      sync.Mutex
	connected, usedInFaults []string
}

func (c *clientNames) noteConnect(name string) { c.add(&c.connected, name) }

func (c *clientNames) noteFault(ends ...string) {
	for _, name := range ends {
		if netfault.IsClient(name) && name != ClientEnd && name != RemoteEnd {
			c.add(&c.usedInFaults, name)
		}
	}
}

func (c *clientNames) add(list *[]string, name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	*list = lists.AppendNew(*list, name)
}

// neverConnected lists the names that only faults have used.
func (c *clientNames) neverConnected() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(c.usedInFaults), func(name string) bool { return slices.Contains(c.connected, name) })
}
