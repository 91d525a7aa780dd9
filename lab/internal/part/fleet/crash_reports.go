package fleet

import (
	"slices"
	"sync"
	"testing"

	"redislab/lab/view"
	"redislab/node/redis/event"
)

// CrashReports collects the reports of nodes that ended because of a bug in their own code.
type CrashReports struct {
	mu      sync.Mutex
	reports []string
}

func (c *CrashReports) recordIfCrash(id string, o view.Observation) {
	if o.Kind != event.Crashed || o.Fields["wanted"] == "true" {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.reports = append(c.reports, id+" crashed: "+o.Fields["report"])
}

// FailTest fails a test with the reports that have come in since the last call.
func (c *CrashReports) FailTest(t testing.TB) {
	t.Helper()
	c.mu.Lock()
	reports := slices.Clone(c.reports)
	c.reports = nil
	c.mu.Unlock()
	for _, r := range reports {
		t.Error(r)
	}
}
