package lab

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/load"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// observerSet keeps a lab's observers in the order of their start. Each load has one, which leads to its generator.
type observerSet struct {
	mu  sync.Mutex
	all []*Observer

	onLoadCall    atomic.Pointer[CallFunc] // see Lab.WatchLoadCalls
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

// views returns the observed clients that are active.
func (s *observerSet) views(nodes View, byAddr map[string]string) (active []view.ClientView) {
	for _, o := range s.list() {
		if v, busy := o.view(nodes, byAddr); busy {
			active = append(active, v)
		}
	}
	return active
}

func (s *observerSet) ofLoads() []*Observer {
	return slices.DeleteFunc(s.list(), func(o *Observer) bool { return o.generator == nil })
}

// ofLoad returns nil if there is no such load.
func (s *observerSet) ofLoad(kind LoadKind) *Observer {
	return lists.First(s.list(), func(o *Observer) bool { return o.loadKind == kind })
}

func (s *observerSet) loadStatus(now time.Time) []LoadStatus {
	return lists.Map(s.ofLoads(), func(o *Observer) LoadStatus { return o.generator.Status(now) })
}

// statusOf returns the zero value if there is no such load.
func (s *observerSet) statusOf(kind LoadKind) LoadStatus {
	if o := s.ofLoad(kind); o != nil {
		return o.generator.Status(o.lab.Clock().Now())
	}
	return LoadStatus{}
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

// unvisitedMaster returns a node that has become a master among sentinels while the load wrote, but that the load has never reached; "" for none. Of
// two failovers at once, a client hears of only one, and other clients may lose their writes on the other master.
func (s *observerSet) unvisitedMaster() string {
	o := s.ofLoad(LoadWrites)
	if o == nil || len(o.lab.Sentinels()) == 0 || o.lab.EndpointAddr() != "" {
		return ""
	}
	dials, ids := o.Seen().Dials, o.lab.addresses.NodeIDs()
	for _, e := range o.lab.Events() {
		isPromotion := e.Kind == event.Role && e.Fields["role"] == string(Master)
		if slices.ContainsFunc(o.generator.Stops(), func(s load.Stop) bool { return s.Has(e.At) }) {
			continue
		}
		reaches := func(d DialSeen) bool { return d.Error == "" && ids[d.Addr] == e.Node }
		if isPromotion && len(dials) > 0 && e.At.After(dials[0].At) && !slices.ContainsFunc(dials, reaches) {
			return e.Node
		}
	}
	return ""
}
