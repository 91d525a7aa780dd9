package stream

import (
	"slices"
	"strings"
)

// Group is a consumer group. It knows how far it has read, and which entries were delivered but not acknowledged yet.
type Group struct {
	Name string
	Last ID    // the last entry delivered
	Read int64 // entries up to Last since the stream began, or Unknown

	// Awaited is set once a client has waited for pending entries to become idle. It is not stored in files.
	Awaited bool

	s         *Stream
	consumers []*Consumer
	pending   sortedMap[Pending]
	assigned  uint64 // calls of Assign so far
}

// Unknown is the value of Group.Read if the number is not known.
const Unknown = -1

// Consumer is a member of a group.
type Consumer struct {
	Name   string
	Seen   int64 // when it last asked for something
	Active int64 // when it last got something, or Never

	pending sortedMap[consumerEntry]
}

// Never is the value of Consumer.Active until the consumer gets an entry.
const Never = -1

// consumerEntry marks a pending entry at its consumer.
type consumerEntry struct{}

func (m consumerEntry) clone() consumerEntry { return m }

// Pending describes an entry that was delivered and not acknowledged.
type Pending struct {
	Consumer *Consumer
	Time     int64  // of the last delivery
	Count    uint64 // number of deliveries

	order uint64 // of the last delivery among those of the group
}

func (p Pending) clone() Pending { return p }

const (
	groupOverhead    = 160
	consumerOverhead = 112
	pendingOverhead  = 48 + 16 // in the group and at the consumer
)

// Groups returns all groups, sorted by name.
func (s *Stream) Groups() []*Group { return s.groups }

// Group returns the group with a name, or nil if there is none.
func (s *Stream) Group(name []byte) *Group {
	if i, found := s.findGroup(string(name)); found {
		return s.groups[i]
	}
	return nil
}

func (s *Stream) findGroup(name string) (i int, found bool) {
	return slices.BinarySearchFunc(s.groups, name, func(g *Group, name string) int { return strings.Compare(g.Name, name) })
}

// AddGroup adds a group. It returns nil if the name is taken.
func (s *Stream) AddGroup(name string, last ID, read int64) *Group {
	i, found := s.findGroup(name)
	if found {
		return nil
	}
	g := &Group{Name: name, Last: last, Read: read, s: s}
	s.groups = slices.Insert(s.groups, i, g)
	s.groupBytes += groupOverhead + len(name)
	return g
}

// RemoveGroup removes a group.
func (s *Stream) RemoveGroup(g *Group) {
	i, found := s.findGroup(g.Name)
	if !found {
		return
	}
	s.groups = slices.Delete(s.groups, i, i+1)
	s.groupBytes -= groupOverhead + len(g.Name) + g.pending.n*pendingOverhead
	for _, c := range g.consumers {
		s.groupBytes -= consumerOverhead + len(c.Name)
	}
}

// Consumers returns all consumers, sorted by name.
func (g *Group) Consumers() []*Consumer { return g.consumers }

// Consumer returns the consumer with a name, or nil if there is none.
func (g *Group) Consumer(name []byte) *Consumer {
	if i, found := g.findConsumer(string(name)); found {
		return g.consumers[i]
	}
	return nil
}

func (g *Group) findConsumer(name string) (i int, found bool) {
	return slices.BinarySearchFunc(g.consumers, name, func(c *Consumer, name string) int { return strings.Compare(c.Name, name) })
}

// AddConsumer adds a consumer. It returns nil if the name is taken.
func (g *Group) AddConsumer(name string, now int64) *Consumer {
	i, found := g.findConsumer(name)
	if found {
		return nil
	}
	c := &Consumer{Name: name, Seen: now, Active: Never}
	g.consumers = slices.Insert(g.consumers, i, c)
	g.s.groupBytes += consumerOverhead + len(name)
	return c
}

// RemoveConsumer removes a consumer and its pending entries.
func (g *Group) RemoveConsumer(c *Consumer) {
	for _, part := range c.pending.segments {
		for _, it := range part.items {
			g.pending.delete(it.id)
		}
	}
	g.s.groupBytes -= consumerOverhead + len(c.Name) + c.pending.n*pendingOverhead
	if i, found := g.findConsumer(c.Name); found {
		g.consumers = slices.Delete(g.consumers, i, i+1)
	}
}

func (g *Group) clone(s *Stream) *Group {
	c := *g
	c.s, c.consumers = s, nil
	clones := make(map[*Consumer]*Consumer, len(g.consumers))
	for _, old := range g.consumers {
		own := *old
		own.pending = old.pending.clone(consumerEntry.clone)
		clones[old] = &own
		c.consumers = append(c.consumers, &own)
	}
	c.pending = g.pending.clone(func(p Pending) Pending {
		p.Consumer = clones[p.Consumer]
		return p
	})
	return &c
}

// readOnlyView returns a read-only view of the group as it is now, as a group of s. Its pending entries don't refer to the consumers of s, because
// that would cost a copy of each entry.
func (g *Group) readOnlyView(s *Stream) *Group {
	c := *g
	c.s, c.pending = s, g.pending.readOnlyView()
	c.consumers = make([]*Consumer, len(g.consumers))
	clones := make([]Consumer, len(g.consumers))
	for i, old := range g.consumers {
		clones[i] = Consumer{Name: old.Name, Seen: old.Seen, Active: old.Active, pending: old.pending.readOnlyView()}
		c.consumers[i] = &clones[i]
	}
	return &c
}
