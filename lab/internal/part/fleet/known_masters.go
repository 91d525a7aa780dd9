package fleet

import (
	"sync"

	"redislab/lab/view"
)

// KnownMasters is what wait-failover compares with.
type KnownMasters struct {
	mu      sync.Mutex
	masters []view.Incumbent // nil for the topology's masters; replaced, but never changed
}

// Get returns the masters, or nil for the topology's.
func (k *KnownMasters) Get() []view.Incumbent {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.masters
}

// Set replaces the masters. The caller must not change the slice afterwards.
func (k *KnownMasters) Set(masters []view.Incumbent) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.masters = masters
}

// Incumbents returns the masters that wait-failover compares with.
func (fl *Fleet) Incumbents() []view.Incumbent {
	if known := fl.KnownMasters.Get(); known != nil {
		return known
	}
	return fl.Plan().Incumbents()
}
