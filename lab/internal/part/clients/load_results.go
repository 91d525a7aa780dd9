package clients

import (
	"slices"

	"github.com/redis/go-redis/v9"

	"redislab/lab/callopt"
	"redislab/lab/internal/clients/load"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// unvisitedMaster returns a node that has become a master among sentinels while the load wrote, but that the load has never reached; "" for none. Of
// two failovers at once, a client hears of only one, and other clients may lose their writes on the other master.
func (s *observerSet) unvisitedMaster() string {
	o := s.ofLoad(view.LoadWrites)
	if o == nil || len(o.part.fleet.Sentinels()) == 0 || o.part.faults.EndpointAddr() != "" {
		return ""
	}
	dials, ids := o.Seen().Dials, o.part.fleet.Addresses.NodeIDs()
	for _, e := range o.part.fleet.Events() {
		isPromotion := e.Kind == event.Role && e.Fields["role"] == string(view.Master)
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

// UnvisitedMaster returns a new master that the load of writes has never reached, or "".
func (p *Part) UnvisitedMaster() string { return p.observers.unvisitedMaster() }

// WriteLoadStops returns the times during which the load of writes was stopped.
func (p *Part) WriteLoadStops() []load.Stop {
	if o := p.observers.ofLoad(view.LoadWrites); o != nil {
		return o.generator.Stops()
	}
	return nil
}

// LoadStatus returns how the load of a kind is doing. Its Kind is "" if there is none.
func (p *Part) LoadStatus(kind view.LoadKind) view.LoadStatus { return p.observers.statusOf(kind) }

// Loads returns how the programs that Lab.Load started are doing, in the order of their start.
func (p *Part) Loads() []view.LoadStatus { return p.observers.loadStatus(p.fleet.Clock().Now()) }

// WatchLoadCalls reports the go-redis calls of all loads to f from now on, as [callopt.WithCalls] does for a context. f replaces the function of an
// earlier call, and may run in several goroutines at once. nil ends the reports.
func (p *Part) WatchLoadCalls(f callopt.CallFunc) { p.observers.onLoadCall.Store(&f) }

// LastLoadWrite returns the latest write that the load of writes got acknowledged, and its node as in [callopt.CallFunc].
// cmd is nil before the first.
func (p *Part) LastLoadWrite() (node string, cmd redis.Cmder) {
	if w := p.observers.lastLoadWrite.Load(); w != nil {
		return w.node, w.cmd
	}
	return "", nil
}
