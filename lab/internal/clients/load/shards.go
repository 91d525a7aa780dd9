package load

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"redislab/lab/view"
	"redislab/node/redis/slot"
)

// Shard is the data of one master. A generator uses each independently, so that a silent master doesn't hold up requests to the others.
type Shard struct {
	Name  string       // the ID of its first master; "" for the first shard outside of a cluster
	Slots []view.Slots // empty outside of a cluster
}

// KeyPrefix begins each key of a generator.
const KeyPrefix = "visits:"

// Key returns the key that a generator uses in the shard.
func (s Shard) Key() string {
	if len(s.Slots) == 0 {
		return KeyPrefix + cmp.Or(s.Name, "1")
	}
	for i := 1; ; i++ {
		if key := fmt.Sprint(KeyPrefix, i); view.HasSlot(s.Slots, view.SlotOf(key)) {
			return key
		}
	}
}

// part is a generator's state for one shard.
type part struct {
	Shard
	owner     string   // the master that has the slots now; "" for none
	isGone    bool     // other parts have all its slots now
	keys      []string // all that it has used, the present one last
	isFailing bool
	sentAt    time.Time // when its last request began
	workedAt  time.Time // when a request last worked, or when the part's watch began
}

func newPart(s Shard, since time.Time) part {
	return part{Shard: s, owner: s.Name, keys: []string{s.Key()}, workedAt: since}
}

// isActive reports whether the part sends requests. An outage ends only with a request that works, even if the slots have moved.
func (p part) isActive() bool { return !p.isGone || p.isFailing }

// nextKey returns the key for the next request: another one if the last has moved to another shard.
func (p *part) nextKey() string {
	key := p.keys[len(p.keys)-1]
	if len(p.Slots) > 0 && !p.isFailing && !view.HasSlot(p.Slots, view.SlotOf(key)) {
		key = p.Key()
		p.keys = append(slices.Clip(p.keys), key)
	}
	return key
}

// followSlots keeps a part for each master with slots, until life ends.
func (p *Generator) followSlots(life context.Context) {
	owners := p.host.WatchSlots()
	for lookedAt := p.host.Clock().Now(); p.waitForNextRequest(life, -1); lookedAt = p.host.Clock().Now() {
		if now := owners(life); len(now) > 0 {
			p.mu.Lock()
			known := len(p.parts)
			p.parts = assign(p.parts, now, lookedAt)
			for i := known; i < len(p.parts); i++ {
				p.host.Go(func() { p.runPart(life, i) })
			}
			p.mu.Unlock()
		}
	}
}

// assign gives each owner of slots a part: the one that it had, that of the master which it has replaced, or a new one. The change has
// happened after since.
func assign(parts []part, owners []view.SlotOwner, since time.Time) []part {
	if orphans := orphanedSlots(parts, owners); len(orphans) > 0 {
		owners = append(owners, view.SlotOwner{Slots: orphans})
	}
	for i := range parts {
		if !parts[i].isActive() {
			parts[i].workedAt = since
		}
		parts[i].isGone = len(parts[i].Slots) > 0
	}
	for _, matches := range []func(part, view.SlotOwner) bool{
		func(p part, o view.SlotOwner) bool { return p.owner == o.Node },
		func(p part, o view.SlotOwner) bool { return slices.Equal(p.Slots, o.Slots) },
		func(part, view.SlotOwner) bool { return true },
	} {
		owners = slices.DeleteFunc(owners, func(o view.SlotOwner) bool {
			i := slices.IndexFunc(parts, func(p part) bool { return p.isGone && matches(p, o) })
			if i >= 0 {
				parts[i].owner, parts[i].Slots, parts[i].isGone = o.Node, o.Slots, false
			}
			return i >= 0
		})
	}
	for _, o := range owners {
		added := newPart(Shard{o.Node, o.Slots}, since)
		if o.Node == "" || slices.ContainsFunc(parts, func(p part) bool { return p.Name == o.Node }) {
			added.Name = fmt.Sprint(o.Node, "#", len(parts))
		}
		parts = append(parts, added)
	}
	return parts
}

// orphanedSlots returns the slots that had a master and have none now.
func orphanedSlots(parts []part, owners []view.SlotOwner) []view.Slots {
	var orphans slot.Set
	for _, p := range parts {
		for _, r := range p.Slots {
			orphans.Add(r.First, r.Last)
		}
	}
	for _, o := range owners {
		for _, r := range o.Slots {
			for s := r.First; s <= r.Last; s++ {
				orphans.Remove(s)
			}
		}
	}
	return orphans.Ranges()
}
