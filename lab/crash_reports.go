package lab

import (
	"slices"
	"sync"
	"testing"

	"redislab/lab/view"
	"redislab/node/redis/event"
)

// crashReports collects the reports of nodes that ended because of a bug in their own code.
type crashReports struct {
	mu      sync.Mutex
	reports []string
}

func (c *crashReports) recordIfCrash(id string, o view.Observation) {
	if o.Kind != event.Crashed || o.Fields["wanted"] == "true" {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.reports = append(c.reports, id+" crashed: "+o.Fields["report"])
}

// failTest fails a test with the reports that have come in since the last call.
func (c *crashReports) failTest(t testing.TB) {
	t.Helper()
	c.mu.Lock()
	reports := slices.Clone(c.reports)
	c.reports = nil
	c.mu.Unlock()
	for _, r := range reports {
		t.Error(r)
	}
}
