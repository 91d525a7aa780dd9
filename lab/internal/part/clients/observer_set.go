package clients

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/base/lists"
	"redislab/lab/callopt"
	"redislab/lab/internal/clients/load"
	"redislab/lab/internal/clients/outage"
	"redislab/lab/view"
)

// observerSet keeps a lab's observers in the order of their start. Each load has one, which leads to its generator.
type observerSet struct {
	mu  sync.Mutex
	all []*Observer

	onLoadCall    atomic.Pointer[callopt.CallFunc] // see Lab.WatchLoadCalls
	lastLoadWrite atomic.Pointer[loadWrite]
}

func (s *observerSet) add(o *Observer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = append(s.all, o)
}

func (s *observerSet) list() []*Observer {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.all)
}

func (s *observerSet) ofLoads() []*Observer {
	return slices.DeleteFunc(s.list(), func(o *Observer) bool { return o.generator == nil })
}

// ofLoad returns nil if there is no such load.
func (s *observerSet) ofLoad(kind view.LoadKind) *Observer {
	return lists.First(s.list(), func(o *Observer) bool { return o.loadKind == kind })
}

func (s *observerSet) loadStatus(now time.Time) []view.LoadStatus {
	return lists.Map(s.ofLoads(), func(o *Observer) view.LoadStatus { return o.generator.Status(now) })
}

// statusOf returns the zero value if there is no such load.
func (s *observerSet) statusOf(kind view.LoadKind) view.LoadStatus {
	if o := s.ofLoad(kind); o != nil {
		return o.generator.Status(o.part.fleet.Clock().Now())
	}
	return view.LoadStatus{}
}

func (s *observerSet) loadStates() []load.State {
	return lists.Map(s.ofLoads(), func(o *Observer) load.State { return o.generator.State() })
}

// endLoads stops all loads, and forgets them.
func (s *observerSet) endLoads() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = slices.DeleteFunc(s.all, func(o *Observer) bool {
		if o.generator != nil {
			o.stopLoad()
		}
		return o.generator != nil
	})
}

// loadWrite is a write that a load got acknowledged.
type loadWrite struct {
	node string
	cmd  redis.Cmder
}

// Observer records what go-redis clients experience.
type Observer struct {
	part       *Part
	clientName string

	loadKind  view.LoadKind   // of the program that it belongs to, if any: a load reports its own results, see loadHost.Record
	generator *load.Generator // that program
	stopLoad  context.CancelFunc

	mu         sync.Mutex
	seen       Seen
	lastSentAt time.Time // when a client last sent something
	outages    outage.Log
	failedSlot map[string]int // by shard, the slot of the last write that failed
}

// Seen is lab.Seen, which explains the fields.
type Seen struct {
	Dials     []DialSeen
	Commands  int
	Failed    int
	Errors    map[string]int
	Redirects int
	Refreshes int
	Outages   []view.Outage
}

// DialSeen is one attempt to connect.
type DialSeen struct {
	At    time.Time
	Addr  string
	Error string // "" when it worked
}
