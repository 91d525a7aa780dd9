package clients

import (
	"time"

	"redislab/lab/internal/clients/load"
	"redislab/lab/view"
)

// AddToView adds the clients, their redirections and loads, and the proxy.
func (p *Part) AddToView(v *view.View, idsByAddr map[string]string) {
	v.Redirects = p.redirects.Recent(v.At, idsByAddr)
	for i, r := range v.Redirects {
		v.Redirects[i].To = v.NodeAt(r.To) // the address may lack its host
	}
	v.Clients, v.Loads = p.observers.views(*v, idsByAddr), p.observers.loadStatus(v.At)
	v.Proxy = p.proxyView()
}

// views returns the observed clients that are active.
func (s *observerSet) views(nodes view.View, byAddr map[string]string) (active []view.ClientView) {
	for _, o := range s.list() {
		if v, busy := o.view(nodes, byAddr); busy {
			active = append(active, v)
		}
	}
	return active
}

// idleClientTTL is how long a View keeps showing a client that has become quiet.
const idleClientTTL = 3 * time.Second

func (o *Observer) view(nodes view.View, byAddr map[string]string) (v view.ClientView, busy bool) {
	now := nodes.At
	several, slots := len(o.part.fleet.ClusterNodes()) > 0, map[string]string{}
	shards := func() []load.Shard { return LoadShards(o.part.fleet.Plan()) }
	if o.generator != nil {
		shards = o.generator.Shards
	}
	for _, s := range shards() {
		slots[s.Name] = view.FormatSlots(s.Slots)
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	v = view.ClientView{Name: o.clientName, Sent: o.seen.Commands, Failed: o.seen.Failed, Load: o.loadKind}
	if several {
		v.Failed -= o.seen.Redirects
	}
	for i := len(o.seen.Dials) - 1; i >= 0 && !several && v.NodeID == ""; i-- {
		d := o.seen.Dials[i]
		if d.Error != "" { // without a master there are thousands of them
			continue
		}
		if n := o.part.fleet.Node(byAddr[d.Addr]); n != nil && !n.Spec().Sentinel {
			v.NodeID = n.ID()
		}
	}
	if out := o.outages.LongestOpen(); out != nil {
		v.Since, v.Tries, v.Slots = out.From, out.Failed, slots[out.Shard]
		if slot, ok := o.failedSlot[out.Shard]; ok { // slots may have moved since the lab began
			v.Slots = view.FormatSlots(slotsOfOwner(nodes, slot))
		}
		v.FirstFailing = view.ShardStatus{Slots: v.Slots, Without: out.Duration(now)}
		if all, _ := o.outages.AllShardsDownTime(max(1, len(slots)), now); all > 0 { // no shard takes any
			v.Since, v.Slots = now.Add(-all), ""
		}
	}
	return v, o.seen.Commands > 0 && now.Sub(o.lastSentAt) < idleClientTTL
}

// slotsOfOwner returns all slots that the master of a slot has now, or only that slot if it has no master.
func slotsOfOwner(v view.View, slot int) []view.Slots {
	for _, owner := range v.SlotOwners() {
		if view.HasSlot(owner.Slots, slot) {
			return owner.Slots
		}
	}
	return []view.Slots{{First: slot, Last: slot}}
}
